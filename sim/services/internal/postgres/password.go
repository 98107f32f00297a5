package postgres

import (
	"crypto/hmac"
	"crypto/md5"
	"crypto/pbkdf2"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"strings"
)

// An account is what a session logs in with.
type account struct{ user, password, database string }

// clientFirst begins an exchange of SCRAM (RFC 5802). Nobody can listen, so the nonce is fixed.
const clientFirst = "n=,r=terrella"

// prove returns the response to a request for authentication, or "" if that needs none.
func (a account) prove(request string) (response string, err error) {
	const ok, cleartextPassword, md5Password, sasl, saslContinue, saslFinal = 0, 3, 5, 10, 11, 12
	if len(request) < 4 {
		return "", errProtocol
	}
	switch data := request[4:]; binary.BigEndian.Uint32([]byte(request)) {
	case ok, saslFinal:
		return "", nil
	case cleartextPassword:
		return a.password + "\x00", nil
	case md5Password:
		return fmt.Sprintf("md5%x\x00", md5.Sum(fmt.Appendf(nil, "%x%s", md5.Sum([]byte(a.password+a.user)), data))), nil
	case sasl:
		const message = "n,," + clientFirst
		return string(binary.BigEndian.AppendUint32([]byte("SCRAM-SHA-256\x00"), uint32(len(message)))) + message, nil
	case saslContinue:
		return a.clientFinal(data)
	}
	return "", errors.New("the server asks for something else than a password")
}

func (a account) clientFinal(serverFirst string) (string, error) {
	const mostIterations = 1 << 20
	var nonce, encodedSalt string
	var iterations int
	_, err := fmt.Sscanf(strings.ReplaceAll(serverFirst, ",", " "), "r=%s s=%s i=%d", &nonce, &encodedSalt, &iterations)
	salt, saltErr := base64.StdEncoding.DecodeString(encodedSalt)
	if err != nil || saltErr != nil || iterations > mostIterations {
		return "", errProtocol
	}
	saltedPassword, err := pbkdf2.Key(sha256.New, a.password, salt, iterations, sha256.Size)
	if err != nil {
		return "", err
	}
	withoutProof := "c=biws,r=" + nonce
	clientKey := sign(saltedPassword, "Client Key")
	storedKey := sha256.Sum256(clientKey)
	proof := sign(storedKey[:], clientFirst+","+serverFirst+","+withoutProof)
	subtle.XORBytes(proof, proof, clientKey)
	return withoutProof + ",p=" + base64.StdEncoding.EncodeToString(proof), nil
}

func sign(key []byte, text string) []byte {
	h := hmac.New(sha256.New, key)
	h.Write([]byte(text))
	return h.Sum(nil)
}
