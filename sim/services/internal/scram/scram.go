// Package scram logs in with SCRAM-SHA-256 (RFC 5802), as PostgreSQL and MongoDB ask for.
package scram

import (
	"crypto/hmac"
	"crypto/pbkdf2"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/base64"
	"errors"
	"fmt"
	"strings"
)

// Mechanism is its name in SASL.
const Mechanism = "SCRAM-SHA-256"

// header says that the client binds no channel.
const header = "n,,"

// ClientFirst returns the message that begins an exchange. Nobody can listen, so the nonce is fixed.
func ClientFirst(user string) string {
	return header + "n=" + strings.NewReplacer("=", "=3D", ",", "=2C").Replace(user) + ",r=terrella"
}

// ClientFinal returns the response to the server's first message.
func ClientFinal(user, password, serverFirst string) (string, error) {
	const maxIterations = 1 << 20
	var nonce, encodedSalt string
	var iterations int
	_, err := fmt.Sscanf(strings.ReplaceAll(serverFirst, ",", " "), "r=%s s=%s i=%d", &nonce, &encodedSalt, &iterations)
	salt, saltErr := base64.StdEncoding.DecodeString(encodedSalt)
	if err != nil || saltErr != nil || iterations > maxIterations {
		return "", errors.New("the server's challenge is none of SCRAM")
	}
	saltedPassword, err := pbkdf2.Key(sha256.New, password, salt, iterations, sha256.Size)
	if err != nil {
		return "", err
	}
	withoutProof := "c=biws,r=" + nonce
	clientKey := sign(saltedPassword, "Client Key")
	storedKey := sha256.Sum256(clientKey)
	proof := sign(storedKey[:], strings.TrimPrefix(ClientFirst(user), header)+","+serverFirst+","+withoutProof)
	subtle.XORBytes(proof, proof, clientKey)
	return withoutProof + ",p=" + base64.StdEncoding.EncodeToString(proof), nil
}

func sign(key []byte, text string) []byte {
	h := hmac.New(sha256.New, key)
	h.Write([]byte(text))
	return h.Sum(nil)
}
