//go:build linux

package native

import (
	"io/fs"
	"path"
	"slices"
	"strconv"
	"syscall"

	"github.com/terrella-go/terrella/internal/base/users"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/machine"
	"github.com/terrella-go/terrella/internal/world/machine/hostfs"
	"github.com/terrella-go/terrella/internal/world/machine/memory"
	"github.com/terrella-go/terrella/internal/world/machine/native/image"
	"github.com/terrella-go/terrella/internal/world/machine/native/stub"
	"github.com/terrella-go/terrella/internal/world/machine/process"
	"github.com/terrella-go/terrella/internal/world/machine/vfs"
)

// mostArguments is how many bytes the arguments and the environment may take: a quarter of the usual stack.
const mostArguments = 2 << 20

func execve(t *Thread, a arguments) (uintptr, error) {
	dir := process.AtWorkingDir
	return execveat(t, arguments{uintptr(dir), a[0], a[1], a[2]})
}

func execveat(t *Thread, a arguments) (uintptr, error) {
	name, err := t.memory.Text(memory.Addr{Offset: a[1]})
	if err != nil {
		return 0, err
	}
	if name == "" && a[4]&process.AtEmptyPath != 0 {
		name = "/dev/fd/" + strconv.Itoa(a.int(0))
	}
	var lists [2][]string
	size := 0
	for i := range lists {
		for at := a.word(2 + i); at != 0 && get[uintptr](t, at) != 0; at += 8 {
			text, err := t.memory.Text(memory.Addr{Offset: get[uintptr](t, at)})
			if err != nil {
				return 0, err
			}
			if size += len(text) + 9; size > mostArguments {
				return 0, syscall.E2BIG
			}
			lists[i] = append(lists[i], text)
		}
	}
	if err := t.exec(a.int(0), name, lists[0], lists[1]); err != nil {
		return 0, err
	}
	return 0, errNoResult
}

// An executable is the open file of a program.
type executable struct {
	*vfs.Open
	*image.Image
	name  string // by which it was found
	guest string // that it stands for, if it has no image
}

// exec replaces the program. The process gets a new real one, which is simpler than to empty the old.
func (t *Thread) exec(dir int, name string, given, env []string) error {
	main, args, err := t.findProgram(dir, name, given)
	if err != nil {
		return err
	}
	defer main.Leave()
	if main.Image == nil {
		return t.becomeProxy(main, args, env)
	}
	var linker executable
	if main.Interpreter != "" {
		if linker, _, err = t.findProgram(process.AtWorkingDir, main.Interpreter, nil); err != nil {
			return err
		}
		defer linker.Leave()
		if linker.Image == nil {
			return syscall.ELIBBAD
		}
	}
	if t.ended() { // while the disk was read
		return syscall.EINTR
	}
	t.offerStart(dir, name, given, env)
	fresh, err := t.system.keeper.Spawn()
	if err != nil {
		return err
	}
	t.forgetProgram(fresh)
	t.name, t.path, t.real, t.args, t.env = path.Base(name), "/"+main.Path, "", args, env
	t.SetThreadName(t.Pid, t.name)
	t.oneCPU = main.Go
	if f := main.Installed(); f != nil {
		t.real = f.Real
		t.tellRuns(main.name, f, false)
		t.Machine.Furnish(t.name)
	} else if f := main.Node(); f != nil && t.FS.HasOwners {
		t.takeCredentials(f.Info())
		t.tellRuns(main.name, new(hostfs.File), false)
	}
	if err := t.load(main, linker, name, env); err != nil {
		t.kill(syscall.SIGSEGV, " while it was loaded: "+err.Error()) // as on Linux, there is no way back
	}
	t.Files.CloseAll(true)
	t.releaseParent()
	return nil
}

// takeCredentials gives the process those that it has with the program in a file.
func (t *Thread) takeCredentials(file fs.FileInfo) {
	mode, grant := file.Mode(), users.Grant{}
	for _, a := range hooks.AttributesOf(file) {
		if a.Name == users.FileCapabilities {
			grant, _ = users.ParseGrant(a.Value) // it was checked when it was set
		}
	}
	if on, _ := t.Option(process.NoNewPrivileges); on != 0 {
		mode, grant = mode&fs.ModePerm, users.Grant{}
	}
	owner, _ := hooks.OwnerOf(file)
	t.Credentials = t.Is().AfterExec(mode, owner, grant)
}

// forgetProgram gives up all that belongs to the old program, and goes on in a new real process.
func (t *Thread) forgetProgram(fresh *stub.Thread) {
	t.killThreads()
	for _, other := range t.threads {
		other.gone = other != t
	}
	t.threads, t.thread, t.id, t.space = []*Thread{t}, fresh, t.Pid, newSpace()
	t.altStack, t.clearID, t.robustList, t.trapping = stub.Stack{}, 0, 0, 0
	for i, a := range t.actions {
		if t.actions[i] = (action{}); a.handler == _SIG_IGN {
			t.actions[i].handler = _SIG_IGN
		}
	}
	t.deleteTimers(false)
	t.Mappings.Clear()
}

// findProgram opens the program that a file stands for, and returns its arguments. A script stands for
// its interpreter.
func (t *Thread) findProgram(dir int, name string, args []string) (executable, []string, error) {
	const mostScripts = 5
	for range mostScripts {
		o, err := t.openProgram(dir, name)
		if err != nil {
			return executable{}, nil, err
		}
		head := make([]byte, _BINPRM_BUF_SIZE)
		n, err := o.File.(vfs.Positioned).Pread(head, 0)
		if guest := machine.GuestIn(head[:n]); guest != "" && t.system.Host != nil {
			return executable{Open: o, name: name, guest: guest}, args, nil
		} else if guest != "" {
			o.Leave()
			return executable{}, nil, t.Machine.Refuse("starting a node's own Go program again")
		}
		interpreter := image.Script(head[:n])
		if interpreter == nil || err != nil {
			e := executable{Open: o, name: name}
			if e.Image, err = t.programIn(o); err != nil {
				o.Leave()
			}
			return e, args, err
		}
		if f := o.Installed(); f != nil {
			if t.tellRuns(name, f, false); name == f.Real {
				name = "/" + f.Name // the interpreter has to find it
			}
		}
		o.Leave()
		args = slices.Concat(interpreter, []string{name}, args[min(len(args), 1):])
		dir, name = process.AtWorkingDir, interpreter[0]
	}
	return executable{}, nil, syscall.ELOOP
}

// openProgram opens a file that may be executed. A program of the real machine is found by its absolute
// path, wherever it is installed.
func (t *Thread) openProgram(dir int, name string) (*vfs.Open, error) {
	const flags = syscall.O_RDONLY | syscall.O_NONBLOCK
	o, err := t.Open(dir, name, flags, 0)
	if err != nil && vfs.Errno(err) == syscall.ENOENT && path.IsAbs(name) && t.FS.Host != nil {
		if shown := t.FS.Host.Show(name); shown != "" {
			o, err = t.Open(dir, shown, flags, 0)
		}
	}
	if err != nil {
		return nil, vfs.Errno(err)
	}
	var s syscall.Stat_t
	_, readable := o.File.(vfs.Positioned)
	if o.Fstat(&s) != nil || !readable || s.Mode&syscall.S_IFMT != syscall.S_IFREG || s.Mode&0o111 == 0 ||
		t.FS.HasOwners && !t.FS.Permits(users.Execute, &s) {
		o.Leave()
		return nil, syscall.EACCES
	}
	return o, nil
}

// programIn is imageOf with the errors of exec.
func (t *Thread) programIn(o *vfs.Open) (*image.Image, error) {
	m, err := imageOf(o)
	switch {
	case err == image.ErrFormat && o.Path == t.FS.Placeholder:
		return nil, t.Machine.Refuse("starting a node's own Go program again")
	case err == image.ErrMachine:
		t.Machine.Refuse("starting /" + o.Path + ", a program for another processor,")
		return nil, syscall.ENOEXEC
	case err == image.ErrFormat:
		return nil, syscall.ENOEXEC
	}
	return m, err
}

// tellRuns tells the world of an installed file that runs under a name.
func (p *program) tellRuns(name string, f *hostfs.File, library bool) {
	if runs := p.Machine.Supervisor.Runs; runs != nil {
		runs(machine.InstalledFile{
			Name: path.Base(name), Path: f.Real, Size: f.Size, Changed: f.ModTime.UnixNano(), Library: library,
		})
	}
}
