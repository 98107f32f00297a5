package compose

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/stack"
	"github.com/terrella-go/terrella/internal/stack/image"
	"github.com/terrella-go/terrella/internal/world/control"
)

// toolDir is where a node has what stands in for the tools of its image.
const toolDir = "/usr/local/bin/"

// wrappers has scripts for the tools that change the user, or only start another command. A node has one user, and
// all the packages that it will get.
var wrappers = map[string]string{
	"chown chgrp adduser addgroup useradd groupadd usermod groupmod setcap update-ca-certificates apk apt apt-get": "",

	"gosu su-exec setuidgid": `shift; exec "$@"`,
	"busybox":                `exec "$@"`,
	"tini tini-static docker-init dumb-init catatonit sudo setpriv chpst": `while :; do
	case $1 in --) shift; break ;; -[uperU] | --re[ug]id | --rewrite) shift 2 ;; -*) shift ;; *) break ;; esac
done
exec "$@"`,
	"su runuser": `while [ $# != 0 ]; do
	case $1 in -c | --command) exec sh -c "$2" ;; --) shift; exec "$@" ;; esac
	shift
done
exit 1`,
}

// scriptStep returns the step in which the installed shell runs a script, and the commands of it that nothing can run.
// Files are those of the image, and tag is its tag.
func scriptStep(from *stack.Script, files []stack.File, env []string, tag string) (s control.Step, missing []string) {
	script := &control.Script{Init: from.Init, Group: from.Group, Files: map[string]string{}, Links: map[string]string{}}
	script.Files["/.dockerenv"] = "" // scripts look for it to tell that they are in a container
	s = control.Step{Args: from.Args, Script: script}
	if !slices.ContainsFunc(env, func(v string) bool { return strings.HasPrefix(v, "PATH=") }) {
		s.Env = []string{"PATH=" + from.Path}
	}
	if shell := "/bin/" + from.Shell; find(from.Shell) != "" && isSystemPath(find(from.Shell)) {
		script.Links["/bin/sh"], script.Links["/usr/bin/sh"], script.Links["/bin/ash"] = shell, shell, shell
	}
	own := make(map[string]bool) // the image's commands, which no stand-in may hide
	for _, f := range files {
		if !f.Mode.IsDir() && strings.HasSuffix(path.Dir(f.Path), "bin") {
			own[path.Base(f.Path)] = true
		}
	}
	for _, p := range from.Programs {
		script.Guests = append(script.Guests, control.Step{Program: programOf(p), Executable: p.Args[0]})
	}
	// A script may compute the name of a command, so it gets the small tools whether or not it names them.
	commands := slices.Concat(from.Commands, []string{"curl", "wget", "nc"})
	for _, names := range slices.Sorted(maps.Keys(wrappers)) {
		commands = append(commands, strings.Fields(names)...)
	}
	placed := make(map[string]bool)
	for _, command := range commands {
		at, name := command, commandName(command)
		if !path.IsAbs(at) {
			at = toolDir + command
		}
		if placed[at] || own[command] {
			continue
		}
		placed[at] = true
		guest := control.Step{Executable: at}
		switch text, wraps := wrapperOf(name); {
		case wraps:
			script.Files[at] = "#!/bin/sh\n" + text + "\n"
			continue
		case name == "migrate":
			guest.Program = migrate(tag)
		case builtins[name] != nil && name != "sleep" && name != "true", image.Tools[name] != nil:
			guest.Func = guestTool(name, find(name))
		case find(command) == "" && name != "ash":
			missing = append(missing, command)
			continue
		case name == "ash" || isSystemPath(find(command)) && (!path.IsAbs(command) || isSystemPath(command)):
			continue // the node sees it where it is
		default:
			guest.Func = guestTool("", find(command))
		}
		script.Guests = append(script.Guests, guest)
	}
	return s, missing
}

func wrapperOf(name string) (text string, ok bool) {
	for names, text := range wrappers {
		if slices.Contains(strings.Fields(names), name) {
			return text, true
		}
	}
	return "", false
}

// isSystemPath reports whether a program lies where all systems have theirs.
func isSystemPath(program string) bool {
	return slices.Contains([]string{"/bin", "/sbin", "/usr/bin", "/usr/sbin"}, path.Dir(program))
}

// guestTool returns the main function of a tool that a script starts. It is the stand-in of that name if that knows
// the arguments, and else the installed program.
func guestTool(name, installed string) func(context.Context) error {
	return func(ctx context.Context) error {
		args := os.Args
		switch {
		case image.Tools[name] != nil:
			return image.Tools[name](ctx, args)
		case builtins[name] != nil && builtins[name](args) != nil:
			return builtins[name](args)(ctx)
		case installed == "":
			const format = "its stand-in does not know the arguments %q, and %s is not installed"
			return control.Refusal(fmt.Sprintf(format, args[1:], name))
		}
		cmd := exec.Command(installed, args[1:]...)
		cmd.Stdin, cmd.Stdout, cmd.Stderr = os.NewFile(0, "input"), os.NewFile(1, "output"), os.NewFile(2, "log")
		err := cmd.Run()
		if exit := new(exec.ExitError); errors.As(err, &exit) {
			os.Exit(max(exit.ExitCode(), 1))
		}
		return err
	}
}

// serverCommands start the servers of known images. Such a server is started by its recipe, and not by a script.
var serverCommands = strings.Fields(`docker-entrypoint entrypoint postgres redis-server valkey-server mysqld mariadbd nginx
	minio etcd nats-server redpanda kafka-server-start`)

// prepareScript lets the installed shell run the service's command. It reports false if the command has to be read
// instead, and notes why.
func (s *service) prepareScript(tag string, canRun func() error) bool {
	if s.Script == nil {
		return false
	}
	step, missing := scriptStep(s.Script, s.Script.Files, s.Env, tag)
	_, needed := translate(s.Steps, tag)
	readable, why := s.Unfollowed == "" && needed == nil, canRun()
	switch {
	case why != nil:
		why = errors.New("this system can't run real programs in a world")
	case missing != nil && readable:
		why = fmt.Errorf("it uses %s, which this machine lacks", strings.Join(missing, " and "))
	}
	if why != nil {
		s.Notes = append(s.Notes, fmt.Sprintf("its start script is read and not run, since %v: it changes files only once, "+
			"and passes signals on", why))
		return false
	}
	for _, command := range missing {
		if i := slices.IndexFunc(needed, func(n string) bool { return path.Base(n) == path.Base(command) }); i >= 0 {
			s.lacks(needed[i])
		} else { // the script may never get there, but a shell would also go on without it
			s.problem(toolsKey, "its start script uses %s, which this machine lacks", command)
		}
	}
	if last := len(s.Steps) - 1; last >= 0 {
		step.Script.Leads = s.Steps[last].Program != "" ||
			s.Steps[last].Args[0] != "sleep" && slices.ContainsFunc(s.Steps, func(s stack.Step) bool { return s.Until })
	}
	s.container.Steps, s.Files = []control.Step{step}, s.Script.Files
	s.notePrograms(s.Script, step)
	return true
}

// notePrograms tells the container which of its files a script runs.
func (s *service) notePrograms(from *stack.Script, step control.Step) {
	names := slices.Concat(from.Scripts, slices.Sorted(maps.Keys(step.Script.Files)))
	for _, g := range step.Script.Guests {
		names = append(names, g.Executable)
	}
	s.container.Programs = append(s.container.Programs, names...)
}
