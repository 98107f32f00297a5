package toolchain

import (
	"fmt"
	"strings"
)

// systemEdits have a simulated machine answer what the goroutines of its processes ask the operating
// system. Nearly all goes through three functions of package syscall. The others here pass them by,
// or keep what they have learned of one machine for the whole test binary.
func systemEdits() []edit {
	const linux = "syscall/syscall_linux.go"
	edits := []edit{
		{file: linux, decl: "Syscall", op: atEntry, text: "if simAnswers(trap, a1) { r, s, e := runtime_simSystemCall(trap, a1, a2, a3, 0, 0, 0); return r, s, Errno(e) }; " +
			"if simSeen(trap, a1) { a := [6]uintptr{a1, a2, a3}; runtime_simRealCall(&a); a1, a2, a3 = a[0], a[1], a[2] }"},
		{file: linux, decl: "Syscall6", op: atEntry, text: "if simAnswers(trap, a1) { r, s, e := runtime_simSystemCall(trap, a1, a2, a3, a4, a5, a6); return r, s, Errno(e) }; " +
			"if simSeen(trap, a1) { a := [6]uintptr{a1, a2, a3, a4, a5, a6}; runtime_simRealCall(&a); a1, a2, a3, a4, a5, a6 = a[0], a[1], a[2], a[3], a[4], a[5] }"},
		{file: linux, decl: "RawSyscall6", op: atEntry, text: "if simAnswers(trap, a1) { r, s, e := runtime_simSystemCall(trap, a1, a2, a3, a4, a5, a6); return r, s, Errno(e) }; " +
			"if id := simTestID(trap); id != 0 && runtime_simOfTest() { return id, 0, 0 }; if simTakesID(trap, a1) { a1 = simRealID(a1) }; " +
			"if simVaries(trap) { runtime_simAsksOfProcess() }; runtime_simAsks()"},
		{file: linux, decl: "AllThreadsSyscall", op: atEntry, text: "if runtime_simHosted() { return RawSyscall(trap, a1, a2, a3) }"},
		{file: linux, decl: "AllThreadsSyscall6", op: atEntry, text: "if runtime_simHosted() { return RawSyscall6(trap, a1, a2, a3, a4, a5, a6) }"},
		{file: linux, decl: "Setgroups", op: atEntry, text: "if runtime_simHosted() { return simSetgroups(gids) }"},
		{file: "runtime/runtime.go", decl: "os_runtime_args", op: atEntry, text: "if args := simArgs(); args != nil { return args }"},
		{file: "runtime/runtime.go", decl: "syscall_Exit", op: atEntry, text: "if getg().sim.hosted { simEndProcess(code) }"},
		{file: "os/proc.go", decl: "Exit", op: atEntry, text: `if runtime_simHosted() { syscall.Exit(code) }; if runtime_simInWorld() { panic("unexpected call to os.Exit in a world, outside of its nodes") }`},

		{file: "syscall/syscall_linux_amd64.go", decl: "Gettimeofday", op: atEntry, text: "if runtime_simHosted() { return simGettimeofday(tv) }; runtime_simAsksOfProcess(); runtime_simAsks()"},
		{file: "syscall/syscall_linux_amd64.go", decl: "Time", op: atEntry, text: "if runtime_simHosted() { return simTime(t) }; runtime_simAsksOfProcess(); runtime_simAsks()"},
		{file: "internal/testlog/log.go", decl: "Logger", op: atEntry, text: "if runtime_simHosted() { return nil }; return simLogger{}"},
		{file: "os/env.go", decl: "Environ", op: atEntry, text: "testlog.SimEnviron()"},

		{file: "syscall/env_unix.go", decl: "Getenv", op: atEntry, text: "if runtime_simHosted() { return simGetenv(key) }"},
		{file: "syscall/env_unix.go", decl: "Setenv", op: atEntry, text: "if runtime_simHosted() { return simSetenvOf(key, value) }"},
		{file: "syscall/env_unix.go", decl: "Unsetenv", op: atEntry, text: "if runtime_simHosted() { simUnsetenv(key); return nil }"},
		{file: "syscall/env_unix.go", decl: "Clearenv", op: atEntry, text: "if runtime_simHosted() { simClearenv(); return }"},
		{file: "syscall/env_unix.go", decl: "Environ", op: atEntry, text: "if runtime_simHosted() { return simEnviron() }"},
		{file: "syscall/exec_unix.go", decl: "forkExec", op: atEntry, text: `if runtime_simHosted() { return simStart(argv0, argv, attr) }; if simPiped(attr) { return 0, simRefuse(argv0 + " inside of a world and reading its output") }; runtime_simWritesReal()`},
		// The first of several forks locks ForkLock and the last unlocks it, in whichever world each may be.
		{file: "syscall/forkpipe2.go", decl: "acquireForkLock", op: atEntry, text: "defer runtime_simReturn(runtime_simLeaveWorld())"},
		{file: "syscall/forkpipe2.go", decl: "releaseForkLock", op: atEntry, text: "defer runtime_simReturn(runtime_simLeaveWorld())"},
		{file: "os/sys_linux.go", decl: "hostname", op: atEntry, text: `if runtime_simHidesProcess() { return "test", nil }`},
		{file: "os/executable_procfs.go", decl: "executable", op: atEntry, text: `if runtime_simHidesProcess() { return "/proc/self/exe", nil }`},
		{file: "os/pipe2_unix.go", decl: "Pipe", op: replace, anchor: "syscall.Pipe2", text: "syscall_simPipe2"},
		{file: "syscall/exec_unix.go", decl: "Exec", op: atEntry, text: "if runtime_simHosted() { return simRefuse(argv0) }"},
		{file: "os/exec/exec.go", decl: "(*Cmd).Start", op: atEntry, text: "if runtime_simHosted() { c.simRefused() }"},
		{file: "runtime/cgocall.go", decl: "cgocall", op: atEntry,
			text: "if getg().sim.hosted || getg().bubble != nil { simBeforeC() }"},
		{file: "os/file_unix.go", decl: "epipecheck", op: before, anchor: "sigpipe()", text: "if runtime_simHosted() { runtime_simBrokenPipe(); return }; "},
		{file: "os/exec/lp_unix.go", decl: "findExecutable", op: atEntry, text: "if runtime_simHosted() { syscall_simLookForProgram(file) }"},
		{file: "os/user/lookup.go", decl: "Current", op: atEntry, text: "if runtime_simHosted() { return current() }"},
		{file: "os/user/cgo_lookup_unix.go", decl: "current", op: atEntry, text: "if runtime_simHosted() { return simUserID(strconv.Itoa(syscall.Getuid())) }"},
		{file: "os/user/cgo_lookup_unix.go", decl: "lookupUser", op: atEntry, text: "if runtime_simHosted() { return simUser(0, username, UnknownUserError(username)) }"},
		{file: "os/user/cgo_lookup_unix.go", decl: "lookupUserId", op: atEntry, text: "if runtime_simHosted() { return simUserID(uid) }"},
		{file: "os/user/cgo_lookup_unix.go", decl: "lookupGroup", op: atEntry, text: "if runtime_simHosted() { return simGroup(0, groupname, UnknownGroupError(groupname)) }"},
		{file: "os/user/cgo_lookup_unix.go", decl: "lookupGroupId", op: atEntry, text: "if runtime_simHosted() { return simGroup(2, gid, UnknownGroupIdError(gid)) }"},
		{file: "os/user/cgo_listgroups_unix.go", decl: "listGroups", op: atEntry, text: "if runtime_simHosted() { return []string{u.Gid}, nil }"},
		{file: "os/pidfd_linux.go", decl: "pidfdWorks", op: atEntry, text: "if runtime_simHosted() { return false }"},
		{file: "internal/syscall/unix/fcntl_unix.go", decl: "Fcntl", op: atEntry, text: "if simHas(uintptr(fd)) { return simFcntl(fd, cmd, arg) }"},
		{file: "runtime/sema.go", decl: "sync_runtime_Semacquire", op: replace, anchor: "waitReasonSemacquire", text: "simSemaReason()"},
		{file: "runtime/sema.go", decl: "poll_runtime_Semacquire", op: replace, anchor: "waitReasonSemacquire", text: "simSemaReason()"},

		{file: "internal/poll/fd_poll_runtime.go", decl: "pollDesc", op: addField, text: "sim simPoller; file simFile"},
		{file: "internal/poll/fd_poll_runtime.go", decl: "(*pollDesc).init", op: atEntry, text: "if runtime_simHas(uintptr(fd.Sysfd)) { return pd.simInit(fd) }"},
		{file: "internal/poll/fd_poll_runtime.go", decl: "(*pollDesc).evict", op: atEntry, text: "if pd.sim != nil { pd.sim.Evict(); return }"},
		{file: "internal/poll/fd_poll_runtime.go", decl: "(*pollDesc).prepare", op: atEntry, text: "if pd.sim != nil { return convertErr(pd.sim.Prepare(mode), isFile) }"},
		{file: "internal/poll/fd_poll_runtime.go", decl: "(*pollDesc).wait", op: atEntry, text: "if pd.sim != nil { return convertErr(pd.sim.Wait(mode), isFile) }"},
		{file: "internal/poll/fd_poll_runtime.go", decl: "(*pollDesc).waitWriteTimeout", from: 28, op: atEntry,
			text: "if pd.sim != nil { return pd.waitWrite(isFile) }"},
		{file: "internal/poll/fd_poll_runtime.go", decl: "(*pollDesc).waitCanceled", op: atEntry, text: "if pd.sim != nil { pd.sim.WaitCanceled(mode); return }"},
		{file: "internal/poll/fd_poll_runtime.go", decl: "(*pollDesc).pollable", op: atEntry, text: "if pd.sim != nil { return true }"},
		{file: "internal/poll/fd_poll_runtime.go", decl: "setDeadlineImpl", op: atEntry, text: "if fd.pd.sim != nil { return fd.simSetDeadline(t, mode) }"},
		{file: "internal/poll/fd_unix.go", decl: "(*FD).Close", op: atEntry, text: "if fd.simStandard() { return fd.simClose() }; if fd.simGone() { return nil }; fd.simEnter(true); defer simLeave()"},
		{file: "internal/poll/fd_unix.go", decl: "(*FD).Write", op: atEntry, text: "if fd.simStandard() { return fd.simWrite(p) }"},
		{file: "internal/poll/fd_unix.go", decl: "(*FD).Read", op: atEntry, text: "if fd.simStandard() { return fd.simRead(p) }"},

		{file: "internal/poll/fd_unix.go", decl: "(*FD).Read", op: before, anchor: "if err := fd.pd.prepareRead(fd.isFile); err != nil {", text: "if fd.pd.file != nil { return fd.simReadFile(p) }; "},
		{file: "internal/poll/fd_unix.go", decl: "(*FD).Write", op: before, anchor: "if err := fd.pd.prepareWrite(fd.isFile); err != nil {", text: "if fd.pd.file != nil { return fd.simWriteFile(p) }; "},
		{file: "internal/poll/fd_unix.go", decl: "(*FD).Pread", op: before, anchor: "if fd.IsStream && len(p) > maxRW {", text: "if fd.pd.file != nil { return fd.simReadFileAt(p, off) }; "},
		{file: "internal/poll/fd_unix.go", decl: "(*FD).Pwrite", op: before, anchor: "var nn int", text: "if fd.pd.file != nil { return fd.pd.file.WriteAt(simLent(p), off) }; "},
		{file: "internal/poll/fd_fsync_posix.go", decl: "(*FD).Fsync", op: before, anchor: "return ignoringEINTR(", text: "if fd.pd.file != nil { return fd.pd.file.Sync() }; "},

		// The real collector closes only real descriptors, and waits for no goroutine of an ended world.
		{file: "net/fd_posix.go", decl: "(*netFD).setAddr", op: replace, anchor: "(*netFD).Close)",
			text: "fd.pfd.SimFinalizer((*netFD).Close, func(fd *netFD) { fd.pfd.SimAbandon(); fd.Close() }))"},
		{file: "os/file_unix.go", decl: "newFile", op: replace, anchor: "(*file).close)",
			text: "f.pfd.SimFinalizer((*file).close, func(f *file) { f.pfd.SimAbandon(); f.close() }))"},
		{file: "os/root_unix.go", decl: "newRoot", op: before, anchor: "runtime.SetFinalizer(",
			text: "if runtime_simInWorld() && !runtime_simHosted() { " +
				"runtime.SetFinalizer(r.root, simCloseRoot); return r, nil }; "},

		{file: "net/ipsock.go", decl: "supportsIPv4", op: atEntry, text: "if runtime_simHosted() { return true }"},
		{file: "net/ipsock.go", decl: "supportsIPv6", op: atEntry, text: "if runtime_simHosted() { return true }"},
		{file: "net/ipsock.go", decl: "supportsIPv4map", op: atEntry, text: "if runtime_simHosted() { return true }"},
		{file: "net/mptcpsock_linux.go", decl: "supportsMultipathTCP", op: atEntry, text: "if runtime_simHosted() { return false }"},
		{file: "net/net.go", decl: "listenerBacklog", op: atEntry, text: "if runtime_simHosted() { return 4096 }"}, // a node's net.core.somaxconn
		{file: "net/lookup.go", decl: "(*Resolver).lookupIPAddr", op: atEntry, text: "if r.simResolves() { return simLookupIPAddr(ctx, network, host) }"},
		{file: "net/lookup_unix.go", decl: "(*Resolver).lookupHost", op: atEntry, text: "if r.simResolves() { return simLookupHost(ctx, host) }"},
		{file: "net/lookup_unix.go", decl: "(*Resolver).lookupPort", op: atEntry, text: "if runtime_simHosted() { return simLookupPort(network, service) }"},
		{file: "net/lookup_unix.go", decl: "(*Resolver).lookupCNAME", op: atEntry, text: "if r.simResolves() { return simLookupCNAME(ctx, name) }"},
		{file: "net/lookup_unix.go", decl: "(*Resolver).lookupAddr", op: atEntry, text: "if r.simResolves() { return simLookupAddr(ctx, addr) }"},
		{file: "net/lookup_unix.go", decl: "(*Resolver).lookupSRV", op: atEntry, text: `if r.simResolves() { return "", nil, simNoRecord(name) }`},
		{file: "net/lookup_unix.go", decl: "(*Resolver).lookupMX", op: atEntry, text: "if r.simResolves() { return nil, simNoRecord(name) }"},
		{file: "net/lookup_unix.go", decl: "(*Resolver).lookupNS", op: atEntry, text: "if r.simResolves() { return nil, simNoRecord(name) }"},
		{file: "net/lookup_unix.go", decl: "(*Resolver).lookupTXT", op: atEntry, text: "if r.simResolves() { return nil, simNoRecord(name) }"},

		{file: "net/dnsclient_unix.go", decl: "getSystemDNSConfig", op: atEntry, text: `if runtime_simHosted() { return dnsReadConfig("/etc/resolv.conf") }`},
		{file: "net/nss.go", decl: "getSystemNSS", op: atEntry, text: "if runtime_simHosted() { return parseNSSConfFile(nssConfigPath) }"},
		{file: "net/hosts.go", decl: "readHosts", op: atEntry, text: `if runtime_simHosted() { hosts.path = "" }`},
		{file: "crypto/crypto.go", decl: "RegisterHash", op: atEntry, text: "hashes := simHashes()"},
		{file: "crypto/crypto.go", decl: "(Hash).New", op: atEntry, text: "hashes := simHashes()"},
		{file: "crypto/crypto.go", decl: "(Hash).Available", op: atEntry, text: "hashes := simHashes()"},
		{file: "crypto/x509/root.go", decl: "systemRootsPool", op: atEntry, text: "if own := simRoots(); own != nil { return own }"},

		// Each process runs this function, but all share what it sets, so the race detector would see their writes.
		{file: "net/http/http2.go", decl: "init", op: atEntry, text: "if http2.NoBody != nil { return }"},
		{file: "net/http/transport.go", decl: "(*Transport).roundTrip", op: atEntry, text: "t = t.simOwned()"},
		{file: "net/http/transport.go", decl: "(*Transport).CloseIdleConnections", op: atEntry, text: "t = t.simOwned()"},
		{file: "net/http/server.go", decl: "(*ServeMux).registerErr", op: atEntry, text: "mux = mux.simOwned()"},
		{file: "net/http/server.go", decl: "(*ServeMux).findHandler", op: atEntry, text: "mux = mux.simOwned()"},
		{file: "net/http/server.go", decl: "(HandlerFunc).ServeHTTP", op: atEntry, text: watched("f", "w", "r")},
		{file: "net/http/server.go", decl: "(*ServeMux).ServeHTTP", op: atEntry,
			text: watched("mux.ServeHTTP", "w", "r")},

		{file: "os/signal/signal.go", decl: "Notify", op: atEntry, text: "if c != nil && simAsk(simNotify, c, sig...) { return }"},
		{file: "os/signal/signal.go", decl: "Stop", op: atEntry, text: "if simAsk(simStop, c) { return }"},
		{file: "os/signal/signal.go", decl: "Ignore", op: atEntry, text: "if simAsk(simIgnore, nil, sig...) { return }"},
		{file: "os/signal/signal.go", decl: "Reset", op: atEntry, text: "if simAsk(simReset, nil, sig...) { return }"},
		{file: "os/signal/signal.go", decl: "Ignored", op: atEntry, text: "if simAsk(simAnswers, nil) { return simAsk(simIgnored, nil, sig) }"},

		{file: "time/zoneinfo.go", decl: "(*Location).get", op: atEntry, text: "if l == &localLoc && runtime_simInWorld() { return simLocal() }"},
		{file: "fmt/print.go", decl: "(*pp).fmtPointer", op: after, anchor: "u = uintptr(value.UnsafePointer())", text: "; u = simAddress(u)"},
	}
	for _, set := range []struct{ name, args string }{
		{"Setuid", "sys_SETUID, uid, 0, 0"}, {"Seteuid", "sys_SETRESUID, -1, euid, -1"},
		{"Setreuid", "sys_SETREUID, ruid, euid, 0"}, {"Setresuid", "sys_SETRESUID, ruid, euid, suid"},
		{"Setgid", "sys_SETGID, gid, 0, 0"}, {"Setegid", "sys_SETRESGID, -1, egid, -1"},
		{"Setregid", "sys_SETREGID, rgid, egid, 0"}, {"Setresgid", "sys_SETRESGID, rgid, egid, sgid"},
	} {
		edits = append(edits, edit{file: linux, decl: set.name, op: atEntry, text: "if runtime_simHosted() { return simSetIDs(" + set.args + ") }"})
	}
	for _, m := range []struct{ enter, leave string }{{"incref", "decref"}, {"readLock", "readUnlock"}, {"writeLock", "writeUnlock"}} {
		const file = "internal/poll/fd_mutex.go"
		edits = append(edits,
			edit{file: file, decl: "(*FD)." + m.enter, op: atEntry, text: fmt.Sprintf("fd.simEnter(%t)", m.enter != "incref")},
			edit{file: file, decl: "(*FD)." + m.enter, op: before, anchor: "return errClosing(", text: "simLeave(); "},
			edit{file: file, decl: "(*FD)." + m.leave, op: atEntry, text: "simLeave()"})
	}
	for _, arch := range []string{"amd64", "arm64"} {
		file := "syscall/zsyscall_linux_" + arch + ".go"
		for _, name := range []string{"Getpid", "Getppid", "Gettid", "Getuid", "Geteuid", "Getgid", "Getegid", "Umask"} {
			arg := "0"
			if name == "Umask" {
				arg = "uintptr(mask)"
			}
			text := "if runtime_simHosted() { return simNumber(SYS_" + strings.ToUpper(name) + ", " + arg + ") }"
			if name == "Getpid" || name == "Getppid" || name == "Gettid" {
				text += "; if runtime_simHidesProcess() { return int(simTestID(SYS_" + strings.ToUpper(name) + ")) }"
			}
			edits = append(edits, edit{file: file, decl: name, op: atEntry, text: text})
		}
		for _, name := range []string{"openat", "readlinkat", "fstatat"} {
			edits = append(edits, edit{file: file, decl: name, op: atEntry, text: "path = simRealPath(path)"})
		}
		edits = append(edits, edit{file: file, decl: "openat", op: atEntry, text: "if flags&(O_WRONLY|O_RDWR|O_CREAT) != 0 { runtime_simWritesReal() }"})
		for _, name := range []string{"Mkdirat", "Renameat", "Truncate", "linkat", "symlinkat", "unlinkat"} {
			edits = append(edits, edit{file: file, decl: name, op: atEntry, text: "runtime_simWritesReal()"})
		}
	}
	return edits
}

// watched returns the first statement of a handler; see inserts/net/http/sim_watch.go.
func watched(handler, writer, request string) string {
	return "if SimWatches(" + request + ") { SimServe(" + handler + ", " + writer + ", " + request + "); return }"
}
