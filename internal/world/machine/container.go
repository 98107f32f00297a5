package machine

import (
	"fmt"
	"io/fs"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/base/users"
	"github.com/terrella-go/terrella/internal/world/hooks"
)

// A Start is all that a process of a container begins with. It can be stored.
type Start struct {
	Path        string // of the program; without a slash it is looked for on the PATH
	Args, Env   []string
	Dir         string
	Credentials *users.Credentials
	Umask       uint32
	// Main says that it is the container's own process, and no health check or other command beside that.
	Main bool

	// An entry script may have changed the following.
	Limits          [][2]uint64 // the soft and the hard one, by the number of the resource
	Ignored         []int       // signals
	NoNewPrivileges bool
}

// DockerNameServer is the address of the name server in a container. The settings of proxies often name it.
const DockerNameServer = "127.0.0.11"

// installContainer writes the files that Docker gives to a container at each start.
func (m *Machine) installContainer(d *disk.Disk) {
	hosts := slices.Concat([]string{"127.0.0.1\tlocalhost", "::1\tlocalhost ip6-localhost ip6-loopback"}, m.MoreHosts,
		[]string{fmt.Sprintf("%v\t%s", m.Host.Addrs()[0], m.Name)})
	d.MkdirAll("etc", 0o755)
	for _, f := range []struct{ name, text string }{
		{"etc/hostname", m.Name + "\n"},
		{"etc/hosts", strings.Join(hosts, "\n") + "\n"},
		{"etc/resolv.conf", "nameserver " + DockerNameServer + "\noptions ndots:0\n"},
		{".dockerenv", ""},
	} {
		at, _ := hooks.OfDisk(d).Locate(f.name, false, nil)
		if at.Mount { // the user's own
			continue
		}
		if at.Mode&fs.ModeSymlink != 0 {
			d.Remove(f.name)
		}
		disk.WriteFile(d, f.name, []byte(f.text), 0o644)
	}
	m.trust(d)
}
