package kernel

// SetProcess gives g a process: what is kept for one life of a node's program. If hosted is set, the
// system calls of the goroutines that g will have are answered by package machine, and not by the
// machine that the test runs on.
func (g Group) SetProcess(process any, hosted bool) { simSetProcess(uint32(g), process, hosted) }

// NewVariables gives the goroutines that g will have package-level variables of their own, as they
// are before any init function has run. The first of them has to call [Initialize]. If there are
// args, they become [os.Args]. Only with tests set the variables of tests are among them: the
// goroutines will run these tests.
func (g Group) NewVariables(tests bool, args ...string) { simNewVariables(uint32(g), args, tests) }

// Initialize runs the init functions of the packages whose variables are the current process's own:
// those of a linked program, in that order, or else those of the test. It returns the names of
// variables that the test has set in vain: the program changes them, too, so they begin anew.
func Initialize(packages ...string) (anew []string) { return simInitialize(packages) }

// OwnVariables reports whether processes have package-level variables of their own.
func OwnVariables() bool { return simSeesAtomics() }

// Bypasses has a line for each package of the binary that refers to a part of the runtime which no world
// simulates: the package, a space, and the name of that part.
func Bypasses() string { return *simBypasses }

// Main runs the main function of the program that this process was built from.
func Main() { simMain() }

// Process returns the process of the current goroutine's group, nil if it has none.
func Process() any { return simProcess() }

// AsThread calls f as a system call of the current goroutine's process is answered: f uses the real
// machine, and operations of disks and networks are no scheduling points there. Thread may be nil.
func AsThread(thread any, f func()) { simAsThread(thread, f) }

// Thread returns what the current goroutine has given to [AsThread], or else its [Process].
func Thread() any { return simThread() }

// OnRealMachine calls f, whose system calls go to the machine that the test runs on, whoever the
// current goroutine belongs to. The simulator's own parts use files, and standard output, by it.
func OnRealMachine(f func()) {
	defer simReal(simReal(false))
	f()
}

// Point is a scheduling point: the current goroutine may lose its turn here.
func Point() { simPoint() }

// Progress says that the current goroutine gets on with its work. Time speeds up only for
// goroutines that do not.
func Progress() { simWorks() }

// Steered reports whether the current world runs one schedule of many.
func Steered() bool { return simSteers() }

// OnlyFile says that the operation on a descriptor which has just succeeded has read or changed one
// file, and nothing else. So its order with operations on other files does not matter.
func OnlyFile(inode uint64, changes bool) { simOnlyFile(inode, changes) }

// HasFunction reports whether this binary holds a function, which is named as the linker writes it.
func HasFunction(name string) bool { return len(simEntries(name)) > 0 }
