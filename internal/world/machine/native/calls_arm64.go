//go:build linux

package native

// The constants of Linux that differ between architectures; see defs.go.
const (
	_SYS_GETCPU     = 168
	_SYS_SETNS      = 268
	_SYS_EXECVEAT   = 281
	_SYS_MEMBARRIER = 283
	_SYS_PKEY_ALLOC = 289
	_SYS_RSEQ       = 293

	_MAP_32BIT   = 0 // there is no such flag
	_MINSIGSTKSZ = 5120
)

// freesLazily says whether madvise takes MADV_FREE. Some kernels for arm64 lost data by it after a fork. So programs
// that find it want proof from /proc/self/smaps, whose dirty pages a world does not know.
const freesLazily = false

// The order of the last two arguments of clone.
const tlsArgument, childIDArgument = 3, 4

// semaphoreTimes are those in a struct semid_ds.
type semaphoreTimes [2]int64

// olderCalls returns nothing, since this architecture has only the later calls.
func olderCalls() map[uintptr]handler { return nil }

// successor returns the call as it is, for the same reason.
func successor(trap uintptr) uintptr { return trap }
