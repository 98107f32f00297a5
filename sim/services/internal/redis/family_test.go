package redis

import (
	"math/rand/v2"
	"strings"
	"testing"
	"unicode/utf8"
)

func TestFamilies(t *testing.T) {
	for key, want := range map[string]string{
		"points":                  "points",
		"cart:ann":                "cart:*",
		"cart:value-1:mug":        "cart:*:mug",
		"shop:cart:ann":           "shop:cart:*",
		"shop:cache:offers":       "shop:cache:*",
		"{shop}:v2:last-seen:ann": "{shop}:v2:last-seen:*",
		"user:10601:cart":         "user:*:cart",
		"user:10601:10602":        "user:*",
		"USER:ann@example.com":    "USER:*",
		"myapp:otp:7":             "myapp:otp:*",
		"shoppingCart:7":          "shoppingCart:*",
		"coupon:BANANA:uses":      "coupon:*:uses",
		"url:xkcdqz:hits":         "url:*:hits",
		"log:2030-01-01T10:00:00": "log:*",
		"10601:cart":              "*:cart",
		"session_7hQx_ab":         "session_*",
		"shop/orders/7":           "shop/orders/*",
		"aB3xYz":                  "*",
		"\xff\x00":                "*",
		"":                        "*",

		"order:3f2b8c1e-face-4bad-8dea-0123456789ab:items": "order:*:items",
	} {
		if got := familyOf(key); got != want {
			t.Errorf("the family of %q is %q; want %q", key, got, want)
		}
	}
}

// A word that passes for an id puts a cache and the real data of a program with a prefix into one table.
func TestUsualWordsAreKept(t *testing.T) {
	const words = `account active audit balance booking cache cached cart checkout comments config counter coupon customer
		details events feed followers history idempotency inventory invoice items jobs leaderboard likes limit lock members
		messages notifications orders payment points products profile queue quota ratelimit refresh requests reservation
		scores search seats session settings stats status stock subscription token transactions users views votes wallet`
	for word := range strings.FieldsSeq(words) {
		if got := familyOf("shop:" + word + ":7"); got != "shop:"+word+":*" {
			t.Errorf("the family of shop:%s:7 is %s", word, got)
		}
	}
}

func TestGeneratedIDsStayOutOfFamilies(t *testing.T) {
	const lower, digits, draws = "abcdefghijklmnopqrstuvwxyz", "0123456789", 5000
	upper := strings.ToUpper(lower)
	random := rand.New(rand.NewPCG(1, 2))
	for _, c := range []struct {
		before, after, alphabet string
		length, maxMistakes     int
	}{
		{"order:", "", lower, 4, 0},
		{"order_", "", lower, 4, 0},
		{"order:", ":items", digits + "abcdef", 16, 0},
		{"order:", ":items", digits + upper, 6, 0},
		{"order:", ":items", digits + upper + lower + "-_", 22, 0},
		{"order:", ":items", digits + upper + lower, 8, 2},
		{"", "", digits + upper + lower, 8, 2},
	} {
		want, mistakes := familyOf(c.before+"10601"+c.after), 0
		for range draws {
			id := make([]byte, c.length)
			for i := range id {
				id[i] = c.alphabet[random.IntN(len(c.alphabet))]
			}
			if familyOf(c.before+string(id)+c.after) != want {
				mistakes++
			}
		}
		if mistakes > c.maxMistakes {
			t.Errorf("%d of %d ids with %d of %q are not in %s", mistakes, draws, c.length, c.alphabet, want)
		}
	}
}

func FuzzFamily(f *testing.F) {
	f.Add("user:10601:cart")
	f.Add("a_\xff_é")
	f.Fuzz(func(t *testing.T, key string) {
		if family := familyOf(key); family == "" || !utf8.ValidString(family) {
			t.Errorf("the family of %q is %q", key, family)
		}
	})
}
