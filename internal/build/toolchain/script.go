package toolchain

import (
	"bufio"
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"

	"github.com/terrella-go/terrella/internal/base/cache"
	"github.com/terrella-go/terrella/internal/base/shell"
	"github.com/terrella-go/terrella/internal/build/toolchain/gotest"
)

var scriptSuffix = map[string]string{"windows": ".bat"}[runtime.GOOS]

// script returns the program that the go command finds on the path by the toolchain's name, and
// becomes. Two variables have to go by which that go command says what it is looking for: the new
// one takes itself for an ordinary release. The script finds out, too, whether the installation
// that the toolchain links to has been replaced.
//
// What `go build` and `go install` make may be shipped, so the script leaves them to that installation. It does the
// same for the architectures that the toolchain lacks.
func (t *Toolchain) script() []byte {
	if runtime.GOOS == "windows" {
		return t.batch()
	}
	quote := shell.Quote
	var b bytes.Buffer
	fmt.Fprintf(&b, "#!/bin/sh\n# Starts the go command of Terrella's toolchain; made by `terrella env`.\n")
	if version := firstLine(t.versionFile()); version != "" {
		fmt.Fprintf(&b, `version=
{ read -r version <%s; } 2>/dev/null
if [ "$version" != %s ]; then
	echo %s"${version:-not there}"%s >&2
	exit 1
fi
`, quote(t.versionFile()), quote(version),
			quote("terrella: the toolchain "+t.Name+" was made from "+version+" in "+t.From.Root+", which is now "),
			quote(`: run eval "$(terrella env)" again`))
	}
	fmt.Fprintf(&b, "{ true >%s; } 2>/dev/null\n", quote(filepath.Join(t.Dir, cache.UsedFile)))
	fmt.Fprintf(&b, "unset GOTOOLCHAIN_INTERNAL_SWITCH_VERSION GOTOOLCHAIN_INTERNAL_SWITCH_COUNT\n")
	fmt.Fprintf(&b, `case $1 in -C | --C) subcommand=$3 ;; -C=* | --C=*) subcommand=$2 ;; *) subcommand=$1 ;; esac
case $subcommand:$GOARCH in build:* | install:* | *:%s)
	export GOROOT=%s GOTOOLCHAIN=local
	exec %s "$@"
esac
`, strings.Join(unneededArchitectures(), " | *:"), quote(t.From.Root), quote(t.From.command()))
	fmt.Fprintf(&b, addEngineTag, gotest.EngineTag)
	fmt.Fprintf(&b, "export GOROOT=%s GOTOOLCHAIN=local\nexec %s \"$@\"\n", quote(t.Root), quote(t.Command))
	return b.Bytes()
}

// addEngineTag is gotest.WithEngine for the script. A flag -tags replaces the tags that terrella env has put into
// GOFLAGS, and a test without the engine would build itself again, which no debugger can follow.
const addEngineTag = `previous=
for arg do
	shift
	case $previous:$arg in
	-args:*) ;;
	-tags:*' '* | --tags:*' '* | *:-tags=*' '* | *:--tags=*' '*) arg="$arg %[1]s" ;;
	-tags:* | --tags:* | *:-tags=* | *:--tags=*) arg=$arg,%[1]s ;;
	esac
	case $previous:$arg in -args:* | *:-args | *:--args) previous=-args ;; *:-*) previous=$arg ;; *) previous= ;; esac
	set -- "$@" "$arg"
done
`

func (t *Toolchain) batch() []byte {
	return fmt.Appendf(nil, "@echo off\r\nset GOTOOLCHAIN_INTERNAL_SWITCH_VERSION=\r\n"+
		"set GOTOOLCHAIN_INTERNAL_SWITCH_COUNT=\r\nset GOTOOLCHAIN=local\r\nset GOROOT=%s\r\n"+
		"if \"%%~1\"==\"build\" set GOROOT=%[2]s\r\nif \"%%~1\"==\"install\" set GOROOT=%[2]s\r\n"+
		"\"%%GOROOT%%\\bin\\go.exe\" %%*\r\n", t.Root, t.From.Root)
}

// command returns the installation's own go command.
func (from Installation) command() string { return filepath.Join(from.Root, "bin", "go"+exeSuffix) }

func (t *Toolchain) versionFile() string { return filepath.Join(t.From.Root, "VERSION") }

func firstLine(file string) string {
	f, err := os.Open(file)
	if err != nil {
		return ""
	}
	defer f.Close()
	s := bufio.NewScanner(f)
	s.Scan()
	return s.Text()
}
