package clitest

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// planted begins each secret of testdata/leaky.
const planted = "Zq7Plant3dXv"

var (
	plantedSecret = regexp.MustCompile(`(?s).{0,60}(?:` + planted[:8] + `|` + hex.EncodeToString([]byte(planted)) + `)\w*`)
	inBase64      = regexp.MustCompile(`[A-Za-z0-9+/]{16,}`)
)

// leaksIn returns the planted secrets in some data, with what precedes them. It also looks into Base64 and gzip,
// however they are nested.
func leaksIn(data []byte, depth int) (leaks []string) {
	if bytes.Contains(data, []byte(planted[:8])) || bytes.Contains(data, []byte(hex.EncodeToString([]byte(planted)))) {
		leaks = plantedSecret.FindAllString(string(data), -1)
	}
	if depth == 0 {
		return leaks
	}
	const gzipMagic = "\x1f\x8b\x08"
	for _, rest := range bytes.Split(data, []byte(gzipMagic))[1:] {
		at := bytes.Index(data, append([]byte(gzipMagic), rest...))
		if z, err := gzip.NewReader(bytes.NewReader(data[at:])); err == nil {
			plain, _ := io.ReadAll(z) // other data may follow
			leaks = append(leaks, leaksIn(plain, depth-1)...)
		}
	}
	for _, letters := range inBase64.FindAll(data, -1) {
		for skipped := range 4 {
			plain, _ := base64.RawStdEncoding.AppendDecode(nil, letters[skipped:]) // the end may be no whole group
			leaks = append(leaks, leaksIn(plain, depth-1)...)
		}
	}
	return leaks
}

func TestSearchForLeaksLooksIntoEncodedData(t *testing.T) {
	var packed bytes.Buffer
	z := gzip.NewWriter(&packed)
	fmt.Fprint(z, `{"data":"`, base64.StdEncoding.EncodeToString([]byte("ann:"+planted+"A")), `"}`)
	z.Close()
	page := "<script>x" + base64.StdEncoding.EncodeToString(packed.Bytes())
	if leaks := leaksIn([]byte(page), 4); len(leaks) == 0 {
		t.Error("the secret was not found")
	}
}

// withoutDecoder returns the variables of a user for whom the decoder of traffic can't be built, since a file stands
// where the cache would keep it. That user has our toolchain and our compiled packages.
func withoutDecoder(t *testing.T) []string {
	t.Helper()
	compiled, err := exec.Command("go", "env", "GOCACHE").Output()
	if err != nil {
		t.Fatal(err)
	}
	ours, err := os.UserCacheDir()
	if err != nil {
		t.Fatal(err)
	}
	theirs := t.TempDir()
	const toolchains = "terrella/toolchains"
	err = errors.Join(os.Mkdir(filepath.Join(theirs, "terrella"), 0o700),
		os.WriteFile(filepath.Join(theirs, "terrella/sources"), nil, 0o600),
		os.Symlink(filepath.Join(ours, toolchains), filepath.Join(theirs, toolchains)))
	if err != nil {
		t.Fatal(err)
	}
	return []string{"XDG_CACHE_HOME=" + theirs, "GOCACHE=" + strings.TrimSpace(string(compiled))}
}

func TestCampaignLeavesNoSecret(t *testing.T) {
	if testing.Short() {
		t.Skip("long: runs two campaigns, and explains their failures")
	}
	for _, hasDecoder := range []bool{true, false} {
		t.Run(fmt.Sprint("decoder=", hasDecoder), func(t *testing.T) {
			var env []string
			if !hasDecoder {
				env = withoutDecoder(t)
			}
			dir := t.TempDir()
			in := func(name string) string { return filepath.Join(dir, name) }
			run := func(args ...string) answer {
				t.Helper()
				a := call{env: append(env, withoutCI...), args: args}.run(t)
				a.want(t, 1)
				for _, leak := range leaksIn([]byte(a.stdout+a.stderr), 4) {
					t.Errorf("terrella %s prints %q", args[0], leak)
				}
				return a
			}
			run("fuzz", "./testdata/leaky", "--runs=2", "--workers=1", "--out", in("out"), "--cover", in("cover.html"))
			run("triage", in("out"), "--junit", in("junit.xml"), "--summary", in("summary.md"), "--json",
				"--findings", in("findings.json"), "--artifacts", in("artifacts"))
			tested := run("test", "./testdata/leaky", "-count=1", "-v", "-sim.dir="+in("saved"))
			tested.want(t, 1, "TOKEN_LIFETIME=12h30m")
			run("test", "./testdata/leaky", "-count=1", "-run=TestLogins", "-sim.dir=none", "-sim.trace="+in("run.jsonl"))

			counts := make(map[string]int)
			err := filepath.WalkDir(dir, func(name string, d fs.DirEntry, err error) error {
				if err != nil || d.IsDir() {
					return err
				}
				data, err := os.ReadFile(name)
				for _, leak := range leaksIn(data, 4) {
					t.Errorf("%s has %q", strings.TrimPrefix(name, dir), leak)
				}
				if strings.HasPrefix(name, in("out")) {
					counts[filepath.Ext(name)]++
				}
				return err
			})
			const tests = 6
			if err != nil || counts[".trace"] < tests || counts[".html"] < tests {
				t.Errorf("the campaign has left these files: %v, %v", counts, err)
			}
			trace, _ := os.ReadFile(in("run.jsonl"))
			if isDecoded := bytes.Contains(trace, []byte(`"protocol":"postgres"`)); isDecoded != hasDecoder {
				t.Errorf("the trace has decoded messages: %t", isDecoded)
			}
		})
	}
}
