package main

import "testing"

const shop = `
-- go.mod --
module github.com/acme/shop/v2
-- cmd/api/main.go --
package main
-- cmd/vault/main.go --
package main
`

const buildsAPI = "FROM golang\nCOPY . .\nRUN go build -o /api ./cmd/api\nCMD [\"/api\"]\n"

func TestImagesOfTheRepository(t *testing.T) {
	for _, row := range [][]string{
		{"a: {image: hub/shop:1}" + shop + "-- docker/Dockerfile --\n" + buildsAPI, "a steps /api", "is built from docker/Dockerfile"},
		{"a: {image: hub/shop:1}" + shop, "a image hub/shop:1 \n"},
		{"a: {image: ghcr.io/acme/api, command: [-v]}" + shop, "a steps /usr/local/bin/api -v", "is built from the package"},
		{"a: {image: shop-api, command: /app/api -v}" + shop, "a steps /app/api -v"},
		{"a: {image: 'localhost:5000/api'}" + shop + "-- Dockerfile --\nFROM alpine\nCMD x\n-- api.Dockerfile --\n" + buildsAPI,
			"is built from api.Dockerfile"},
		{"a: {image: acme/shop-web}" + shop + "-- Dockerfile.web --\n" + buildsAPI, "is built from Dockerfile.web"},
		{"a: {image: acme/shop-web}" + shop + "-- Dockerfile --\n" + buildsAPI, "!built"},
		{"a: {image: hashicorp/vault}\n  b: {image: vault}" + shop, "!built"},
		{"a: {image: acme/api}" + shop, "a image alpine built"},
	} {
		expect(t, row[0], describe(t, header+row[0]), row[1:])
	}
	expect(t, "a known image", describe(t, header+"a: {image: acme/api}"+shop, "-known=acme/api"), []string{"!built"})
}

func TestDockerfileWhoseBuildIsNotUnderstood(t *testing.T) {
	dockerfile := func(last string) string {
		return shop + "-- api.conf --\n-- start.sh --\nexec /app/api serve\n-- Dockerfile --\n" +
			"FROM golang AS b\nCOPY . .\nRUN mage build\nFROM alpine\nCOPY api.conf start.sh /\nENV MODE=full\n" + last
	}
	const own = "a: {image: ghcr.io/acme/api}"
	for _, row := range [][]string{
		{own + dockerfile("COPY --from=b /out/x /bin/server\nENTRYPOINT [\"server\"]\nCMD [\"serve\"]"),
			"server serve", "MODE=full", "/api.conf", "to be the program github.com/acme/shop/v2/cmd/api", "!problem"},
		{own + dockerfile("COPY --from=b /out/api /app/\nCMD sh /start.sh"), "/app/api serve", "!problem"},
		{own + dockerfile("COPY --from=b /out/ /app/\nCMD /app/api serve"), "/app/api serve", "!problem"},
		{own + dockerfile("COPY --from=b /out/x /app/x\nCMD [\"sh\", \"/start.sh\"]"),
			"is built from the package", "gets no command, variable or file from Dockerfile"},
		{own + dockerfile("COPY --from=b /out/vault /app/\nCMD [\"/app/vault\"]"), "is built from the package"},
		{"a: {image: hub/shop}" + dockerfile("COPY --from=b /out/api /\nCMD [\"/api\"]"), "!built"},
	} {
		expect(t, row[0], describe(t, header+row[0]), row[1:])
	}
}

func TestWhatARealShellRuns(t *testing.T) {
	image := func(base string) string {
		return shop + "-- Dockerfile --\nFROM golang AS b\nCOPY . .\nRUN go build -o /api ./cmd/api\nFROM " + base +
			"\nCOPY --from=b /api /\nCOPY *.sh /\n-- start.sh --\n#!/bin/sh\nwait_for() { jq .; }\nwait_for\n" +
			"command -v yq && yq\nexec gosu app /opt/tool"
	}
	for _, row := range [][]string{
		{"a: {build: ., command: sh -c /api}" + image("debian"), "a script in dash"},
		{"a: {build: ., command: sh -c /api}" + image("alpine"), "!a script", "a steps /api"},
		{"a: {build: ., command: sh -c 'exec /api'}" + image("debian"), "!a script"},
		{"a: {build: ., command: tini -- /start.sh}" + image("alpine"), "a script in bash", "jq", "/opt/tool", "init true", "!yq ", "!wait_for "},
		{"a: {build: ., command: /start.sh}" + image("alpine"), "/start.sh is not executable"},
		{"a: {build: ., command: sh /start.sh}" + image("alpine"), "!not executable"},
		{"a: {build: ., command: /api, healthcheck: {test: 'curl -f a'}}" + image("scratch"), "its health check needs a shell"},
		{"a: {build: ., command: sh -c '/api; /api'}" + image("scratch"), "needs a shell, which the image scratch lacks"},
		{"a: {image: golang, volumes: ['.:/go/m'], command: sh -c 'cd m; go run ./cmd/api'}" + shop, "!a script", "since it uses go"},
		{"a: {build: ., command: /api, healthcheck: {test: 'curl -f a || exit 1'}}" + image("alpine"), "!health script"},
		{"a: {build: ., command: /api, healthcheck: {test: 'test -f /a && cat /b'}}" + image("alpine"), "health script"},
	} {
		expect(t, row[0], describe(t, header+row[0]), row[1:])
	}
}

func TestSmallObstacles(t *testing.T) {
	const volume, waits = "\nvolumes: {data: {}}", "depends_on: {job: {condition: service_completed_successfully}}"
	for _, row := range [][]string{
		{"job: {image: x, volumes: ['data:/out']}\n  a: {image: x, volumes: ['data:/in'], " + waits + "}" + volume,
			"inherits [{job /out /in}]", "!problem"},
		{"job: {image: x, volumes: ['data:/out']}\n  a: {image: x, volumes: ['data:/in'], depends_on: [job]}" + volume,
			"a has /in from shop_data ", "a after []", "!inherits [{", "!problem"},
		{"job: {image: x, volumes: ['data:/out']}\n  a: {image: x, volumes: ['data:/in'], scale: 2, " + waits + "}" +
			volume, "a after [job]", "inherits [{job /out /in}]", "!problem"},
		{"a: {image: x, volumes: ['./a.json:/a.json']}\n  b: {image: x, volumes: ['./a.json:/a.json']}\n-- a.json.example --",
			"a file /a.json ./a.json.example", "!problem"},
		{"a: {image: x, pid: host, volumes: ['${GOPATH}:/go']}", "!problem", "!error"},
		{"a: {image: x, environment: [A=b, 'U=http://c/d'], ports: ['8:80', '9:90/udp']}\n  b: {image: x}\n  c: {image: x}\n  d: {image: x}",
			"maps [{8 80}] mentions [b c]"},
	} {
		expect(t, row[0], describe(t, header+row[0]), row[1:])
	}
}
