package setup

import (
	"crypto/sha256"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"

	"github.com/spf13/cobra"

	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
	"github.com/terrella-go/terrella/cmd/terrella/internal/self"
	"github.com/terrella-go/terrella/internal/base/cache"
	"github.com/terrella-go/terrella/internal/base/subprocess"
	patched "github.com/terrella-go/terrella/internal/build/toolchain"
)

// mcpPackage is the program that speaks the protocol, so that this one need not. It is in a module
// of its own.
const mcpPackage = self.Module + "/mcp/terrella-mcp"

// MCPCommand returns the verb mcp.
func MCPCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "mcp",
		Short: "Run a Model Context Protocol server for coding agents",
		Long: `Mcp lets a coding agent run your tests, examine their failures and check its fixes. It speaks the
Model Context Protocol over standard input and output, and offers the tools plan, requests, test,
fuzz, explain, events, follow, state, exec, print and verify. See mcp/README.md for how to add it
to a client.

The server is compiled when it first starts, which takes some seconds. It exits when its input ends.`,
		Example: `  terrella mcp
  claude mcp add terrella -- go tool terrella mcp`,
		Args: cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			server, err := buildMCP()
			if err != nil {
				return console.Environment(err)
			}
			command, err := os.Executable()
			if err != nil {
				return console.Environment(err)
			}
			cmd := exec.Command(server, "--command", command)
			cmd.Stdin, cmd.Stdout, cmd.Stderr = os.Stdin, os.Stdout, os.Stderr
			if err := cmd.Run(); err != nil {
				return console.Environment(fmt.Errorf("the server: %w", err))
			}
			return nil
		},
	}
}

// buildMCP builds the server from where this command was built, and returns the program. If nothing
// has changed since the last time, the go command has little to do.
func buildMCP() (string, error) {
	from, err := patched.Find(".")
	if err != nil {
		return "", err
	}
	origin, err := self.Find()
	if err != nil {
		return "", err
	}
	entry, err := cache.Use("mcp", fmt.Sprintf("%x", sha256.Sum256([]byte(origin.Clone+origin.Version)))[:16])
	if err != nil {
		return "", err
	}
	defer cache.Trim()
	bin := entry.Dir
	cmd := exec.Command(filepath.Join(from.Root, "bin", "go"), "install", mcpPackage+"@"+origin.Version)
	if origin.Clone != "" {
		cmd.Args[2], cmd.Dir = "./terrella-mcp", filepath.Join(origin.Clone, "mcp")
	}
	cmd.Env = append(cmd.Environ(), "GOBIN="+bin, "GOFLAGS=", "GOWORK=off", "GOTOOLCHAIN=local", "GOROOT="+from.Root)
	if origin.Clone == "" {
		// If GOPRIVATE is set, go install would stop its search at Terrella's main module in the module cache.
		download := exec.Command(cmd.Path, "mod", "download", self.Module+"/mcp@"+origin.Version)
		download.Dir, download.Env = os.TempDir(), cmd.Env
		_ = download.Run() // go install reports what is wrong
	}
	if _, err := subprocess.Output(cmd); err != nil {
		return "", fmt.Errorf("cannot build the server: %w", err)
	}
	name := "terrella-mcp"
	if runtime.GOOS == "windows" {
		name += ".exe"
	}
	return filepath.Join(bin, name), nil
}
