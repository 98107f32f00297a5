package recording

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
)

// readJSON reads a HAR file or a collection of Postman.
func readJSON(text []byte) ([]Request, error) {
	var document struct {
		Log *harLog
		postmanItem
		Collection *postmanItem // as Postman's API returns it
	}
	lines := &lineFinder{rest: text, line: 1}
	var broken *json.SyntaxError
	switch err := json.Unmarshal(text, &document); {
	case errors.As(err, &broken):
		return nil, fmt.Errorf("line %d: %w", lines.skip(int(broken.Offset)), err)
	case err != nil:
		return nil, err
	case document.Log != nil:
		return document.Log.requests(lines), nil
	case document.Collection != nil:
		return document.Collection.requests(lines), nil
	case document.Item != nil:
		return document.requests(lines), nil
	}
	return nil, errors.New("it is JSON, but neither a HAR file nor a collection of Postman in version 2")
}

// A lineFinder tells where the values of a document are, if it is asked for them in their order.
type lineFinder struct {
	rest []byte
	line int
}

func (l *lineFinder) find(value json.RawMessage) (line int) {
	line = l.skip(max(bytes.Index(l.rest, value), 0))
	l.skip(len(value))
	return line
}

func (l *lineFinder) skip(n int) (line int) {
	n = min(n, len(l.rest))
	l.line += bytes.Count(l.rest[:n], []byte("\n"))
	l.rest = l.rest[n:]
	return l.line
}
