package users

import (
	"fmt"
	"slices"
	"testing"
)

const (
	passwd = "root:x:0:0::/root:/bin/sh\n# a comment\napp:x:999:998::/srv:/bin/sh\nbroken\n"
	group  = "root:x:0:\napp:x:998:\ncerts:x:101:other,app\naudio:x:29:\n"
)

func TestLookup(t *testing.T) {
	for user, want := range map[string]string{
		"":          "0 0 [0 29] /root",
		"app":       "999 998 [29 101 998] /srv",
		"999":       "999 998 [29 101 998] /srv",
		"app:root":  "999 0 [0 29] /srv",
		"1234":      "1234 0 [0 29] /",
		"1234:5678": "1234 5678 [29 5678] /",
		"nobody":    `its /etc/passwd has no user "nobody"`,
		"broken":    `its /etc/passwd has no user "broken"`,
		"app:none":  `its /etc/group has no group "none"`,
	} {
		c, home, err := Lookup(user, []string{"audio"}, passwd, group)
		got := fmt.Sprint(err)
		if err == nil {
			got = fmt.Sprint(c.User.Real, " ", c.Group.Real, " ", c.Groups, " ", home)
		}
		if got != want {
			t.Errorf("%q: got %s; want %s", user, got, want)
		}
	}
}

func FuzzLookup(f *testing.F) {
	f.Add("app", passwd, group)
	f.Add("4294967295:", "::::::::::", "\x00")
	f.Fuzz(func(t *testing.T, user, passwd, group string) {
		c, home, err := Lookup(user, nil, passwd, group)
		if err != nil {
			return
		}
		if home == "" || c.User.Real == Keep || !slices.Contains(c.Groups, c.Group.Real) ||
			c.Can(SetUID) != (c.User.Real == 0) {
			t.Errorf("got %+v and the home %q", c, home)
		}
	})
}

func FuzzParseGrant(f *testing.F) {
	f.Add([]byte{0: 1, 3: 2, 5: 4, 19: 0})
	f.Fuzz(func(t *testing.T, b []byte) {
		g, _ := ParseGrant(b)
		if c := InContainer(7, 7, nil).AfterExec(0o755, Owner{}, g); c.Permitted&^c.Bounding != 0 {
			t.Errorf("%x grants %x, which is beyond the bounding set", b, c.Permitted)
		}
	})
}
