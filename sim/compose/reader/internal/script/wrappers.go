package script

import (
	"cmp"
	"net"
	"net/url"
	"slices"
	"strconv"
	"strings"
)

// wrapper follows the programs that only start another one.
func (sh *shell) wrapper(name string, args []string) (int, bool) {
	var f flags
	rest := args[1:]
	switch name {
	case "tini", "tini-static", "dumb-init", "docker-init", "catatonit", "nohup", "setsid", "busybox", "time":
		_, rest = parse(rest, "p e r rewrite")
	case "gosu", "su-exec", "setuidgid":
		sh.user, rest = first(rest), after(rest, 1)
	case "sudo", "nice", "stdbuf", "chpst", "setpriv":
		_, rest = parse(rest, "u g n")
	case "su", "runuser":
		if f, rest = parseAll(rest, "c s u"); f.get("c") != "" {
			rest = []string{"sh", "-c", f.get("c")}
		} else if f.get("u") == "" {
			return 0, false
		}
	case "timeout":
		_, rest = parse(rest, "s k signal kill-after")
		if rest = after(rest, 1); sh.mode == starting {
			sh.note("the time limit of %s is not kept", brief(args))
		}
	case "env":
		if f, rest = parse(rest, "u C"); f.get("i") != "" {
			clear(sh.vars)
		}
		for _, name := range f["u"] {
			delete(sh.vars, name)
		}
		for ; strings.Contains(first(rest), "="); rest = rest[1:] {
			sh.export(rest[0])
		}
		if sh.dir = sh.abs(f.get("C")); len(rest) == 0 {
			return sh.print(strings.Join(sh.environ(), "\n") + "\n"), true
		}
	default:
		return 0, false
	}
	return sh.spawn(rest), true
}

// waiter follows the well-known programs that wait for a port. A script of such a name that takes other
// arguments is left to be read like any other.
func (sh *shell) waiter(name string, args []string) (int, bool) {
	var targets, rest []string
	switch strings.ReplaceAll(strings.TrimSuffix(name, ".sh"), "_", "-") {
	case "wait-for-it", "wait-for", "waitforit", "wait4x":
		own := args[1:]
		if i := slices.Index(own, "--"); i >= 0 {
			own, rest = own[:i], own[i+1:]
		}
		f, words := parseAll(own, "h p t host port timeout s service")
		if name == "wait4x" {
			words = after(words, 1)
		}
		targets = words
		if f.get("h", "host") != "" {
			targets = append(targets, f.get("h", "host")+":"+f.get("p", "port"))
		}
		if s := f.get("s", "service"); s != "" && probe(s) != nil {
			targets = append(targets, s)
		}
		if len(targets) == 0 {
			return 0, false
		}
	case "dockerize":
		var f flags
		f, rest = parse(args[1:], "wait timeout wait-retry-interval wait-http-header template stdout stderr delims")
		if targets = f["wait"]; f.get("template") != "" {
			return sh.refuse("the templates of dockerize can't be filled in"), true
		}
	case "wait", "docker-compose-wait":
		// The downloaded program ends at once if it has nothing to wait for.
		if n := sh.Files.Get(sh.abs(args[0])); sh.get("WAIT_HOSTS") == "" && (n == nil || !n.Foreign) {
			return 0, false
		}
		targets = strings.Fields(strings.ReplaceAll(sh.get("WAIT_HOSTS"), ",", " "))
		if command := sh.get("WAIT_COMMAND"); command != "" {
			rest = []string{"sh", "-c", command}
		}
	default:
		return 0, false
	}
	if slices.ContainsFunc(targets, func(t string) bool { return probe(t) == nil }) {
		return 0, false
	}
	for _, target := range targets {
		for sh.step(probe(target), nil) != 0 && sh.err == nil && sh.mode == starting {
			// The repetition is what marks the step with Until.
		}
	}
	return sh.spawn(rest), true
}

// probe returns the command that tries the port of "host:port" or of a URL, or nil.
func probe(target string) []string {
	host, port, _ := net.SplitHostPort(target)
	if u, err := url.Parse(target); err == nil && u.Host != "" {
		host, port = u.Hostname(), cmp.Or(u.Port(), map[string]string{"http": "80", "https": "443"}[u.Scheme])
	}
	if _, err := strconv.Atoi(port); err != nil {
		return nil
	}
	return []string{"nc", "-z", cmp.Or(host, "localhost"), port}
}
