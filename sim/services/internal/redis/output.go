package redis

import (
	"cmp"
	"strings"

	"github.com/terrella-go/terrella/internal/stack/image"
	"github.com/terrella-go/terrella/sim/services/internal/recipe"
)

// imageLog has an older installation say that it is ready in the words of the tag's version. From 7.2 on, where Valkey
// begins, a server prints one such line for each kind of listener.
func (r *redis) imageLog() *image.Log {
	const ready = "Ready to accept connections"
	port := cmp.Or(r.setting("port"), "6379")
	var instead []string
	switch {
	case r.brand == Redis && recipe.Before(r.Tag, 4):
		instead = []string{"The server is now ready to accept connections on port " + port}
	case r.brand == Redis && recipe.Before(r.Tag, 7, 2):
		return nil
	default:
		if port != "0" {
			instead = append(instead, ready+" tcp")
		}
		if r.setting("unixsocket") != "" {
			instead = append(instead, ready+" unix")
		}
		if cmp.Or(r.setting("tls-port"), "0") != "0" {
			instead = append(instead, ready+" tls")
		}
	}
	return &image.Log{Reword: func(line string) (lines []string) {
		head, ok := strings.CutSuffix(line, ready)
		if !ok {
			return []string{line}
		}
		for _, text := range instead {
			lines = append(lines, head+text)
		}
		return lines
	}}
}
