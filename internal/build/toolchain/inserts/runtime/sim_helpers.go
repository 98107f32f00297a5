//go:build ignore

package runtime

import "internal/stringslite"

// The processes of a world can share the variables of a package: those that the user names, and
// helpers through which a test observes its nodes. The compiler has each use of a variable look at a
// word of its package, so sharing needs no other build.

// Values of simPackage.helper. Keep in sync with the compiler.
const (
	simNoHelper      = iota
	simPartOfProgram // it is named like a helper, but the program imports it, or the tests are about it
	simMaybeHelper   // only tests import it, and its name ends in "test", as both storetest and contest do
	simHelper        // only tests import it, and it is clearly there for them
)

func (p *simPackage) shared() bool { return p.sharing != nil && *p.sharing != 0 }

// name returns the last element of the package's path.
func (p *simPackage) name() string {
	i := len(p.path)
	for i > 0 && p.path[i-1] != '/' {
		i--
	}
	return p.path[i:]
}

func (p *simPackage) importsHelper(other *simPackage) bool {
	return len(p.imports) > 1 && stringslite.Index(p.imports, "\n"+other.path+"\n") >= 0
}

// findHelpers corrects what the compiler has made of each package alone.
func (s *simImagesType) findHelpers() {
	for again := true; again; {
		again = false
		for _, t := range s.tasks {
			p := t.pkg()
			if p.helper < simMaybeHelper {
				continue
			}
			if s.dormant[t] || s.importedByProgram(p) {
				p.helper, again = simPartOfProgram, true
			} else if p.helper == simMaybeHelper && s.hasPackage(stringslite.TrimSuffix(p.name(), "test")) {
				p.helper = simHelper // it is to that package what httptest is to http
			}
		}
	}
}

func (s *simImagesType) importedByProgram(helper *simPackage) bool {
	for _, t := range s.tasks {
		if p := t.pkg(); p.helper < simMaybeHelper && p.importsHelper(helper) {
			return true
		}
	}
	return false
}

func (s *simImagesType) hasPackage(name string) bool {
	for _, t := range s.tasks {
		if t.pkg().name() == name {
			return true
		}
	}
	return false
}

// simShare has the processes of the worlds that follow share the variables of some packages, and of no
// others. Those keep their values from world to world. A root stands for itself and the packages below
// it. A helper takes along the helpers that import it, whose init functions may register something there.
// No world may be running. The result has the packages that can't be shared, since the binary has not
// initialized them.
func simShare(roots, helpers []string) (dormant []string) {
	s := &simImages
	s.findSettings()
	if s.typ == nil || len(roots)+len(helpers) == 0 && s.shared.own == nil {
		return nil
	}
	s.shared.own = nil
	for _, t := range s.tasks {
		if p := t.pkg(); p.sharing != nil {
			*p.sharing = 0
		}
	}
	for _, t := range s.tasks {
		p := t.pkg()
		switch {
		case p.sharing == nil:
		case simNamed(p.path, helpers, false):
			s.share(t)
		case !simNamed(p.path, roots, true) || stringslite.HasSuffix(p.path, "_test"):
		case s.dormant[t]:
			dormant = append(dormant, p.path)
		default:
			s.share(t)
		}
	}
	return dormant
}

// simNamed reports whether a list has a path, or if below is set, one of its parents.
func simNamed(path string, list []string, below bool) bool {
	for _, name := range list {
		if rest, ok := stringslite.CutPrefix(path, name); ok && (rest == "" || below && rest[0] == '/') {
			return true
		}
	}
	return false
}

func (s *simImagesType) share(t *initTask) {
	p := t.pkg()
	if p.shared() {
		return
	}
	*p.sharing = ^uintptr(0)
	if s.shared.own == nil {
		s.shared.own = make([]byte, len(s.parts[0].own))
	}
	for _, v := range t.variables() {
		if v.addr != 0 {
			s.shared.add(v.addr-s.base, v.size())
		}
	}
	for _, other := range s.tasks {
		if o := other.pkg(); o.helper >= simMaybeHelper && o.importsHelper(p) {
			s.share(other)
		}
	}
}

// simFromHelper reports whether a function, such as example.com/testutil.Setup, belongs to a helper.
func simFromHelper(function string) bool {
	path := simPackageOf(function)
	for _, t := range simImages.tasks {
		if p := t.pkg(); p.helper >= simMaybeHelper && p.path == path {
			return true
		}
	}
	return false
}
