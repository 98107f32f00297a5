package postgres

// This file gives the server of an image its locales, which decide how text sorts. Few machines have en_US.utf8
// installed, but Debian's PostgreSQL brings the definitions of all locales along. So the node's disk gets compiled ones.
// ICU is only the second choice, because it puts spaces and punctuation elsewhere than the C library does.

import (
	"cmp"
	"debug/elf"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/stack"
	"github.com/terrella-go/terrella/internal/world/machine/provision"
	"github.com/terrella-go/terrella/sim/services/internal/recipe"
)

// imageLocale is the LANG of all images.
const imageLocale = "en_US.utf8"

// compiledLocales is where the C library looks for locales.
const compiledLocales = "/usr/lib/locale/"

// localeDefinitions is where localedef looks for their definitions. Tests change it.
var localeDefinitions = "/usr/share/i18n/locales/"

// locales is what initdb needs in order to use the locales of a service.
type locales struct {
	files  []provision.File
	script string // runs before initdb
}

// categories are the parts of a locale that initdb stores, other than the language of messages.
var categories = []string{"collate", "ctype", "monetary", "numeric", "time"}

// chooseLocales has initdb and the server use the locales that they would use in the image.
func (p *postgres) chooseLocales() {
	all, own := p.takeLocaleFlags()
	wanted := func(category string) string {
		return cmp.Or(own[category], all, p.Getenv("LC_ALL"), p.Getenv("LC_"+strings.ToUpper(category)), p.Getenv("LANG"))
	}
	// These come first, so that the service's other arguments replace them.
	var flags []string
	if !isC(wanted("ctype")) { // for which initdb chooses SQL_ASCII
		flags = append(flags, "--encoding=UTF8")
	}
	for _, category := range categories {
		flags = append(flags, "--lc-"+category+"="+p.nearest(cmp.Or(wanted(category), imageLocale)))
	}
	if messages := own["messages"]; messages != "" && !isPlainLocale(messages) && !strings.HasPrefix(messages, "en_") {
		p.Note("the server's messages are in English, and not in %s", messages)
	}
	order := cmp.Or(wanted("collate"), imageLocale)
	switch {
	case slices.ContainsFunc(p.initdb, func(arg string) bool { return strings.HasPrefix(arg, "--locale-provider") }):
		if all != "" { // it also names the locale of that provider
			flags = append(flags, "--locale="+all)
		}
	case p.musl || isPlainLocale(order): // text sorts by its bytes, here as there
	case !p.provide(order):
		flags = append(flags, p.sortWithout(order)...)
	case wanted("collate") == "":
		p.Note("as in the image, text sorts by the locale %s, and not by its bytes as in Go; "+
			"the variable LC_COLLATE=C changes that", order)
	}
	p.initdb = append(flags, p.initdb...)
	p.replaceLocaleSettings()
}

// takeLocaleFlags removes the arguments of initdb that name locales. It returns the locale for all categories, and
// those for single ones.
func (p *postgres) takeLocaleFlags() (all string, own map[string]string) {
	own = make(map[string]string)
	var rest []string
	for i := 0; i < len(p.initdb); i++ {
		name, value, joined := strings.Cut(p.initdb[i], "=")
		category, isOwn := strings.CutPrefix(name, "--lc-")
		if (isOwn || name == "--locale") && !joined && i+1 < len(p.initdb) {
			i++
			value = p.initdb[i]
		}
		switch {
		case isOwn:
			own[category] = value
		case name == "--locale":
			all = value
		case name == "--no-locale":
			all = "C"
		default:
			rest = append(rest, p.initdb[i])
		}
	}
	p.initdb = rest
	return all, own
}

// sortWithout returns the arguments of initdb that come nearest to the order of a locale that the machine lacks.
func (p *postgres) sortWithout(locale string) []string {
	const sinceICU = 15 // for whole databases
	name, _, _ := strings.Cut(locale, ".")
	remedy := ""
	if !exists(localeDefinitions) {
		remedy = "; install the package locales"
	}
	if !utf8Locale.MatchString(locale) || p.major < sinceICU || !p.hasICU() {
		p.Note("the locale is C, and not %s, so text sorts by its bytes%s", locale, remedy)
		return nil
	}
	p.Note("text sorts by ICU's rules for %s, which treat spaces and punctuation differently from the image%s", name, remedy)
	return []string{"--locale-provider=icu", "--icu-locale=" + strings.ReplaceAll(name, "_", "-")}
}

func (p *postgres) hasICU() bool {
	server, err := elf.Open(filepath.Join(p.bin, "postgres"))
	if err != nil {
		return false
	}
	defer server.Close()
	libraries, _ := server.ImportedLibraries() // a static program has none
	return slices.ContainsFunc(libraries, func(name string) bool { return strings.HasPrefix(name, "libicu") })
}

// nearest returns a locale if the server can have it. Otherwise it returns one that sorts by bytes and, if the
// machine has such a one, knows the case of all letters.
func (p *postgres) nearest(locale string) string {
	switch {
	case isC(locale) || p.provide(locale):
		return locale
	case exists(compiledLocales+"C.utf8") || exists(compiledLocales+"C.UTF-8"):
		return "C.UTF-8"
	}
	return "C"
}

// utf8Locale matches the name of a locale for UTF-8, and picks out its language and country.
var utf8Locale = regexp.MustCompile(`^([a-z]{2,3}_[A-Z]{2})(\.(?i:utf-?8))?$`)

// provide reports whether the server has a locale. It compiles one that the machine has a definition of.
func (p *postgres) provide(locale string) bool {
	m := utf8Locale.FindStringSubmatch(locale)
	if m == nil {
		return false
	}
	definition, dir := m[1], compiledLocales+m[1]
	if m[2] != "" {
		dir += ".utf8" // the C library finds it under each spelling
	}
	if p.musl { // whose locales all behave like C.UTF-8
		definition = "C"
	}
	if p.Has(dir + "/LC_COLLATE") {
		return true
	}
	// A database records the version of the library, and warns each client if that has changed. So the script names the
	// version, which makes it part of the key in the cache.
	version, err := recipe.VersionOf(recipe.Localedef, "--version")
	if err != nil {
		return false
	}
	mention := recipe.Line(":", dir, definition, version)
	if !exists(localeDefinitions + definition) {
		installed := !p.musl && m[2] != "" && exists(dir)
		if installed {
			p.locales.script += mention
		}
		return installed
	}
	files, err := recipe.CompileLocale(definition)
	if err != nil {
		return false
	}
	for _, f := range files {
		f.Name = dir + f.Name
		p.locales.files = append(p.locales.files, f)
		p.Add(stack.File{Path: f.Name, Mode: 0o644, Data: f.Data})
	}
	p.locales.script += mention
	return true
}

func exists(name string) bool {
	_, err := os.Stat(name)
	return err == nil
}

func isC(locale string) bool { return locale == "C" || locale == "POSIX" }

// isPlainLocale reports whether a locale sorts by bytes.
func isPlainLocale(name string) bool {
	return slices.Contains([]string{"c", "posix", "c.utf8", "c.utf-8"}, strings.ToLower(name))
}

// localeSetting matches a parameter that names a locale, in an argument or in a file.
var localeSetting = regexp.MustCompile(`(?m)(^[ \t]*|^--|^-c ?)(lc[_-]\w+[ \t]*=[ \t]*'?)([\w.@-]+)`)

// replaceLocaleSettings replaces the locales in the server's parameters that the machine can't provide. The server
// would not start without them.
func (p *postgres) replaceLocaleSettings() {
	replace := func(text string) string {
		return localeSetting.ReplaceAllStringFunc(text, func(found string) string {
			m := localeSetting.FindStringSubmatch(found)
			if isPlainLocale(m[3]) || p.provide(m[3]) {
				return found
			}
			p.Note("%s is C, and not %s, which this machine lacks", strings.TrimRight(m[2], " \t='"), m[3])
			return m[1] + m[2] + "C"
		})
	}
	for i, arg := range p.args {
		p.args[i] = replace(arg)
	}
	if at := p.setting("config_file"); at == "" {
		return
	} else if text, ok := p.Read(at); ok {
		p.Add(stack.File{Path: at, Mode: 0o644, Data: []byte(replace(text))})
	} else {
		p.Problem("command", "its command names the settings %s, and the service has no such file", at)
	}
}
