package requests

import (
	"encoding/base64"
	"strings"
)

// EncodeBasic turns "Basic ann:secret" into the value that the header Authorization needs, and returns any other value
// as it is. An account with placeholders can be encoded only after they are filled. Base64 has no colon, so an encoded
// account is never encoded again.
func EncodeBasic(value string) string {
	account, isBasic := strings.CutPrefix(value, "Basic ")
	if !isBasic || !strings.Contains(account, ":") {
		return value
	}
	return "Basic " + base64.StdEncoding.EncodeToString([]byte(account))
}
