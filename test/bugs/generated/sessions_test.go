package generated

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"
)

// A sessionStorage is where a service keeps the sessions of its user.
type sessionStorage string

const (
	inMemory      sessionStorage = "sessions in memory"
	inDatabase    sessionStorage = "sessions in the database"
	inSignedToken sessionStorage = "signed sessions"
)

// A sessionStore gives out tokens and checks them. Its sessions never expire.
type sessionStore interface {
	begin() (token string, err error)
	isValid(token string) (bool, error)
}

// newSessionStore is called each time that the server's process starts.
func (s *service) newSessionStore() sessionStore {
	switch s.login.storage {
	case inMemory:
		return new(memorySessions)
	case inDatabase:
		return databaseSessions{s.db}
	}
	return signedSessions{}
}

// memorySessions end with their process.
type memorySessions struct{ tokens sync.Map }

func (m *memorySessions) begin() (string, error) {
	token := rand.Text()
	m.tokens.Store(token, true)
	return token, nil
}

func (m *memorySessions) isValid(token string) (bool, error) {
	_, ok := m.tokens.Load(token)
	return ok, nil
}

// databaseSessions are the rows of the table logins. A fault may interrupt the check of one.
type databaseSessions struct{ db *database }

func (d databaseSessions) begin() (string, error) {
	token := rand.Text()
	return token, d.db.exec(func(t *tables) {
		t.logins = append(t.logins, &login{ID: t.newID("logins"), Account: t.account().ID, Token: token})
	})
}

func (d databaseSessions) isValid(token string) (bool, error) {
	return query(d.db, func(t *tables) bool {
		return slices.ContainsFunc(t.logins, func(row *login) bool { return row.Token == token })
	})
}

// signedSessions are stored nowhere. A token has the user, the time and a signature of both.
type signedSessions struct{}

func (signedSessions) begin() (string, error) {
	return signed(fmt.Sprintf("%s-%d", userName, time.Now().Unix())), nil
}

func (signedSessions) isValid(token string) (bool, error) {
	claims, _, _ := strings.Cut(token, ".")
	return token == signed(claims), nil
}

func signed(claims string) string {
	mac := hmac.New(sha256.New, []byte("the key of the service"))
	mac.Write([]byte(claims))
	return claims + "." + base64.RawURLEncoding.EncodeToString(mac.Sum(nil))
}
