//go:build ignore && unix

package poll

import "syscall"

// simGone reports whether the descriptor was that of a simulated process which has ended. Its
// goroutines were stopped where they stood, and never give back what they held of fd.
//
//go:norace
func (fd *FD) simGone() bool { return fd.pd.sim != nil && fd.pd.sim.Gone() }

// simStandard reports whether fd is the standard input or output of a simulated process. All
// processes share the FDs of os.Stdin and its like, whose lock a killed one would keep.
// It reads fd without that lock, which is safe in a world.
//
//go:norace
func (fd *FD) simStandard() bool { return runtime_simHosted() && uint(fd.Sysfd) <= 2 }

// simClose closes a standard file for one process only: others go on using fd.
func (fd *FD) simClose() error { return simClosed(syscall.Close(fd.Sysfd)) }

// simClosed returns what a closed file fails with.
func simClosed(err error) error {
	if err == syscall.EBADF {
		return ErrFileClosing
	}
	return err
}

func (fd *FD) simWrite(p []byte) (int, error) {
	done := 0
	for {
		n, err := ignoringEINTRIO(syscall.Write, fd.Sysfd, p[done:])
		done += max(n, 0)
		if err != nil || done == len(p) || n == 0 {
			return done, simClosed(err)
		}
	}
}

func (fd *FD) simRead(p []byte) (int, error) {
	n, err := ignoringEINTRIO(syscall.Read, fd.Sysfd, p)
	return max(n, 0), fd.eofError(n, simClosed(err))
}

func (fd *FD) simReadFile(p []byte) (int, error) {
	n, ended, err := fd.pd.file.Read(simLent(p))
	if ended != pollNoError {
		err = convertErr(ended, fd.isFile)
	}
	return n, fd.eofError(n, err)
}

func (fd *FD) simWriteFile(p []byte) (int, error) {
	n, ended, err := fd.pd.file.Write(simLent(p))
	if ended != pollNoError {
		err = convertErr(ended, fd.isFile)
	}
	return n, err
}

func (fd *FD) simReadFileAt(p []byte, off int64) (int, error) {
	n, err := fd.pd.file.ReadAt(simLent(p), off)
	fd.decref()
	return n, fd.eofError(n, err)
}
