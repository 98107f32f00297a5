package secrets

import (
	"database/sql"
	"fmt"
	"strings"
	"testing"
)

func TestSecretsOfValues(t *testing.T) {
	type pair struct{ Key, Value, Old string }
	type result struct{ Value string }
	type operation struct {
		In  pair
		Out result
	}
	type tagged struct {
		P    string `json:"password,omitempty"`
		Note string
	}
	const secret, plain = "correct horse", "order-0018"
	pointed := secret
	for _, v := range []any{
		struct{ User, Password string }{plain, secret},
		&struct{ user, apiKey string }{plain, secret},
		[]any{struct{ DB any }{&tagged{secret, plain}}},
		map[string][]string{"Authorization": {"Bearer " + secret}, "Accept": {plain}},
		struct{ Secret map[string]string }{map[string]string{"user": plain, "password": secret}},
		struct{ Password, Owner sql.NullString }{sql.NullString{String: secret}, sql.NullString{String: plain}},
		struct{ secret, id []byte }{[]byte(secret), []byte(plain)},
		struct{ password *string }{&pointed},
		[]pair{{"db_password", secret, ""}, {"colour", plain, plain}},
		[]pair{{"users/ann/password", "", secret}},
		[]operation{{pair{Key: "db_password"}, result{secret}}, {pair{Key: "colour"}, result{plain}}},
		[]Named{{"password", secret}, {"order", plain}},
	} {
		if got := none.With(InValues(v)).Mask(secret + ", " + plain); got != Masked+", "+plain {
			t.Errorf("with %+v: got %q", v, got)
		}
	}
}

func TestOrdinaryValuesStay(t *testing.T) {
	v := struct {
		Token                                     int
		FencingToken, IdempotencyKey, Key, Value  string
		AccessToken, PasswordCheck, PasswordReset string
		Secret                                    [8]byte
	}{7, "lease-00017", "6f1c2a9e-77d0-4c1b", "colour", "dark-blue", "", "too short", "requested", [8]byte{}}
	if found := InValues(v, nil, (*int)(nil), 7, "password"); found != nil {
		t.Errorf("got the secrets %q", found)
	}
}

func TestBytesAsNumbers(t *testing.T) {
	v := struct{ SigningKey, ID []byte }{[]byte("\x01\xf0\x9cWq3vTz81"), []byte{1, 2}}
	if got := none.With(InValues(v)).Mask(fmt.Sprint(v)); got != "{[***] [1 2]}" {
		t.Errorf("got %q", got)
	}
}

func TestValuesThatContainThemselves(t *testing.T) {
	type node struct {
		Left, Right *node
		Password    string
	}
	n, list, table := &node{Password: "hunter-2"}, make([]any, 2), make(map[string]any)
	n.Left, n.Right, list[0], list[1], table["a"], table["b"] = n, n, list, list, table, table
	if found := InValues(n, list, table); len(found) != 1 {
		t.Errorf("got the secrets %q; want one", found)
	}
}

func TestValueWithoutItsMiddle(t *testing.T) {
	long := "Wq3v" + strings.Repeat("Tz81pLkd", 40) + "Hj4k"
	text := long[:60] + gap + long[len(long)-60:] + " (328 bytes), first" + gap + "last"
	if got := none.With([]string{long}).Mask(text); got != "*** (328 bytes), first … last" {
		t.Errorf("got %q", got)
	}
}

func TestPassphrasesAndAbbreviations(t *testing.T) {
	for setting, isSecret := range map[string]bool{
		"DB_PASSWORD_STAGING=correct horse!":   true,
		"JWT_SECRET_OLD=correct horse battery": true,
		"PASSWORD_PROMPT=Please try again":     false,
		"SECRET_ROTATION=0 3 * * *":            false,
		"SECRET_STORE=/Users/Ann/Keys of Shop": false,
		"GH_PAT=Wq3vTz81pLkd":                  true,
		"STRIPE_SK=Wq3vTz81pLkd":               true,
		"GSI1_SK=ORDER#2026-03-01#18":          false,
		"TITLE_SK=Objednavky":                  false,
		"NEXT_TASK=Wq3vTz81pLkd":               false,
		"BUILD_PATH=Wq3vTz81pLkd":              false,
	} {
		_, want, _ := strings.Cut(setting, "=")
		got := NewSet([]string{setting}, nil).Mask(want)
		if isSecret {
			want = Masked
		}
		if got != want {
			t.Errorf("the value of %s shows as %q; want %q", setting, got, want)
		}
	}
}
