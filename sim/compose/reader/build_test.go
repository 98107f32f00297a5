package main

import (
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/sim/compose/reader/internal/image"
	"github.com/terrella-go/terrella/sim/compose/reader/internal/tree"
	"github.com/terrella-go/terrella/sim/compose/reader/internal/treetest"
)

const builder = "FROM golang:1.25 AS build\nWORKDIR /src\nCOPY . .\n"

// built describes a service with a Dockerfile. More files may follow the text of that.
func built(t *testing.T, dockerfile string) string {
	return describe(t, treetest.Module+"-- compose.yaml --\nservices: {app: {build: .}}\n-- Dockerfile --\n"+dockerfile)
}

func TestPrograms(t *testing.T) {
	for _, row := range [][2]string{
		{"RUN go build\nCMD [\"./shop\"]", "./shop [.]"},
		{"RUN go build -o out/ ./cmd/...\nCMD out/job && out/api", "out/job [./cmd/job]; out/api [./cmd/api]"},
		{"RUN go install ./...\nCMD [\"api\"]", "api [./cmd/api]"},
		{"RUN GOBIN=/bin go install example.com/shop/v2/cmd/job\nCMD [\"job\"]", "job [./cmd/job]"},
		{"RUN go build -C cmd/api -tags 'a b' -o /x\nCMD [\"/x\"]", "/x [./cmd/api] [tags a,b]"},
		{"RUN for d in cmd/*/; do (cd $d && go build -o /bin/$(basename $d)); done\nCMD job", "job [./cmd/job]"},
		{"RUN go build cmd/api/main.go && upx main && mv main /a && ln -s /a /bin/b\nCMD b", "b [./cmd/api]"},
		{"RUN <<EOF\nset -e\ngo build -o /x .\nEOF\nCMD /x", "/x [.]"},
		{"RUN sh b.sh job\nCMD /x\n-- b.sh --\ngo build -o /x ./cmd/$1", "/x [./cmd/job]"},
		{"RUN make -j 4 P=api\nCMD bin/api\n-- Makefile --\nall:\n\tgo build -o bin/$(P) ./cmd/$(P)",
			"bin/api [./cmd/api]"},
		{"ARG TARGETOS\nRUN go build -o /$TARGETOS/x\nFROM scratch\nCOPY --from=0 /linux/* /\nCMD [\"/x\"]", "/x [.]"},
		{"FROM golang\nWORKDIR /m\nRUN --mount=target=. go build -o /x ./cmd/api\nCMD /x", "/x [./cmd/api]"},
		{"RUN go build\nFROM node\nCOPY --from=build /src/shop /bin\nCMD [\"shop\"]", "shop [.]"},
		{"RUN go build\nCMD [\"a\"]\nFROM build\nENTRYPOINT [\"./shop\"]", "./shop [.]"},
		{"RUN go build\nCOPY --chmod=755 <<'EOF' /e\n#!/bin/sh\nexec \"$@\" -v\nEOF\n" +
			"ENTRYPOINT [\"/e\"]\nCMD [\"./shop\"]", "./shop -v [.]"},
		{"RUN curl x | sh -s -- -b /bin && cp /none /\nRUN go build\nCMD swag init && ./shop", "./shop [.]"},
		{"ADD https://example.com/wait /wait\nCMD /wait && WAIT_HOSTS=db:1 /wait && a",
			"nc -z db 1 [WAIT_HOSTS=db:1] [until]; a"},
		{"FROM golang\nCOPY --from=build /go/pkg /go/pkg\nCMD [\"a\"]", "a"},
		{"FROM postgres:16\nCMD [\"postgres\", \"-c\", \"fsync=off\"]", "nil"},
	} {
		got := built(t, builder+row[0])
		if !strings.Contains(got, "app steps "+row[1]+"\n") || strings.Contains(got, "problem") {
			t.Errorf("%s\nwant the steps %s in\n%s", row[0], row[1], got)
		}
	}
}

func TestFinishedBinaries(t *testing.T) {
	for _, row := range [][]string{
		{"FROM alpine\nCOPY bin/api /usr/bin\nCMD [\"api\"]", "api [./cmd/api]", "taken to be the program", "!problem"},
		{"FROM alpine\nCOPY shop /x\nCMD [\"/x\"]", "/x [.]", "!problem"},
		{"FROM alpine\nCOPY other /x\nCMD [\"/x\"]", "other is not in the build context"},
	} {
		expect(t, row[0], built(t, row[0]), row[1:])
	}
}

func TestBinaryNamesItsPackage(t *testing.T) {
	dir := treetest.Write(t, "-- go.mod --\nmodule example.com/m\n-- a/a.go --\npackage main\nfunc main() {}\n"+
		"-- b/b.go --\npackage main\nfunc main() {}\n")
	binary := filepath.Join(dir, "a.out")
	cmd := exec.Command("go", "build", "-C", dir, "-tags=x,y", "-ldflags=-s -w", "-o", binary, "./b")
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	p := finishedIn(dir)("a", &tree.Node{Mode: 0o755, Source: binary}, true)
	if p == nil || p.Path != filepath.Join(dir, "b") || !slices.Equal(p.Tags, []string{"x", "y"}) {
		t.Errorf("the program is %+v", p)
	}
}

func TestDockerfiles(t *testing.T) {
	for _, row := range [][]string{
		{"ARG V=3.22\nARG G=g\nFROM alpine:$V\nARG G\nENV A=$G$V B=\"x y\"\nENV C $A z\nWORKDIR /a\nWORKDIR b\nCMD a",
			"image alpine:3.22 built", "env A=g,B=x y,C=g z\n", "dir /a/b\n"},
		{"FROM scratch\nCOPY cmd /c\nCOPY *.mod lib /l/\nCOPY main.go /m\nCMD a\n" +
			"-- .dockerignore --\n**/gen.go\ncmd/job\n!cmd/job/more.go",
			"file /c/api/main.go ./cmd/api/main.go", "file /c/job/more.go", "file /l/go.mod", "file /l/lib.go",
			"file /m ./main.go", "!gen.go", "!/c/job/main.go"},
		{"FROM scratch\nCOPY . /\nCMD a\n-- .dockerignore --\n\xff\xfea\x00", ".dockerignore is not text in UTF-8"},
		{"FROM alpine\nCOPY --parents --exclude=gen.go cmd/api /p/\nCMD a", "file /p/cmd/api/main.go", "!gen.go"},
		{"FROM alpine\nARG N=x\nCOPY <<EOF /a\n\"$N\"\nEOF\nRUN echo y >> /a && touch /b /c && rm /c\nCMD a",
			`file /a "\"x\"\ny\n"`, "file /b", "!file /c"},
		{"FROM alpine\nRUN --mount=source=lib,target=/m cp /m/lib.go /kept\nCMD a", "file /kept", "!file /m"},
		{"FROM alpine\nEXPOSE 80 53/udp 90-91\nSTOPSIGNAL SIGINT\nVOLUME /v\nSHELL [\"bash\", \"-c\"]\nCMD a\n" +
			"HEALTHCHECK --interval=5s --retries=2 CMD b || exit 1",
			"ports [80 90 91]", "signal 2", "file /v",
			"health b every 5s within 30s after 0s 2 times", "bash -c a"},
		{"FROM postgres:16\nCOPY lib/lib.go /docker-entrypoint-initdb.d", "file /docker-entrypoint-initdb.d/lib.go"},
		{builder + "RUN go generate ./... && go build -ldflags \"-X main.v=$(git describe)\"\nCMD ./shop",
			"note -ldflags -X does not set main.v", "are missing: `go generate ./...`\n", "!problem"},
		{"FROM node AS ui\nRUN npm run build\nFROM alpine\nCOPY --from=ui /dist /www\n" +
			"COPY --from=alpine /etc/passwd /etc/\nCMD a", "note /dist is not copied from ui", "!passwd", "!problem"},
		{"FROM alpine AS unused\nCOPY missing /\nFROM alpine\nCMD a", "!problem"},
		{"FROM alpine\nCOPY a /\nCOPY b /\nCMD a", "line 2 of the Dockerfile", "b is not in the build context"},
		{builder + "RUN go build -o /x ./cmd/none\nCMD /x", "problem : `go build -o /x ./cmd/none`"},
		{builder + "RUN if curl x; then go build -o /x; fi\nCMD /x", "problem : which program is built depends"},
		{builder + "RUN go build -o /x\nFROM scratch\nCOPY --from=build /y /", "the stage build has no /y"},
		{"FROM alpine\nRUN cp /none /x\nCMD a", "problem : RUN in line 2", "/none does not exist"},
		{builder + "RUN go build\nCMD ./shop && rm go.mod", "note /src/go.mod is changed before `./shop` runs"},
		{"FROM alpine AS a\nCOPY --from=a /x /", "needs itself"},
		{"FROM alpine", "gives it a command"},
		{"FROM alpine\nCOPPY a b", `line 2: "COPPY" is no instruction`},
		{"FROM $BASE", "has no name"},
	} {
		expect(t, row[0], built(t, row[0]), row[1:])
	}
}

func FuzzDockerfile(f *testing.F) {
	f.Add(builder + "ARG A=1\nENV B=$A\nRUN --mount=target=/m go build\nCOPY --from=0 <<E /a\nb\nE\nHEALTHCHECK CMD a")
	dir := treetest.Write(f, treetest.Module)
	f.Fuzz(func(t *testing.T, text string) {
		if strings.Contains(text, "..") {
			t.Skip("a range in braces can be very long")
		}
		image.Build{Context: dir, Inline: text}.Image()
	})
}

func TestJobOfAnAnswerWaitsForServers(t *testing.T) {
	got := describe(t, treetest.Module+`-- compose.yaml --
services:
  app: {build: ., ports: ["80:80"], restart: always}
  db: {image: "postgres:16"}
  proxy: {image: nginx, depends_on: [app]}
-- Dockerfile --
`+builder+"RUN go install ./...\nCMD [\"api\"]",
		"-known=postgres nginx", `-answers=[{"Option": "Before", "Service": "app", "Args": ["job", "up"]}]`)
	expect(t, "Before", got, []string{
		"order [db app-before app proxy]", "app-before needs [{db service_healthy}]", "job up [./cmd/job]", "!problem",
	})
}

func TestLeftOutStepsAreAllNamed(t *testing.T) {
	const install = "apt-get install -y --no-install-recommends ca-certificates postgresql-15-rum"
	m, err := image.Build{Context: treetest.Write(t, treetest.Module), Inline: builder + `RUN apk add git && go build
FROM postgres:15
RUN apt-get update && ` + install + ` && mkdir /a
ADD https://example.com/a.so /a/
COPY --from=build /src/shop /
COPY --from=other /usr/lib/b.so /usr/lib/
RUN pgxn install vector`}.Image()
	if err != nil {
		t.Fatal(err)
	}
	want := []string{
		"`" + install + "`", "`ADD https://example.com/a.so`", "`apk add git`", "`COPY --from=other /usr/lib/b.so`",
		"`pgxn install vector`",
	}
	if !slices.Equal(m.Log.LeftOut, want) {
		t.Errorf("got %q; want %q", m.Log.LeftOut, want)
	}
}
