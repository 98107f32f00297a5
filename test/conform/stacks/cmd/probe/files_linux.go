package main

// These routes do to files what programs do that share a volume. Each answers "ok", its result, or the error.

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
)

// What the process keeps open, by the names of the files.
var (
	mu      sync.Mutex // is held for each request
	opened  = map[string]*os.File{}
	mapped  = map[string][]byte{}
	watcher int
)

// onFile adds a route whose question is the name of a file, and maybe "=" and a text.
func onFile(route string, f func(name, text string) (string, error)) {
	tell(route, func(question string) any {
		mu.Lock()
		defer mu.Unlock()
		name, text, _ := strings.Cut(question, "=")
		answer, err := f(name, text)
		if errno := syscall.Errno(0); errors.As(err, &errno) {
			return errno
		} else if err != nil {
			return err
		}
		return cmp.Or(answer, "ok")
	})
}

// onOpenFile is onFile for a file that stays open afterwards.
func onOpenFile(route string, f func(file *os.File, text string) (string, error)) {
	onFile(route, func(name, text string) (string, error) {
		if opened[name] == nil {
			file, err := os.OpenFile(name, os.O_RDWR|os.O_CREATE, 0o600)
			if err != nil {
				return "", err
			}
			opened[name] = file
		}
		return f(opened[name], text)
	})
}

func init() {
	onOpenFile("/write", func(f *os.File, text string) (string, error) {
		_, err := f.WriteString(text)
		return "", err
	})
	onOpenFile("/sync", func(f *os.File, _ string) (string, error) { return "", makeDurable(f) })
	onOpenFile("/save", func(f *os.File, text string) (string, error) {
		if _, err := f.WriteAt([]byte(text), 0); err != nil {
			return "", err
		}
		return "", makeDurable(f)
	})
	onOpenFile("/read", func(f *os.File, _ string) (string, error) {
		text, err := io.ReadAll(io.NewSectionReader(f, 0, 100))
		return string(text), err
	})
	onOpenFile("/next", func(f *os.File, _ string) (string, error) {
		b := make([]byte, 100)
		n, err := f.Read(b)
		return string(b[:n]), err
	})
	onOpenFile("/flock", func(f *os.File, how string) (string, error) {
		flags := map[string]int{"": syscall.LOCK_EX | syscall.LOCK_NB, "wait": syscall.LOCK_EX}
		return "", syscall.Flock(int(f.Fd()), flags[how])
	})
	onOpenFile("/fcntl", func(f *os.File, how string) (string, error) {
		commands := map[string]int{"": syscall.F_SETLK, "wait": syscall.F_SETLKW}
		return "", syscall.FcntlFlock(f.Fd(), commands[how], &syscall.Flock_t{Type: syscall.F_WRLCK, Len: 1})
	})
	onOpenFile("/memory", useMemory)
	onFile("/mkfifo", func(name, _ string) (string, error) { return "", syscall.Mkfifo(name, 0o600) })
	onFile("/rename", func(name, to string) (string, error) { return "", os.Rename(name, to) })
	onFile("/link", func(name, to string) (string, error) { return "", os.Link(name, to) })
	onFile("/remove", func(name, _ string) (string, error) { return "", os.Remove(name) })
	onFile("/watch", func(name, _ string) (_ string, err error) {
		if watcher, err = syscall.InotifyInit1(syscall.IN_NONBLOCK); err == nil {
			_, err = syscall.InotifyAddWatch(watcher, name, syscall.IN_CREATE|syscall.IN_MODIFY|syscall.IN_CLOSE_WRITE|
				syscall.IN_MOVED_TO)
		}
		return "", err
	})
	onFile("/events", func(string, string) (string, error) { return readEvents() })
	onFile("/listen", func(name, _ string) (string, error) {
		_, err := net.Listen("unix", name)
		return "", err
	})
	onFile("/connect", func(name, _ string) (string, error) {
		_, err := net.Dial("unix", name)
		return "", err
	})
}

// makeDurable syncs a file and its directory.
func makeDurable(f *os.File) error {
	dir, err := os.Open(filepath.Dir(f.Name()))
	if err != nil {
		return err
	}
	defer dir.Close()
	return cmp.Or(f.Sync(), dir.Sync())
}

// useMemory maps a file, and stores a text at its beginning unless that is empty. It returns what is there.
func useMemory(f *os.File, text string) (_ string, err error) {
	const size, access = 4096, syscall.PROT_READ | syscall.PROT_WRITE
	if mapped[f.Name()] == nil {
		if err = f.Truncate(size); err != nil {
			return "", err
		}
		mapped[f.Name()], err = syscall.Mmap(int(f.Fd()), 0, size, access, syscall.MAP_SHARED)
	}
	copy(mapped[f.Name()], text)
	return string(bytes.TrimRight(mapped[f.Name()], "\x00")), err
}

// readEvents lists those that the watcher has got since it was last asked.
func readEvents() (string, error) {
	kinds := map[uint32]string{
		syscall.IN_CREATE: "created", syscall.IN_MODIFY: "modified", syscall.IN_CLOSE_WRITE: "closed",
		syscall.IN_MOVED_TO: "moved",
	}
	b := make([]byte, 4096)
	n, err := syscall.Read(watcher, b)
	var events []string
	for b = b[:max(n, 0)]; len(b) > 0; {
		end := syscall.SizeofInotifyEvent + binary.NativeEndian.Uint32(b[12:])
		name := bytes.TrimRight(b[syscall.SizeofInotifyEvent:end], "\x00")
		events, b = append(events, fmt.Sprintf("%s %s", kinds[binary.NativeEndian.Uint32(b[4:])], name)), b[end:]
	}
	return strings.Join(events, ", "), err
}
