package recording

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/serial/requests"
)

// A Command is a call of curl, as the program sim/compose/reader prints it.
type Command struct {
	Line    int
	Args    []string
	Input   *string
	Problem string
}

var (
	// longNames are those of the options of one letter that matter.
	longNames = map[string]string{
		"-X": "--request", "-H": "--header", "-u": "--user", "-b": "--cookie", "-d": "--data", "-F": "--form",
		"-T": "--upload-file", "-G": "--get", "-I": "--head", "-A": "--user-agent", "-e": "--referer",
	}
	// shaping are the options that take a part of the request.
	shaping = strings.Fields(`--request --header --user --cookie --oauth2-bearer --url --url-query --json --data
		--data-ascii --data-binary --data-raw --data-urlencode --form --form-string --upload-file
		--user-agent --referer`)
	// These change nothing that a handler depends on. Any other option might, so its request is left out.
	harmlessFlags = strings.Fields(`-s --silent -S --show-error -v --verbose -i --include --show-headers -L --location
		-k --insecure -f --fail --fail-with-body -g --globoff -N --no-buffer -O --remote-name -J -q -4 -6 -# --basic
		--compressed --no-progress-meter --progress-bar --http1.1 --http2 --path-as-is --retry-connrefused
		--retry-all-errors`)
	harmlessWithValue = strings.Fields(`-o --output -w --write-out -c --cookie-jar
		-m --max-time --connect-timeout --retry --retry-delay --retry-max-time --max-redirs -x --proxy --noproxy
		--resolve --cacert --cert --key -D --dump-header`)

	errNoURL = errors.New("it has no URL")
)

func (f File) readCurl(text string) (all []Request, _ error) {
	if !strings.Contains(text, "curl") {
		return nil, nil
	}
	commands, err := f.FindCurl(text)
	for _, command := range commands {
		c := curl{Request: Request{Line: command.Line}, file: f, input: command.Input}
		if command.Problem != "" {
			c.refuse(errors.New(command.Problem))
		}
		c.parse(command.Args)
		all = append(all, c.request())
	}
	return all, err
}

// A curl has what the arguments of one command have said so far.
type curl struct {
	Request
	file        File
	input       *string
	data, query []string
	form        []field
	isJSON, get bool
}

func (c *curl) parse(args []string) {
	set := func(option, attached string) (tookValue bool) {
		option = cmp.Or(longNames[option], option)
		tookValue = slices.Contains(shaping, option) || slices.Contains(harmlessWithValue, option)
		switch {
		case !tookValue || attached != "":
			c.set(option, attached)
		case len(args) == 0:
			c.refuse(fmt.Errorf("its option %s has no value", option))
		default:
			c.set(option, args[0])
			args = args[1:]
		}
		return tookValue
	}
	for len(args) > 0 && c.Problem == nil {
		arg := args[0]
		args = args[1:]
		switch {
		case strings.HasPrefix(arg, "--"):
			option, attached, _ := strings.Cut(arg, "=")
			set(option, attached)
		case strings.HasPrefix(arg, "-"): // several letters, of which one may take the rest
			for i := 1; i < len(arg); i++ {
				if set("-"+arg[i:i+1], arg[i+1:]) {
					break
				}
			}
		default:
			c.set("--url", arg)
		}
	}
}

func (c *curl) set(option, value string) {
	switch option {
	case "--url":
		if c.Target != "" {
			c.refuse(errors.New("it has more than one argument that is no option"))
		}
		c.Target = cmp.Or(c.Target, value)
	case "--request":
		c.Method = strings.ToUpper(value)
	case "--head":
		c.Method = http.MethodHead
	case "--get":
		c.get = true
	case "--header":
		if !strings.HasSuffix(strings.TrimSpace(value), ":") { // that removes one
			c.Header = append(c.Header, value)
		}
	case "--user-agent":
		c.setUnlessEmpty("User-Agent", value)
	case "--referer":
		c.setUnlessEmpty("Referer", strings.TrimSuffix(value, ";auto"))
	case "--user":
		c.setDefault("Authorization", basic(value))
	case "--oauth2-bearer":
		c.setDefault("Authorization", "Bearer "+value)
	case "--cookie":
		if strings.Contains(value, "=") { // otherwise it names a jar, and each client of a test has its own
			c.Header = append(c.Header, "Cookie: "+value)
		}
	case "--url-query":
		c.query = append(c.query, c.encoded(value))
	case "--data-urlencode":
		c.data = append(c.data, c.encoded(value))
	case "--data", "--data-ascii", "--data-binary", "--data-raw", "--json":
		c.addData(option, value)
	case "--form", "--form-string":
		c.addField(option, value)
	case "--upload-file":
		c.refuse(errUpload)
	default:
		if !slices.Contains(harmlessFlags, option) && !slices.Contains(harmlessWithValue, option) {
			c.refuse(fmt.Errorf("init does not know its option %s", option))
		}
	}
}

func (c *curl) setUnlessEmpty(header, value string) {
	if value != "" {
		c.setDefault(header, value)
	}
}

func (c *curl) addData(option, value string) {
	if name, isFile := strings.CutPrefix(value, "@"); isFile && option != "--data-raw" {
		value = c.read(name)
		if option == "--data" || option == "--data-ascii" {
			value = strings.NewReplacer("\r", "", "\n", "").Replace(value)
		}
	}
	c.data = append(c.data, value)
	c.isJSON = c.isJSON || option == "--json"
}

func (c *curl) addField(option, text string) {
	name, value, _ := strings.Cut(text, "=")
	switch {
	case option == "--form-string":
	case strings.HasPrefix(value, "@") || strings.HasPrefix(value, "<"):
		c.refuse(errUpload)
	case len(value) > 1 && value[0] == '"' && strings.HasSuffix(value, `"`):
		value = strings.NewReplacer(`\"`, `"`, `\\`, `\`).Replace(value[1 : len(value)-1])
	case strings.Contains(value, ";"):
		c.refuse(fmt.Errorf("its field %s has options after a semicolon", name))
	}
	c.form = append(c.form, field{name, value})
}

// encoded returns what --data-urlencode makes of its value.
func (c *curl) encoded(value string) string {
	if name, text, ok := strings.Cut(value, "="); ok {
		return strings.TrimPrefix(name+"="+escape(text), "=")
	}
	if name, file, ok := strings.Cut(value, "@"); ok {
		return strings.TrimPrefix(name+"="+escape(c.read(file)), "=")
	}
	return escape(value)
}

// read returns the text of a file, or for "-" the command's input.
func (c *curl) read(name string) string {
	if name != "-" {
		text, err := c.file.beside(name)
		c.refuse(err)
		return text
	}
	if c.input == nil {
		c.refuse(errors.New("its body comes from another command"))
		return ""
	}
	return *c.input
}

// request returns the one that curl would send.
func (c *curl) request() Request {
	if c.Target == "" {
		c.refuse(errNoURL)
	}
	method := http.MethodPost
	switch {
	case c.form != nil:
		c.setMultipart(c.form)
	case c.get || c.data == nil:
		method, c.query = http.MethodGet, append(c.data, c.query...)
	case c.isJSON:
		c.Body = strings.Join(c.data, "")
		c.setDefault("Content-Type", "application/json")
		c.setDefault("Accept", "application/json")
	default:
		c.Body = strings.Join(c.data, "&")
		c.setDefault("Content-Type", requests.FormType)
	}
	if c.query != nil {
		c.addQuery(strings.Join(c.query, "&"))
	}
	c.Method = cmp.Or(c.Method, method)
	return c.Request
}
