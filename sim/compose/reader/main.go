// Reader prints what `docker compose up` would start, as JSON. It runs nothing, and uses no network.
//
//	reader [-profile NAME]... [-env NAME=value]... [-env-file FILE]... [-known IMAGES] [-program DIR]... FILE|DIR [MORE FILES]
//
// The flag -answers takes a list of stack.Answer as JSON, and each -offer takes one stack.Offer.
// With -omissions it also lists what a plan has to ask about.
// With -yaml it only turns the YAML on its standard input into JSON, so that terrella init can read OpenAPI files.
// With -curl it prints the curl commands of the text on its standard input, also for terrella init.
// With -dotenv its arguments are directories, and it prints the variables of the first .env in them as a list.
//
// It is a module of its own, so that its libraries stay out of the go.mod of those who use Terrella.
package main

import (
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/sirupsen/logrus"

	"github.com/terrella-go/terrella/sim/compose/reader/internal/curl"
	"github.com/terrella-go/terrella/sim/compose/reader/internal/stack"
)

const usage = "usage: reader [-profile NAME]... [-env NAME=value]... [-env-file FILE]... [-known IMAGES] " +
	"[-program DIR]... FILE|DIR [MORE FILES]"

// noHome is what "~" stands for in a compose file. No seed may depend on a user's own files.
const noHome = "/nonexistent"

func main() {
	os.Clearenv()
	os.Setenv("HOME", noHome)
	if err := run(os.Args[1:], os.Stdout); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(args []string, out io.Writer) error {
	logrus.SetOutput(io.Discard)
	var o options
	flags := flag.NewFlagSet("reader", flag.ContinueOnError)
	flags.SetOutput(io.Discard)
	onlyYAML, onlyDotenv := flags.Bool("yaml", false, ""), flags.Bool("dotenv", false, "")
	onlyCurl, withOmissions := flags.Bool("curl", false, ""), flags.Bool("omissions", false, "")
	flags.Func("profile", "", func(name string) error {
		o.profiles = append(o.profiles, name)
		return nil
	})
	flags.Func("env-file", "", func(name string) error {
		o.envFiles = append(o.envFiles, name)
		return nil
	})
	flags.Func("known", "", func(names string) error {
		o.known = strings.Fields(names)
		return nil
	})
	flags.Func("program", "", func(dir string) error {
		o.programs = append(o.programs, dir)
		return nil
	})
	flags.Func("answers", "", func(text string) error { return json.Unmarshal([]byte(text), &o.answers) })
	flags.Func("offer", "", func(text string) error {
		o.offers = append(o.offers, stack.Offer{})
		return json.Unmarshal([]byte(text), &o.offers[len(o.offers)-1])
	})
	flags.Func("env", "", func(pair string) error {
		if strings.Index(pair, "=") < 1 {
			return errors.New("it is not NAME=value")
		}
		o.env = append(o.env, pair)
		return nil
	})
	if err := flags.Parse(args); err != nil {
		return fmt.Errorf("%w\n%s", err, usage)
	}
	if *onlyYAML {
		return yamlToJSON(os.Stdin, out)
	}
	if *onlyCurl {
		return printCurl(os.Stdin, out)
	}
	if *onlyDotenv {
		return printDotenv(o.envFiles, flags.Args(), out)
	}
	if o.paths = flags.Args(); len(o.paths) == 0 {
		return errors.New(usage)
	}
	p, err := load(o)
	if err != nil {
		return err
	}
	result := p.stack()
	if *withOmissions {
		result.Omissions = p.allOmissions()
	}
	encoder := json.NewEncoder(out)
	encoder.SetIndent("", "\t")
	encoder.SetEscapeHTML(false)
	return encoder.Encode(result)
}

func printCurl(in io.Reader, out io.Writer) error {
	text, err := io.ReadAll(in)
	if err != nil {
		return err
	}
	commands, err := curl.Find(string(text))
	if err != nil {
		return err
	}
	return json.NewEncoder(out).Encode(commands)
}
