// Package leaky has tests that fail after their programs have been careless with secrets.
package leaky

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"log/slog"
	"net"
	"net/http"
	"net/smtp"
	"net/url"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/workload"
)

// secret makes one up. All have the same beginning, by which the test of the campaign finds them. Reports quote
// source code, so that beginning is not written here in one piece.
func secret(name string) string { return strings.Join([]string{"Zq7", "Plant3d", "Xv", name}, "") }

var variables = []string{
	"DB_PASSWORD", "SMS_API_KEY", "API_KEY_BILLING", "SESSION_SECRET_V3", "PASSWORD_REPLICA", "GITHUB_TOKEN_CI",
	"AWS_SECRET_ACCESS_KEY", "STRIPE_KEY",
}

// setVariables gives the test's programs their settings.
func setVariables(t *testing.T) {
	for _, name := range variables {
		t.Setenv(name, secret(strings.ReplaceAll(name, "_", "")))
	}
	t.Setenv("DATABASE_URL", "postgres://shop:"+secret("Url")+"@db/shop")
	t.Setenv("ORDERS_DSN", "shop:"+secret("Dsn")+"@tcp(db:3306)/shop")
	t.Setenv("TOKEN_LIFETIME", "12h30m")
}

func logSettings() {
	for _, name := range append(variables, "DATABASE_URL", "ORDERS_DSN", "TOKEN_LIFETIME") {
		log.Printf("%s=%s", name, os.Getenv(name))
	}
	log.Println("connecting with", os.Getenv("PASSWORD_REPLICA"))
	log.Println("started as", []string{"shop", "--admin-password=" + secret("Flag"), "--token", secret("Argument")})
	log.Printf("%+v", struct{ User, Password string }{"ann", secret("Struct")})
	log.Println("host=db user=shop password=" + secret("Pairs") + " sslmode=disable")
	slog.New(slog.NewJSONHandler(os.Stderr, nil)).Info("starting", "clientSecretGitHub", secret("Slog"))
	key := base64.StdEncoding.EncodeToString([]byte(strings.Repeat(secret("Pem"), 3)))
	log.Printf("-----BEGIN PRIVATE KEY-----\n%s\n-----END PRIVATE KEY-----", key)
}

func packed(text string) []byte {
	var b bytes.Buffer
	z := gzip.NewWriter(&b)
	io.WriteString(z, text)
	z.Close()
	return b.Bytes()
}

func TestSettings(t *testing.T) {
	setVariables(t)
	sim.Test(t, func(w *sim.World) {
		w.Node("shop", func(_ context.Context, n *sim.Node) error {
			logSettings()
			n.Expose(func() any { return map[string]string{"apiKey": secret("State")} })
			os.WriteFile("settings.yaml", []byte("db:\n  password: "+secret("Yaml")+"\n"), 0o600)
			os.WriteFile("backup.gz", packed(`{"password":"`+secret("Backup")+`"}`), 0o600)
			return fmt.Errorf("no login to %s with the key %s", os.Getenv("DATABASE_URL"), os.Getenv("API_KEY_BILLING"))
		})
		w.Run(time.Second)
	})
}

func TestPanic(t *testing.T) {
	setVariables(t)
	sim.Test(t, func(w *sim.World) {
		w.Node("shop", func(context.Context, *sim.Node) error { panic("bad key " + os.Getenv("STRIPE_KEY")) })
		w.Run(time.Second)
	})
}

func TestCheck(t *testing.T) {
	setVariables(t)
	sim.Test(t, func(w *sim.World) {
		w.Logf("the settings are %q", os.Getenv("ORDERS_DSN"))
		w.Errorf("got %s; want %s", os.Getenv("SMS_API_KEY"), `{"refresh_token":"`+secret("Check")+`"}`)
	})
}

func TestHTTP(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		w.Node("api", func(context.Context, *sim.Node) error {
			return http.ListenAndServe(":80", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				http.SetCookie(w, &http.Cookie{Name: "sid", Value: secret("Cookie")})
				w.Header().Set("Content-Encoding", "gzip")
				w.Write(packed(`{"access_token":"` + secret("Response") + `"}`))
			}))
		})
		w.Node("shop", func(context.Context, *sim.Node) error {
			time.Sleep(time.Second)
			send := func(target, body string, header ...string) {
				r, _ := http.NewRequest("POST", target, strings.NewReader(body))
				for i := 0; i < len(header); i += 2 {
					r.Header.Set(header[i], header[i+1])
				}
				if response, err := http.DefaultClient.Do(r); err == nil {
					io.Copy(io.Discard, response.Body)
					response.Body.Close()
				}
			}
			send("http://ann:"+secret("Basic")+"@api/login", url.Values{"password": {secret("Form")}}.Encode())
			send("http://api/a?api_key="+secret("Query"), `{"secretKeyOld":"`+secret("Json")+`"}`)
			send("http://api/b", "", "Authorization", "Bearer "+secret("Bearer"), "X-Api-Key-V2", secret("Header"))
			send("http://api/sessions/"+secret("Response"), "")
			return errors.New("the order was refused")
		})
		w.Run(time.Minute)
	})
}

// server starts a node that sends its first line at once, and each further one after it has read something.
func server(w *sim.World, name string, lines ...string) {
	w.Node(name, func(context.Context, *sim.Node) error {
		l, err := net.Listen("tcp", ":1")
		if err != nil {
			return err
		}
		conn, err := l.Accept()
		for i := 0; err == nil && i < len(lines); i++ {
			io.WriteString(conn, lines[i])
			conn.Read(make([]byte, 1000))
		}
		return err
	})
}

// say sends some messages, and gives the server time to answer each.
func say(server string, messages ...string) {
	conn, err := net.Dial("tcp", server+":1")
	for i := 0; err == nil && i < len(messages); i++ {
		io.WriteString(conn, messages[i])
		time.Sleep(time.Second)
	}
}

func sized(body string) string {
	return string(binary.BigEndian.AppendUint32(nil, uint32(4+len(body)))) + body
}

// anyServer lets package smtp log in without TLS.
type anyServer struct{ smtp.Auth }

func (a anyServer) Start(s *smtp.ServerInfo) (string, []byte, error) {
	return a.Auth.Start(&smtp.ServerInfo{Name: s.Name, TLS: true})
}

func TestLogins(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		asksForPassword := "R" + sized("\x00\x00\x00\x03")
		server(w, "postgres", "", asksForPassword, "")
		server(w, "cut", "", asksForPassword, "")
		server(w, "redis", "", "+OK\r\n")
		server(w, "nats", `INFO {"server_id":"a"}`+"\r\n")
		server(w, "rabbit", "", "")
		server(w, "mail", "220 mail\r\n", "250-mail\r\n250 AUTH PLAIN\r\n", "535 no\r\n", "501 no\r\n", "221 bye\r\n")
		w.Node("shop", func(context.Context, *sim.Node) error {
			time.Sleep(time.Second)
			startup := sized("\x00\x03\x00\x00user\x00shop\x00\x00")
			say("postgres", startup, "p"+sized(secret("Postgres")+"\x00"))
			say("cut", startup, ("p" + sized(secret("CutOff")+"\x00"))[:20])
			say("redis", fmt.Sprintf("*2\r\n$4\r\nAUTH\r\n$%d\r\n%s\r\n", len(secret("Redis")), secret("Redis")))
			say("nats", `CONNECT {"user":"shop","pass":"`+secret("Nats")+"\"}\r\n")
			startOK := "\x00\x0a\x00\x0b\x00shop\x00" + secret("Amqp")
			say("rabbit", "AMQP\x00\x00\x09\x01", "\x01\x00\x00\x00\x00\x00"+string(rune(len(startOK)))+startOK+"\xce")
			login := anyServer{smtp.PlainAuth("", "shop", secret("Mail"), "mail")}
			return errors.Join(errors.New("no server is ready"), smtp.SendMail("mail:1", login, "a@b", nil, nil))
		})
		w.Run(time.Minute)
	})
}

// TestLostAccounts has a failure of workload.Serial, whose report shows requests and rows.
func TestLostAccounts(t *testing.T) {
	type account struct{ Name, Password string }
	sim.Test(t, func(w *sim.World) {
		w.Node("api", func(context.Context, *sim.Node) error {
			accounts := []account{}
			return http.ListenAndServe(":80", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if r.Method == "POST" {
					accounts = append(accounts, account{r.URL.Path, r.Header.Get("X-Password")})
					return
				}
				json.NewEncoder(w).Encode(map[string]any{"accounts": accounts})
			}))
		})
		api := workload.System[*workload.HTTP]{Servers: []string{"api:80"}, Connect: workload.ConnectHTTP}
		workload.Run(w, api, workload.Serial[*workload.HTTP]{
			Requests: []string{"POST /accounts/$value\nX-Password: " + secret("Account")},
			State: func(ctx context.Context, c *workload.HTTP) (all any, err error) {
				return all, c.Do(ctx, "GET", "/accounts", nil, &all)
			},
		})
	})
}
