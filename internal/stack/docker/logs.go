package docker

import (
	"encoding/binary"
	"io"
	"math"
	"net/http"
	"slices"
	"strconv"
	"time"

	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/kernel/turn"
)

// An output has the lines that a container has printed. A node does not keep its two streams apart.
type output struct {
	mu    turn.Lock // lines are added inside system calls
	lines []line
}

type line struct {
	at   time.Time
	text string
}

func (o *output) add(text string) {
	at := kernel.WorldTime()
	o.mu.Lock()
	defer o.mu.Unlock()
	o.lines = append(o.lines, line{at, text})
}

// print adds a line of the container's process, in the words of its image.
func (c *container) print(text string) {
	lines := []string{text}
	if reword := c.prepared.Log.Reword; reword != nil {
		kernel.Unmarked(0, func() { lines = reword(text) })
	}
	for _, text := range lines {
		c.output.add(text)
	}
}

// from returns the lines after the first n.
func (o *output) from(n int) []line {
	o.mu.Lock()
	defer o.mu.Unlock()
	return slices.Clip(o.lines[n:])
}

// pollEvery is how often a stream looks for news.
const pollEvery = 20 * time.Millisecond

// The numbers of a process's streams.
const stdout, stderr = 1, 2

// frame returns some output as Docker sends it. Only a terminal's has no header.
func frame(tty bool, number byte, data []byte) []byte {
	if tty || len(data) == 0 {
		return data
	}
	return append(binary.BigEndian.AppendUint32([]byte{number, 0, 0, 0}, uint32(len(data))), data...)
}

func contentType(tty bool) string {
	if tty {
		return "application/vnd.docker.raw-stream"
	}
	return "application/vnd.docker.multiplexed-stream"
}

func flush(to http.ResponseWriter) { http.NewResponseController(to).Flush() } // the client may have gone

// logs sends all lines as standard output, unless the client asks only for the other stream.
func (e *engine) logs(c *container, q *request) (any, error) {
	number, tty, r := byte(stdout), c.config.Tty, c.run
	switch {
	case !q.flag("stdout") && !q.flag("stderr"):
		return nil, failure(http.StatusBadRequest, "Bad parameters: you must choose at least one stream")
	case !q.flag("stdout"):
		number = stderr
	}
	since, until := q.moment("since", 0), q.moment("until", math.MaxInt64)
	sent := 0
	if tail, err := strconv.Atoi(q.query.Get("tail")); err == nil && tail >= 0 {
		sent = max(0, len(c.output.from(0))-tail)
	}
	send := func(to io.Writer) {
		for _, l := range c.output.from(sent) {
			text := l.text + "\n"
			if q.flag("timestamps") {
				text = l.at.UTC().Format(time.RFC3339Nano) + " " + text
			}
			if sent++; l.at.UnixNano() >= since && l.at.UnixNano() <= until {
				to.Write(frame(tty, number, []byte(text)))
			}
		}
	}
	return stream(func(to http.ResponseWriter, from *http.Request) {
		to.Header().Set("Content-Type", contentType(tty))
		for q.flag("follow") && r != nil && !isClosed(r.ended) && from.Context().Err() == nil {
			send(to)
			flush(to)
			time.Sleep(pollEvery)
		}
		send(to)
	}), nil
}

// moment returns a parameter such as "1781524800.25" in nanoseconds since 1970, or what it is by default.
func (r *request) moment(name string, usual int64) int64 {
	if since1970, err := time.ParseDuration(r.query.Get(name) + "s"); err == nil && since1970 > 0 {
		return int64(since1970)
	}
	return usual
}
