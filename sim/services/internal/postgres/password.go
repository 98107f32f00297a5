package postgres

import (
	"crypto/md5"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/terrella-go/terrella/sim/services/internal/scram"
)

// An account is what a session logs in with.
type account struct{ user, password, database string }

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
		message := scram.ClientFirst("") // the server knows the user already
		return string(binary.BigEndian.AppendUint32([]byte(scram.Mechanism+"\x00"), uint32(len(message)))) + message, nil
	case saslContinue:
		return scram.ClientFinal("", a.password, data)
	}
	return "", errors.New("the server asks for something else than a password")
}
