// These cases begin as root, and use the capabilities that Docker grants by default.
#include "../cases.h"
#include <linux/capability.h>
#include <sys/sysmacros.h>
#include <sys/vfs.h>
#include <sys/xattr.h>

static void become(int user) { must(setresuid(user, user, user)); }
static void where(void) {
	char name[256] = "";
	must(syscall(SYS_getcwd, name, sizeof name));
	say("in %s", name[0] == '(' ? "no reachable place" : name);
}

CASE(rootOfAll) {
	show("chroot", chroot("/"));
	show("proc", access("/proc/self/status", R_OK));
	become(7);
	show("as a user", chroot("/"));
	show("to nowhere", chroot("/no/such/place"));
}

CASE(rootOfADirectory) {
	must(mkdir("jail", 0755));
	must(mkdir("jail/sub", 0755));
	writeFile("outside", "outside", 0644);
	writeFile("jail/file", "inside", 0644);
	must(symlink("/file", "jail/sub/absolute"));
	must(symlink("../../../file", "jail/sub/upwards"));
	must(symlink("../../new", "jail/sub/dangling"));
	must(symlink("/loop", "jail/loop"));
	show("to a file", chroot("outside"));
	show("chroot", chroot("jail"));
	where();
	say("%s, %s", readFile("outside"), readFile("jail/../file"));
	must(chdir("/sub"));
	where();
	say("%s, %s, %s", readFile("absolute"), readFile("upwards"), readFile("/../../file"));
	writeFile("dangling", "made", 0644);
	say("%s", readFile("/new"));
	for (char **name = (char *[]){"/proc", "/dev/null", "/../outside", "/loop", "/file/", "/file/x", "/sub/", 0}; *name; name++)
		show(*name, access(*name, F_OK));
	show("mkdir", mkdir("/proc", 0755));
	reap(CHILD(say("a child reads %s", readFile("/file")); must(chroot(".")); where()), 0);
	where();
}

CASE(devices) {
	struct stat s;
	show("null", mknod("null", S_IFCHR | 0644, makedev(1, 3)));
	show("zero", mknod("zero", S_IFCHR | 0644, makedev(1, 5)));
	show("block", mknod("block", S_IFBLK | 0600, makedev(240, 300)));
	must(stat("block", &s));
	say("%o %d:%d", s.st_mode, major(s.st_rdev), minor(s.st_rdev));
	writeFile("null", "gone", 0);
	say("null has '%s'", readFile("null"));
	show("zeros", read(must(open("zero", O_RDONLY)), &s, 8));
	must(chmod(".", 0777));
	become(7);
	show("as a user", mknod("other", S_IFCHR | 0644, makedev(1, 3)));
}

CASE(attributes) {
	char text[64] = "";
	writeFile("file", "", 0644);
	must(symlink("file", "link"));
	show("missing", getxattr("file", "user.a", text, sizeof text));
	show("replace", setxattr("file", "user.a", "1", 1, XATTR_REPLACE));
	show("set", setxattr("link", "user.a", "one", 3, 0));
	show("create", setxattr("file", "user.a", "1", 1, XATTR_CREATE));
	show("size", getxattr("file", "user.a", NULL, 0));
	show("no room", getxattr("file", "user.a", text, 2));
	show("get", fgetxattr(must(open("file", O_RDONLY)), "user.a", text, sizeof text));
	say("%s", text);
	show("of a link", lsetxattr("link", "user.a", "1", 1, 0));
	show("unknown", setxattr("file", "other.a", "1", 1, 0));
	show("no file", listxattr("none", text, sizeof text));
	show("remove", removexattr("file", "user.a"));
	show("again", removexattr("file", "user.a"));
	become(7);
	show("as a user", setxattr("file", "user.a", "1", 1, 0));
}

int again(char **argv) {
	struct __user_cap_data_struct sets[2];
	must(syscall(SYS_capget, &(struct __user_cap_header_struct){_LINUX_CAPABILITY_VERSION_3}, sets));
	say("effective %x, permitted %x", sets[0].effective, sets[0].permitted);
	return 0;
}

CASE(capabilitiesOfAFile) {
	char block[4096];
	int from = must(open("/proc/self/exe", O_RDONLY)), to = must(open("copy", O_WRONLY | O_CREAT, 0755));
	for (int n; (n = must(read(from, block, sizeof block))) > 0;) must(write(to, block, n));
	close(to);
	struct vfs_cap_data grant = {VFS_CAP_REVISION_2 | VFS_CAP_FLAGS_EFFECTIVE, {{1 << CAP_NET_BIND_SERVICE}}};
	show("nonsense", setxattr("copy", "security.capability", "abc", 3, 0));
	show("set", setxattr("copy", "security.capability", &grant, sizeof grant, 0));
	for (int i = 0; i < 2; i++) {
		reap(CHILD(become(7); must(execl("copy", "copy", "a", "b", NULL))), 0);
		must(chown("copy", 7, 7)); // which takes them away
	}
	become(7);
	show("as the owner", setxattr("copy", "security.capability", &grant, sizeof grant, 0));
}

CASE(signalsToOtherUsers) {
	int ready[2];
	must(pipe(ready));
	pid_t other = CHILD(become(7); tell(ready); pause());
	hear(ready);
	for (int user = 7; user <= 8; user++)
		reap(CHILD(become(user); show("probe", kill(other, 0)); show("continue", kill(other, SIGCONT))), 0);
	show("as root", kill(other, SIGTERM));
	reap(other, 0);
}

CASE(settingsOfAProcess) {
	struct statfs s;
	writeFile("/proc/self/oom_score_adj", "1000\n", 0);
	reap(CHILD(say("%s", readFile("/proc/self/oom_score_adj"))), 0);
	must(setrlimit(RLIMIT_NOFILE, &(struct rlimit){100, 200}));
	say("%.68s", strstr(readFile("/proc/self/limits"), "Max open files"));
	must(statfs("/proc", &s));
	say("%lx", s.f_type);
}
