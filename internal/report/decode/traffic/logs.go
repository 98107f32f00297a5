package traffic

import (
	"encoding/json"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/terrella-go/terrella/internal/world/trace"
)

// logs returns the structured log lines of a run.
func logs(run *trace.Run) (all []trace.Message) {
	for i := range run.Events {
		e := &run.Events[i]
		if e.Kind != trace.LogLine {
			continue
		}
		fields := jsonFields(e.Subject)
		if fields == nil {
			fields = logfmtFields(e.Subject)
		}
		if fields == nil {
			continue
		}
		m := trace.Message{
			First: e.Number, Last: e.Number, Arrived: trace.None, From: e.Node, Protocol: "log", Request: -1,
			Fields: fields,
		}
		maskMessage(run.Secrets, &m)
		describe(&m)
		all = append(all, m)
	}
	return all
}

// jsonFields returns the members of a line that is a JSON object, in their order.
func jsonFields(line string) (fields []trace.Field) {
	if !strings.HasPrefix(line, "{") || !json.Valid([]byte(line)) {
		return nil
	}
	d := json.NewDecoder(strings.NewReader(line))
	for _, err := d.Token(); err == nil && d.More(); {
		var raw json.RawMessage
		key, _ := d.Token() // the line is valid
		err = d.Decode(&raw)
		f := trace.Field{Name: key.(string), Value: string(raw)}
		_ = json.Unmarshal(raw, &f.Value) // which changes only strings
		fields = append(fields, f)
	}
	return fields
}

var (
	pair = sync.OnceValue(func() *regexp.Regexp {
		return regexp.MustCompile(`^([\pL_][\pL\pN_.-]*)=("(?:[^"\\]|\\.)*"|[^\s"]*)(?: +|$)`)
	})
	// heading matches what the default logger of log/slog writes before the pairs.
	heading = sync.OnceValue(func() *regexp.Regexp {
		return regexp.MustCompile(`^\d{4}/\d\d/\d\d [\d:.]+ (DEBUG|INFO|WARN|ERROR) ([^=]*?)(?: (\S+=.*))?$`)
	})
)

// logfmtFields returns the pairs of a line that has nothing else.
func logfmtFields(line string) (fields []trace.Field) {
	if h := heading().FindStringSubmatch(line); h != nil {
		fields, line = []trace.Field{{Name: "level", Value: h[1]}, {Name: "msg", Value: h[2]}}, h[3]
	}
	for line != "" {
		p := pair().FindStringSubmatch(line)
		if p == nil {
			return nil
		}
		if text, err := strconv.Unquote(p[2]); err == nil && p[2][0] == '"' {
			p[2] = text
		}
		fields, line = append(fields, trace.Field{Name: p[1], Value: p[2]}), line[len(p[0]):]
	}
	if len(fields) < 2 {
		return nil
	}
	return fields
}

// mostText is how many characters the text of a log line has.
const mostText = 200

// describe says what a log line says: its level, its message, and then all but its time and its source.
func describe(m *trace.Message) {
	var level, message string
	var rest []string
	for _, f := range m.Fields {
		switch strings.ToLower(f.Name) {
		case "level", "lvl", "severity":
			level = strings.ToUpper(f.Value)
		case "msg", "message":
			message = f.Value
		case "time", "ts", "timestamp", "caller", "source":
		default:
			if strings.Contains(f.Value, " ") {
				f.Value = `"` + f.Value + `"`
			}
			rest = append(rest, f.Name+"="+f.Value)
		}
	}
	m.Failed = slices.Contains([]string{"ERROR", "FATAL", "PANIC"}, level)
	constant := slices.DeleteFunc(strings.Fields(message), func(w string) bool {
		return strings.ContainsAny(w, "0123456789")
	})
	m.Verb = oneLine("log " + strings.Join(constant, " "))
	m.Text = oneLine(level + " " + message + " " + strings.Join(rest, " "))
}

func oneLine(text string) string {
	r := []rune(strings.Join(strings.Fields(text), " "))
	if len(r) > mostText {
		return string(r[:mostText]) + "…"
	}
	return string(r)
}
