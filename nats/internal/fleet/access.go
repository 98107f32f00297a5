package fleet

import (
	"errors"
	"net/url"
	"os"
	"strings"

	"github.com/nats-io/nats.go"
)

// access returns how this process shows a server who it is. It reads the same variables as the nats
// command: arguments can be read by all users of a machine, and end up in logs. A server that this
// process has started knows NATS_USER and NATS_PASSWORD alone.
func access(own bool) []nats.Option {
	var options []nats.Option
	user, password := os.Getenv("NATS_USER"), os.Getenv("NATS_PASSWORD")
	switch {
	case user != "" && password != "":
		options = append(options, nats.UserInfo(user, password))
	case user != "":
		options = append(options, nats.Token(user))
	}
	if own {
		return options
	}
	if file := os.Getenv("NATS_CREDS"); file != "" {
		options = append(options, nats.UserCredentials(file))
	}
	if file := os.Getenv("NATS_NKEY"); file != "" {
		options = append(options, func(o *nats.Options) error {
			nkey, err := nats.NkeyOptionFromSeed(file)
			if err != nil {
				return err
			}
			return nkey(o)
		})
	}
	if cert := os.Getenv("NATS_CERT"); cert != "" {
		options = append(options, nats.ClientCert(cert, os.Getenv("NATS_KEY")))
	}
	if ca := os.Getenv("NATS_CA"); ca != "" {
		options = append(options, nats.RootCAs(ca))
	}
	return options
}

// Public returns the addresses of servers without the names, passwords and tokens in them.
func Public(servers string) (string, error) {
	var public []string
	for s := range strings.SplitSeq(servers, ",") {
		if s = strings.TrimSpace(s); !strings.Contains(s, "://") {
			s = "nats://" + s
		}
		u, err := url.Parse(s)
		if err != nil || u.Host == "" || strings.Trim(u.Path, "/")+u.RawQuery+u.Fragment != "" { // what is wrong may be a part of the password
			return "", errors.New("the address of the server can't be read: want nats://HOST:PORT, and in passwords %2F for /, %3F for ?, %23 for #, %40 for @ and %25 for %")
		}
		public = append(public, (&url.URL{Scheme: u.Scheme, Host: u.Host}).String())
	}
	return strings.Join(public, ","), nil
}
