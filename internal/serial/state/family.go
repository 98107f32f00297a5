package state

import (
	"regexp"
	"strings"
)

// FamilyColumn has the whole key in each row of a family.
const FamilyColumn = "key"

// Family returns the name of the table for a key of a store such as Redis. It has a star for each id:
//
//	cart:ann             cart:*
//	shop:cart:ann        shop:cart:*
//	user:10601:cart      user:*:cart
//	session_7hQx         session_*
//	q/shop/mails         q/shop/*
//	points               points
//
// A family only groups keys, and the whole key is compared in any case. One key can't show that some letters are an id.
// So a comparison, which knows that from its twins, passes isID. That function gets a part of the key, and the name up
// to that part. A store passes nil.
func Family(key string, isID func(before, part string) bool) string {
	isData := func(before, part string) bool {
		switch {
		case isID != nil && isID(before, part):
			return true
		case before == "" && numberedPrefix.MatchString(part):
			return false
		}
		return !plainPart.MatchString(part)
	}
	if strings.Contains(key, ":") {
		return familyWithColons(key, isData)
	}
	return familyWithoutColons(key, isData)
}

var (
	// plainPart matches a part without digits, such as "last-seen" or "{shop}", and a version.
	plainPart = regexp.MustCompile(`^(?:[\pL_.{}-]+|v\d)$`)
	// numberedPrefix matches a first part such as "oauth2".
	numberedPrefix = regexp.MustCompile(`^\pL+\d$`)
)

// familyWithColons takes the last part for an id, unless that part follows one. Ids in a row share their star.
func familyWithColons(key string, isData func(before, part string) bool) (name string) {
	parts := strings.Split(key, ":")
	for i, part := range parts {
		followsID := strings.HasSuffix(name, "*:")
		switch {
		case i == len(parts)-1 && !followsID:
			name += "*:"
		case !isData(name, part):
			name += part + ":"
		case !followsID:
			name += "*:"
		}
	}
	return strings.TrimSuffix(name, ":")
}

// familyWithoutColons ends the name at the first id, since an id may have any of the other separators inside it.
func familyWithoutColons(key string, isData func(before, part string) bool) (name string) {
	for {
		end := strings.IndexAny(key, "_-./|#= ")
		if end < 0 {
			break
		}
		if isData(name, key[:end]) {
			return name + "*"
		}
		name, key = name+key[:end+1], key[end+1:]
	}
	if isData(name, key) {
		return name + "*"
	}
	if name == "" { // the key is a single word
		return key
	}
	return name + "*"
}
