//go:build linux

package syscalls

import (
	"fmt"
	"strings"
)

// firstCommonCall is the number from which system calls are the same on all processors.
const firstCommonCall = 424

// commonCallNames are the system calls from firstCommonCall on.
const commonCallNames = `
pidfd_send_signal io_uring_setup io_uring_enter io_uring_register open_tree move_mount fsopen fsconfig fsmount
fspick pidfd_open clone3 close_range openat2 pidfd_getfd faccessat2 process_madvise epoll_pwait2 mount_setattr
quotactl_fd landlock_create_ruleset landlock_add_rule landlock_restrict_self memfd_secret process_mrelease
futex_waitv set_mempolicy_home_node cachestat fchmodat2 map_shadow_stack futex_wake futex_wait futex_requeue
statmount listmount lsm_get_self_attr lsm_set_self_attr lsm_list_modules mseal setxattrat getxattrat listxattrat
removexattrat open_tree_attr file_getattr file_setattr listns rseq_slice_yield`

var ownNames, commonNames = strings.Fields(ownCallNames), strings.Fields(commonCallNames)

// Name returns the name of a system call, or "" if it has none.
func Name(trap uintptr) string {
	names, i := ownNames, trap
	if trap >= firstCommonCall {
		names, i = commonNames, trap-firstCommonCall
	}
	if i < uintptr(len(names)) && names[i] != "-" {
		return names[i]
	}
	return ""
}

// callName returns the name and the number of a system call.
func callName(trap uintptr) string {
	if name := Name(trap); name != "" {
		return fmt.Sprintf("%s (number %d on %s)", name, trap, architecture)
	}
	return fmt.Sprintf("number %d (%s)", trap, architecture)
}
