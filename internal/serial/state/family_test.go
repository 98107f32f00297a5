package state

import (
	"testing"
	"unicode/utf8"
)

func TestFamilies(t *testing.T) {
	for key, want := range map[string]string{
		"points":                  "points",
		"cart:ann":                "cart:*",
		"cart:value-1:mug":        "cart:*:mug",
		"shop:cart:ann":           "shop:cart:*",
		"shop:mgmt:ann":           "shop:mgmt:*",
		"sklep:zamówienia:7":      "sklep:zamówienia:*",
		"{shop}:v2:last-seen:ann": "{shop}:v2:last-seen:*",
		"user:10601:cart":         "user:*:cart",
		"user:10601:10602":        "user:*",
		"USER:ann@example.com":    "USER:*",
		"oauth2:otp:7":            "oauth2:otp:*",
		"log:2030-01-01T10:00:00": "log:*",
		"10601:cart":              "*:cart",
		"session_7hQx_ab":         "session_*",
		"my-shop/orders/7":        "my-shop/orders/*",
		"q/ns/jobs":               "q/ns/*",
		"j/ns/q/01HX5ZZKBKACTAV9": "j/ns/q/*",
		"aB3xYz":                  "*",
		"\xff\x00":                "*",
		"":                        "*",

		"order:3f2b8c1e-face-4bad-8dea-0123456789ab:items": "order:*:items",
	} {
		if got := Family(key, nil); got != want {
			t.Errorf("the family of %q is %q; want %q", key, got, want)
		}
	}
}

func FuzzFamily(f *testing.F) {
	f.Add("user:10601:cart")
	f.Add("a_\xff_é")
	f.Fuzz(func(t *testing.T, key string) {
		if family := Family(key, nil); family == "" || !utf8.ValidString(family) {
			t.Errorf("the family of %q is %q", key, family)
		}
	})
}
