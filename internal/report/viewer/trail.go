package viewer

import (
	"compress/gzip"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"github.com/terrella-go/terrella/internal/report/explain/follow"
	"github.com/terrella-go/terrella/internal/report/explain/story"
)

// writeTrail writes the trail that the page opens on, if there is one, and the index in which it finds other values.
func writeTrail(to io.Writer, r Named, told *story.Story) error {
	trail := r.Followed
	if trail == nil && told != nil {
		trail = told.Followed
	}
	if trail != nil {
		if err := writeJSON(to, "trail", trail); err != nil {
			return err
		}
	}
	return writeJSON(to, "carriers", follow.NewIndex(r.Run))
}

// writeJSON writes an element that holds a value as JSON, packed by gzip and in base64.
func writeJSON(to io.Writer, id string, value any) error {
	if _, err := fmt.Fprintf(to, `<script type="application/octet-stream" id="%s">`, id); err != nil {
		return err
	}
	text := base64.NewEncoder(base64.StdEncoding, to)
	packed := gzip.NewWriter(text)
	if err := errors.Join(json.NewEncoder(packed).Encode(value), packed.Close(), text.Close()); err != nil {
		return err
	}
	_, err := io.WriteString(to, "</script>\n")
	return err
}
