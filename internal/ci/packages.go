package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
)

// apt is held while apt-get runs, since a second one would fail.
var apt struct {
	sync.Mutex
	updated bool
}

// aptInstall installs packages of Debian or Ubuntu.
func aptInstall(w io.Writer, packages ...string) error {
	if _, err := exec.LookPath("apt-get"); err != nil {
		return fmt.Errorf("cannot install %v: %w", packages, err)
	}
	apt.Lock()
	defer apt.Unlock()
	if !apt.updated {
		if err := aptGet(w, "update"); err != nil {
			return fmt.Errorf("to install %v: %w", packages, err)
		}
		apt.updated = true
	}
	return aptGet(w, append([]string{"install", "-y", "--no-install-recommends"}, packages...)...)
}

// aptGet runs apt-get as root. Other users go through sudo, which must not ask for a password, because the output of a
// step is held back until the step ends.
func aptGet(w io.Writer, args ...string) error {
	// A machine that has just started may still be installing updates, so apt-get waits for its lock.
	line := []string{"env", "DEBIAN_FRONTEND=noninteractive", "apt-get", "-q", "-o", "DPkg::Lock::Timeout=300"}
	if os.Geteuid() != 0 {
		if exec.Command("sudo", "-n", "true").Run() != nil {
			return errors.New("apt-get needs root, or a sudo that asks for no password; run sudo -v first")
		}
		line = append([]string{"sudo", "-n"}, line...)
	}
	if err := command(w, ".", nil, line[0], append(line[1:], args...)...); err != nil {
		return fmt.Errorf("apt-get %v: %w", args, err)
	}
	return nil
}

// condaInstall installs a package of conda-forge into an environment of its own. It names the directory, because each
// installation of conda has another default, and package installed looks only in some of those.
func condaInstall(w io.Writer, spec string) error {
	name, _, _ := strings.Cut(spec, "=") // a version may follow
	home, err := os.UserHomeDir()
	if err != nil {
		return err
	}
	for _, client := range []string{"micromamba", "mamba", "conda"} {
		if _, err := exec.LookPath(client); err != nil {
			continue
		}
		err := command(w, ".", nil, client, "create", "-y", "-q", "-p", filepath.Join(home, ".conda", "envs", name),
			"--override-channels", "-c", "conda-forge", spec)
		if err != nil {
			return fmt.Errorf("%s create %s: %w", client, name, err)
		}
		return nil
	}
	return fmt.Errorf("to install %s from conda-forge, put micromamba, mamba or conda on the PATH", name)
}
