// Package passwords measures what it costs to hash a password in a world:
//
//	go test ./passwords -run xxx -bench . -benchtime 15x
package passwords

import (
	"crypto/pbkdf2"
	"crypto/sha256"

	"golang.org/x/crypto/argon2"
	"golang.org/x/crypto/bcrypt"
	"golang.org/x/crypto/scrypt"
)

const password, salt = "correct horse", "0123456789abcdef"

// Hashes has a function for each algorithm, which hashes one password.
var Hashes = map[string]func() ([]byte, error){
	"argon2": func() ([]byte, error) { return argon2.IDKey([]byte(password), []byte(salt), 1, 64<<10, 4, 32), nil },
	"bcrypt": func() ([]byte, error) { return bcrypt.GenerateFromPassword([]byte(password), bcrypt.DefaultCost) },
	"pbkdf2": func() ([]byte, error) { return pbkdf2.Key(sha256.New, password, []byte(salt), 100_000, 32) },
	"scrypt": func() ([]byte, error) { return scrypt.Key([]byte(password), []byte(salt), 1<<15, 8, 1, 32) },
}
