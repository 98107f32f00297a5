package secrets

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/url"
	"strconv"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/internal/base/shell"
)

var none *Set

// forms have § where a secret stands.
var forms = []string{
	// JSON
	`{"user":"ann","Password": "§"}`, `{"accessToken":"§","refreshToken":"§","expiresIn":60}`, `{"idToken":"§"}`,
	`{"client-secret" : "§"}`, `CONNECT {"pass":"§","auth_token":"§"}`, `{"Authorization":["§"]}`, `{"token":"§"}`,
	`"{\"password\":\"§\",\"n\":1}"`, `{"privateKey":"§`, `{'api_key': '§'}`, `{"SecretAccessKey":"§"}`,
	`[{"name":"DB_PASSWORD","value":"§"}]`, `{"credentials":{"user":"ann","secret":"§"}}`,
	// YAML and files of settings
	"db:\n  password: §\n  port: 5432", "apiKey: §", "- client_secret: '§'", "{user: ann, password: §, n: 1}",
	"- name: API_TOKEN\n  value: §\n", "[db]\npassword = §\nport = 1", `secret_key = "§"`, "requirepass §",
	"AWS_SECRET_ACCESS_KEY=§\nAWS_REGION=eu", "export GITHUB_TOKEN=§", "DB_PASS=§", "MYSQL_PWD=§", "STRIPE_KEY=§",
	"[PATH=/bin DB_PASSWORD_2=§]", "spring.datasource.password=§", "<password>§</password>",
	"machine db login ann password §",
	// Logs
	`level=INFO db_password="§" n=1`, "msg=login jwtSecret=§ user=ann", "connecting with password: §",
	"{User:ann Password:§ Port:5432}", "&{DB:{User:ann APIKey:§} Debug:true}", "map[secret:§ user:ann]",
	`main.Config{User:"ann", Password:"§"}`, "map[Accept:[*/*] Authorization:[§] X-Api-Key:[§]]",
	`http.Header{"Cookie":[]string{"§"}}`, `user:"ann" access_token:"§"`,
	// The output of assertion libraries
	`(string) (len=8) "password": (string) (len=15) "§",`, `+ Password: (string) (len=15) "§",`,
	`Password: (*string)((len=15) "§"),`, `- "apiKey": string("§"),`, `{"secret": <string>"§"}`,
	// HTTP
	"user=ann&password=§&n=1", "GET /a?apiKey=§&page=2 HTTP/1.1", "/a?X-Amz-Signature=§", "user%5Bpassword%5D=§&n=1",
	"/login?next=%2Fa%3Faccess_token%3D§%26n%3D1", "GET / HTTP/1.1\r\nCookie: §\r\nHost: a\r\n",
	"\r\nX-Vault-Token: §\r\n", "\r\nProxy-Authorization: §\r\n", "\r\nPRIVATE-TOKEN: §\r\n", "sent Bearer § to api",
	"Content-Disposition: form-data; name=\"password\"\r\n\r\n§\r\n--b",
	// Data sources and statements
	"postgres://ann:§@db:5432/shop", "redis://:§@cache", "shop:§@tcp(db:3306)/shop?parseTime=true", "db=root:§@/shop",
	"host=db user=ann password=§ sslmode=disable", "host=db password='§' port=1", "Server=db;Pwd=§;Database=shop",
	"CREATE ROLE ann PASSWORD '§'", "CREATE USER ann IDENTIFIED BY '§'", "*2\r\n$4\r\nAUTH\r\n$7\r\n§\r\n*1\r\n",
	// Command lines
	"serve --password=§ -v", "serve --db-password § --port 1", "[serve -api-key §]", `["serve","--token","§","-v"]`,
	`["serve" "--secret" "§"]`, "serve\x00--secret\x00§\x00-v", "mysql -u root -p§ shop", "mysqladmin -p§ ping",
	"redis-cli -h cache -a § ping", "curl -s -u ann:§ http://api",
}

func TestForms(t *testing.T) {
	for _, form := range forms {
		want := strings.ReplaceAll(form, "§", Masked)
		if got := none.Mask(strings.ReplaceAll(form, "§", "Tr0ub4dor-and-3")); got != want {
			t.Errorf("got %q; want %q", got, want)
		}
	}
}

// The secret is between « and ».
func TestWhereSecretsEnd(t *testing.T) {
	for _, text := range []string{
		`{"password":"«a\"b\\»","n":"1"}`, `"{\"password\":\"«a\\\"b»\",\"n\":1}"`, `{"password":«1234»,"n":1}`,
		"PASSWORD '«it''s»' LOGIN", "password=«a&b,c;d» n=1", "{Password:«correct horse» Port:1}", "{Password:«a}b»}",
		"  password: «correct horse»\n", "postgres://ann:«p@ss:1»@db/shop", "shop:«p@ss:1»@tcp(db)/shop",
		"sent Authorization: «Basic YW5uOng=» to api", "got Cookie: «a=1; b=2» from ann", "password=«test»",
		"Authorization: «Digest user=ann, response=1f»", "DB_PASSWORD: «swordfish»", "with DB_PASSWORD: «swordfish»",
		"as «eyJhbGciOiJub25lIn0.eyJzdWIiOiJhIn0.c2ln» of ann", "with «ghp_" + strings.Repeat("a1", 18) + "».",
		"id «AKIA" + strings.Repeat("A1", 8) + "»", "https://«" + strings.Repeat("0f", 16) + "»@errors.example/1",
		"EHLO a\r\nAUTH PLAIN «AGFubgBi»\r\nQUIT\r\n", "EHLO a\r\nAUTH LOGIN\r\n«YW5u»\r\n«Yg==»\r\nMAIL FROM:<a>\r\n",
		"USER ann\r\nPASS «a b»\r\nLIST\r\n", "a1 LOGIN ann «b»\r\na2 NOOP\r\n",
		"EHLO a\r\nAUTH CRAM-MD5\r\n«YW5uIDFm»\r\nNOOP\r\n", "250-a\r\n250 AUTH PLAIN LOGIN\r\n",
		"-----BEGIN EC PRIVATE KEY-----\n«MHcCAQEEIAAAAAAAAAAAAAAA»\n«AA==»\n-----END EC PRIVATE KEY-----\nready\n",
		`"-----BEGIN PRIVATE KEY-----\n«MHcCAQEEIAAAAAAAAAAAAAAA»\n«AA==»\n-----END PRIVATE KEY-----\n"`,
		"-----BEGIN PRIVATE KEY-----\n«MHcCAQEEIAAAAAAAAAAAAAAA»\nthe rest is cut\n",
	} {
		var want strings.Builder
		for part := range strings.SplitSeq(text, "»") {
			before, _, secret := strings.Cut(part, "«")
			if want.WriteString(before); secret {
				want.WriteString(Masked)
			}
		}
		if got := none.Mask(strings.NewReplacer("«", "", "»", "").Replace(text)); got != want.String() {
			t.Errorf("got %q; want %q", got, &want)
		}
	}
}

func TestOrdinaryDataStays(t *testing.T) {
	for _, text := range []string{
		"Idempotency-Key: 6f1c2a9e-77d0\r\n", `{"idempotencyKey":"6f1c2a9e-77d0"}`, "IDEMPOTENCY_KEY=6f1c2a9e-77d0-1",
		`{"nextPageToken":"Cg4SDGl0ZW0tMTg","page_token":"Cg4SDGl0"}`, "?continuation-token=1ueGcxLPRx1Tr",
		"fencing_token=lease-00017", "token=34", `{"token":1700000000123}`,
		"{Key:order-18 Token:7}", "lockToken=6f1c2a9e-77",
		`{"key":"order-18","value":"paid"}`, "GET session:ann", "SET token:ann-0001 1", "DEL user:1:password:reset",
		"LEADER_KEY=/service/leader", "QUEUE_KEY=jobs:pending", "http://shop:80/a@b", "dial tcp auth:8080: refused",
		"WHERE password=$1", "WHERE password = ?", "wrong password: try again", "invalid token: expired",
		`password authentication failed for user "ann"`, "Access denied (using password: YES)", "secret: not found",
		"open /run/secrets/db_password: no such file or directory", "check password: pq: timeout",
		"--password is required",
		"{Password: User:ann}", "password= user=ann", `{"password":"","n":1}`, `{"hasPassword":true}`,
		"pass=2 bypass=cache-01",
		"password reset-link sent", "SET PASSWORD FOR ann", "password attempts=3", "ALTER ROLE ann PASSWORD ENCRYPTED",
		"PWD=/home/ann", "POSTGRES_PASSWORD_FILE=/run/secrets/db", "password: ${DB_PASSWORD}", "if password == want {",
		"serve --password --verbose", "the bearer of bad news", "--- PASS: TestLogin (0.01s)", "tokens=12345678x",
		"-----BEGIN CERTIFICATE-----\nMHcCAQEEIAAAAAAAAAAAAAAA\n-----END CERTIFICATE-----", "mysql --port 3306 -P 1",
	} {
		if got := none.Mask(text); got != text {
			t.Errorf("%q has become %q", text, got)
		}
	}
}

func TestKeyInLinesOfALog(t *testing.T) {
	lines := []string{
		"key: -----BEGIN PRIVATE KEY-----", "12:00 MHcCAQEEIAAAAAAAAAAAAAAA", "AA==", "-----END PRIVATE KEY-----", "up",
	}
	none.MaskLines(lines)
	if got := strings.Join(lines[1:], "|"); got != "12:00 ***|***|-----END PRIVATE KEY-----|up" {
		t.Errorf("got %q", got)
	}
}

func TestValuesOfSettings(t *testing.T) {
	const odd = `p@ss "w<rd"/9`
	s := NewSet([]string{
		"DB_PASSWORD=" + odd, "DATABASE_URL=postgres://ann:in%2Fa-url@db/shop", "serve\x00--api-key\x00of a flag 7",
		"AUTHORIZATION=Bearer after-scheme", "SECRET=first-line-of-a-file\nsecond-line-of-a-file\n",
	}, nil)
	inJSON, _ := json.Marshal(odd)
	for _, value := range []string{
		odd, url.QueryEscape(odd), string(inJSON), strconv.Quote(odd), base64.StdEncoding.EncodeToString([]byte(odd)),
		"in/a-url", "of a flag 7", "after-scheme", "second-line-of-a-file", "second-li…",
	} {
		if got := s.Mask("x" + value + "y"); strings.Trim(got, `xy"=…`) != Masked {
			t.Errorf("%s has become %s", value, got)
		}
	}
}

func TestWeakValuesOfSettingsStay(t *testing.T) {
	settings := []string{"DB_USER=shop_admin", "REGION=eu-west-1", "KEY_FILE=/run/key", "TLS_PRIVATE_KEY=/etc/tls/key.pem"}
	report := "eu-west-1 /etc/tls/key.pem"
	for _, weak := range []string{"postgres", "test", "secret", "123456", "shop_admin", "orders-db", "minioadmin"} {
		settings, report = append(settings, "DB_PASSWORD="+weak), report+" "+weak
	}
	s := NewSet(settings, []string{"orders-db-1"})
	if got := s.Mask(report); got != report {
		t.Errorf("%q has become %q", report, got)
	}
	if got := s.Mask("postgres://postgres:postgres@db"); got != "postgres://postgres:***@db" {
		t.Errorf("got %q; want a mask where the password is known by its place", got)
	}
}

func FuzzFind(f *testing.F) {
	for _, form := range forms {
		f.Add(form, "PASSWORD=hunter2")
	}
	f.Fuzz(func(t *testing.T, text, setting string) {
		s, end := NewSet([]string{setting}, nil), -1
		for _, found := range s.Find(text) {
			if found.Begin <= end || found.End <= found.Begin || found.End > len(text) {
				t.Fatalf("the span %v follows one that ends at %d, in %d bytes", found, end, len(text))
			}
			end = found.End
		}
		s.With(Generated(text, s.Find(text))).MaskLines(strings.Split(text, "\n"))
	})
}

func BenchmarkFind(b *testing.B) {
	var text strings.Builder
	for i := range 10_000 {
		fmt.Fprintf(&text, "POST /orders HTTP/1.1\r\nAuthorization: Bearer a%d\r\n\r\n", i)
		fmt.Fprintf(&text, `{"order":"order-%d","amount":12}`, i)
	}
	b.SetBytes(int64(text.Len()))
	for b.Loop() {
		none.Find(text.String())
	}
}

func TestSecretWordAnywhereInAName(t *testing.T) {
	for _, name := range []string{
		"API_KEY_SMS", "SECRET_KEY_OLD", "PASSWORD_ADMIN", "DB_PASS_REPLICA", "GITHUB_TOKEN_CI", "STRIPE_KEY_LIVE",
		"clientSecretGitHub", "JWTSecretValueNext", "x-api-key-v2", "db.password.staging", "DBPASSWORDPROD",
		"API_TOKENS", "SIGNING_SECRET_2024_01", "PRIVATE_KEY_PEM", "CREDENTIALS_JSON", "BASIC_AUTH_ADMIN", "TOKEN_FILE",
	} {
		for _, value := range []string{"Wq3vTz81pLkd", "9f86d081884c7d659a2feaa0c55ad015", "/k3Jq8+Zw1Xb/T5m0Rr9uA=="} {
			for _, form := range []string{"%s=%s n=1", `{"%s":"%s"}`, "  %s: %s\n", "serve --%s %s -v", "{%s:%s N:1}"} {
				want := fmt.Sprintf(form, name, Masked)
				if got := none.Mask(fmt.Sprintf(form, name, value)); got != want {
					t.Errorf("got %q; want %q", got, want)
				}
			}
			if got := NewSet([]string{name + "=" + value}, nil).Mask("with " + value); got != "with "+Masked {
				t.Errorf("the value of %s is not known: %q", name, got)
			}
		}
	}
	for _, chosen := range []string{"correct-horse-battery", "s3cret!.horse", "Wq3v{Tz81pLkd"} {
		if got := none.Mask("DB_PASSWORD_PROD=" + chosen); got != "DB_PASSWORD_PROD="+Masked {
			t.Errorf("a password that a person has chosen shows: %q", got)
		}
	}
}

func TestSettingsAboutSecretsStay(t *testing.T) {
	for _, setting := range []string{
		"TOKEN_TTL=1h30m15s", "SECRET_ROTATION=720h0m0s", "PASSWORD_MAX_LENGTH=128", "PASSWORD_COST=0.0000125",
		"SECRET_STORE=/Users/Ann/Keys", "PRIVATE_KEY_LOCATION=keys/server.pem", "SECRET_MOUNT=~/.config/Shop",
		"API_KEY_FILE=/tmp/TestLogin1234567890/001/key", "PASSWORD_CHANGED=2026-03-01T10:00:00Z", "TOKEN_TYPE=Bearer",
		"TOKEN_HEADER=X-Auth-Token", "PASSWORD_HASH_ALGORITHM=argon2id", "COOKIE_DOMAIN=shop.example.com",
		"SECRET_SERVER=vault-1:8200", "SECRET_NAME=orders-db-login", "PASSWORD_RESET_TOPIC=password-resets",
		"TOKEN_URL=https://login.example/oauth2/v1", "JWT_AUDIENCE=orders-api", "PASSWORD_RESET_ENABLED=true",
		"token_id=6f1c2a9e-77d0-4c1b-9a55-0d3e8f1a2b3c", "nextPageTokens=Cg4SDGl0ZW0tMTg", "AUTH_USER=shop_admin",
		"PASSWORD_SENDER=noreply@shop.example",
	} {
		if got := NewSet([]string{setting}, nil).Mask(setting); got != setting {
			t.Errorf("%q has become %q", setting, got)
		}
	}
}

func TestValuesWithinOtherData(t *testing.T) {
	const secret = "it's:Wq3vTz81pLkd"
	s := NewSet([]string{"PASSWORD=" + secret, "TOKEN=" + secret + "-longer", "SECRET=it's:Wq3vAAAAAAAA"}, nil)
	for _, user := range []string{"ann:", "anna:", "annie:"} {
		encoded := base64.StdEncoding.EncodeToString([]byte(user + secret + ":more"))
		if got := s.Mask(encoded); len(got) > len(encoded)-len(secret) {
			t.Errorf("%s has become %s", encoded, got)
		}
	}
	for _, text := range []string{shell.Quote(secret), shell.Quote("\n" + secret), secret + "-long, too", secret[:15]} {
		if got := s.Mask(text); strings.Contains(got, "Wq3v") {
			t.Errorf("%s has become %s", text, got)
		}
	}
}

func TestOnlyGeneratedSecretsAreLearnt(t *testing.T) {
	const text = `{"token":"Wq3vTz81pLkd","password":"value-1"} Authorization: Basic YW5uOkhqNGtQbTI3c1g= ` +
		"\nSet-Cookie: sid=9f86d081884c7d659a2f; Path=/\r\n"
	s := none.With(Generated(text, none.Find(text)))
	if got := s.Mask("Wq3vTz81pLkd value-1 Hj4kPm27sX 9f86d081884c7d659a2f"); got != "*** value-1 *** ***" {
		t.Errorf("got %q", got)
	}
}
