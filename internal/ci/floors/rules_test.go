package floors

import "strings"

// A rule says what the packages of a folder may import of this module, and why. It also holds below the
// folder, where no other rule does.
type rule struct {
	folder string
	// may has the folders of other rules, without "internal/". "x/..." is x and all below it.
	may string
	why string
}

// product stands for all packages below internal that are no tools for development.
const product = "base/... toolchain/... launcher reexec/... kernel/... trace decode/... explain/... hooks/... " +
	"machine/... requests faults plan migrate results worker cover samebug search/... serial/... viewer runner/... campaign/... " +
	"snapshot baseline"

// readsFlow is what all packages may import that work on the linked messages of a run.
const readsFlow = "trace explain/action explain/flow explain/match explain/phrase explain/sqltext "

// command returns the directories of some packages of the command.
func command(names string) string {
	return strings.ReplaceAll(" "+names, " ", " cmd/terrella/internal/")
}

// rules go from the ground up. A folder that none of them names is not allowed.
var rules = []rule{
	{"internal/base/prng", "", "it is the ground"},
	{"internal/base/processes", "", "it only looks"},
	{"internal/base/orphans", "base/processes", "it ends processes, whatever they do"},
	{"internal/base/cache", "base/processes", "it keeps files, whatever is in them"},
	{"internal/base/wholefile", "", "it is the ground"},
	{"internal/base/outside", "", "it is the ground"},
	{"internal/base/stored", "base/outside", "it knows no format, only the rules that all follow"},
	{"internal/base/shell", "base/outside", "it is the ground"},
	{"internal/base/secrets", "base/shell", "it only reads texts"},
	{"internal/base/github", "", "it only formats"},
	{"internal/base/source", "", "it is the ground"},
	{"internal/base/project", "base/outside", "it only looks"},
	{"internal/base/installed", "", "it only looks"},
	{"internal/base/pinned", "", "it only has names"},
	{"internal/base/protocol", "", "it only has tables"},
	{"internal/base/golist", "", "it only decodes"},
	{"internal/base/subprocess", "", "it runs what it is given"},
	{"internal/base/users", "", "it only has rules"},
	{"internal/base/inputs", "base/outside", "it lists files, whatever is in them"},

	{"internal/toolchain/gotest", "", "it only reads command lines"},
	{"internal/toolchain", "base/cache base/orphans base/processes base/project base/shell base/wholefile",
		"it works on a toolchain, not in a world"},
	{"internal/reexec/link", "base/cache base/golist base/inputs base/outside base/project base/subprocess " +
		"base/orphans base/wholefile kernel/patched", "it is given a go command, and builds no test"},
	{"internal/launcher", "base/project base/shell base/subprocess base/wholefile toolchain",
		"it runs commands, and knows no test"},
	{"internal/reexec", "base/cache base/inputs base/processes base/project base/shell base/wholefile kernel/patched " +
		"base/orphans launcher reexec/link toolchain toolchain/gotest", "it runs before any world"},
	{"internal/images", "base/cache base/outside base/shell base/wholefile", "it stores images, and runs none"},
	{"internal/images/imagetest", "images", "it assembles images for tests"},

	{"internal/kernel/patched", "", "it is the ground"},
	{"internal/kernel/turn", "kernel/patched", "everything locks by it"},
	{"internal/kernel", "base/prng base/processes base/source kernel/patched kernel/turn",
		"worlds know nothing of what is simulated in them"},
	{"internal/kernel/selfcheck", "base/prng kernel", "it checks the kernel alone"},
	{"internal/trace", "base/outside base/secrets base/stored kernel/turn", "everything writes events"},
	{"internal/hooks", "base/users hooks/site kernel trace", "clock, net and disk set it, and it knows none of them"},
	{"internal/hooks/site", "base/protocol base/source kernel kernel/turn", "it names calls, and knows no fault"},
	{"internal/hooks/checkerclock", "", "it is what checker and sim have in common"},

	{"clock", "hooks kernel kernel/turn", "clock, net and disk stand side by side"},
	{"net", "base/prng hooks hooks/site kernel kernel/turn trace", "clock, net and disk stand side by side"},
	{"disk", "base/prng base/users hooks hooks/site kernel kernel/turn trace", "clock, net and disk stand side by side"},
	{"checker/jepsen", "base/outside", "it reads files, whoever judges them"},
	{"checker/internal/minheap", "", "it is a container that checker and txn both use"},
	{"checker/txn", "checker/internal/minheap", "it judges transactions, whoever recorded them"},
	{"checker", "base/outside base/stored hooks/checkerclock checker/...",
		"it judges histories from production too: no simulator"},

	{"internal/machine/memory", "", "it knows addresses, and nothing of what is at them"},
	{"internal/machine/memfile", "kernel", "it knows real files, and not who maps them"},
	{"internal/machine/hostfs", "base/inputs kernel", "it only reads the real machine"},
	{"internal/machine/vfs", "base/users disk hooks kernel kernel/turn machine/hostfs machine/memfile machine/memory net",
		"open files know no process and no call"},
	{"internal/machine/fdtable", "kernel/turn machine/vfs", "it only numbers open files"},
	{"internal/machine/process", "base/users hooks kernel kernel/turn machine/fdtable machine/memory machine/vfs",
		"processes know no call"},
	{"internal/machine", "base/source base/users disk hooks hooks/site kernel kernel/turn machine/fdtable " +
		"machine/hostfs machine/process machine/vfs net",
		"it is the operating system between programs and their disk and network"},
	{"internal/machine/socket", "base/users hooks hooks/site machine machine/memory machine/process machine/vfs net",
		"sockets know no call"},
	{"internal/machine/syscalls", "base/users hooks kernel machine machine/fdtable machine/memory " +
		"machine/process machine/socket machine/vfs",
		"handlers don't know whether goroutines call them"},
	{"internal/machine/native/x86", "", "it knows instructions, and no file"},
	{"internal/machine/native/a64", "", "it knows instructions, and no file"},
	{"internal/machine/native/image", "machine/native/a64 machine/native/x86", "it knows files, and no process"},
	{"internal/machine/native/stub", "", "it knows real processes, and no world"},
	{"internal/machine/native", "base/users hooks kernel kernel/turn machine machine/fdtable machine/hostfs " +
		"machine/memfile machine/memory machine/native/... machine/process machine/syscalls machine/vfs",
		"it joins real threads to the same handlers"},
	{"internal/machine/withheld", "kernel/turn", "it has only notes, which both worlds and their runner print"},
	{"internal/machine/goproc", "base/installed base/users hooks kernel kernel/patched kernel/turn machine machine/fdtable " +
		"machine/hostfs machine/memory machine/native machine/process machine/socket machine/syscalls machine/vfs " +
		"machine/withheld",
		"it is the only part of a machine that the patched standard library calls"},
	{"internal/machine/provision", "base/cache base/wholefile disk hooks kernel machine machine/goproc net",
		"it runs one machine, and no test"},

	{"internal/faults", "base/outside base/prng base/source clock disk hooks/site kernel kernel/turn net trace",
		"a fault is text, and what it does to a cluster"},
	{"internal/plan", "base/outside base/source base/stored base/wholefile faults",
		"it is a case, and the file that holds it"},
	{"internal/requests", "base/outside base/protocol base/source serial/state",
		"it speaks HTTP, in a world or outside of one"},
	{"internal/stackplan", "", "it is what sim/compose and the command have in common"},
	{"internal/results", "base/outside base/source faults plan", "it is plain data, from any process"},
	{"internal/worker", "base/inputs base/orphans base/outside base/processes base/shell faults kernel plan results",
		"it is what processes have in common"},
	{"internal/migrate", "base/outside base/source faults plan samebug", "it gives stored failures today's form"},
	{"internal/serial/state", "", "it is only data, wherever that was read"},
	{"internal/serial/compare", "serial/state", "it compares states, and knows no request"},
	{"internal/serial/suite", "base/protocol base/source plan serial serial/state results",
		"it chooses requests, and judges none"},
	{"internal/serial", "base/source plan serial/compare serial/state trace results",
		"it judges what worlds have recorded"},
	{"internal/decode/traffic", "base/secrets trace", "it reads what was recorded, and is given the means to build"},
	{"internal/explain/action", "base/protocol trace", "it is the one reader of events"},
	{"internal/explain/sqltext", "", "it reads the text of one statement"},
	{"internal/explain/match", "base/source", "it searches texts, and knows nothing of runs"},
	{"internal/explain/phrase", "base/source", "it only formats"},
	{"internal/explain/scripted", "trace", "it builds runs for tests"},
	{"internal/explain/flow", "trace explain/action explain/match explain/sqltext", "it only links messages"},
	{"internal/explain/changes", readsFlow, "it reads the logs of databases, whatever has failed"},
	{"internal/explain/database", readsFlow + "base/protocol base/source explain/changes", "it follows no value"},
	{"internal/explain/paths", readsFlow + "explain/changes", "it finds paths, and judges none"},
	{"internal/explain/writers", readsFlow + "explain/changes explain/paths", "it finds writes, and judges none"},
	{"internal/explain/detect", readsFlow + "explain/changes explain/database explain/paths",
		"it returns findings, and lays out no report"},
	{"internal/explain/follow", readsFlow + "base/outside base/shell base/source explain/changes explain/detect " +
		"explain/hang explain/paths", "it reads what was recorded, and no story"},
	{"internal/explain/departure", readsFlow + "explain/changes", "it compares two runs, and has no words"},
	{"internal/explain/datadiff", readsFlow + "base/source explain/changes serial/state",
		"it compares the logs of two runs"},
	{"internal/explain/interleave", "base/source trace", "it reads the journals of two runs, and no events"},
	{"internal/explain/hang", "trace", "a world asks it too, when a property does not come true"},
	{"internal/explain/story", "base/outside base/source trace explain/action explain/follow explain/hang " +
		"explain/database explain/writers explain/datadiff explain/interleave " +
		"explain/match explain/flow explain/departure",
		"it tells what was recorded, whoever recorded it"},
	{"internal/viewer", "base/outside trace explain/follow explain/story", "it shows what was recorded, whoever recorded it"},
	{"internal/search", "base/prng faults plan samebug search/pool results worker", "it serves both tests and campaigns"},
	{"internal/search/sweep", "base/prng base/source faults plan search/pool results worker", "it is given a pool"},
	{"internal/baseline", "base/outside base/wholefile plan samebug", "tests and commands both read it"},
	{"internal/samebug", "base/source faults plan trace results", "it compares failures, whoever has found them"},
	{"internal/cover", "base/outside base/source base/wholefile faults hooks/site results",
		"it adds up outcomes, whoever has run their worlds"},
	{"internal/snapshot", "base/processes kernel machine/memfile machine/memory machine/native/stub",
		"it copies processes, and knows nothing of tests"},
	{"internal/runner/branches", "base/processes base/source faults kernel plan search/pool snapshot results worker",
		"it is given a program that runs worlds"},
	{"internal/runner/shrink", "faults plan", "it is given a function that runs worlds"},
	{"internal/runner/races", "base/outside base/source kernel/patched", "it reads what the race detector writes"},
	{"internal/runner/options", "base/prng base/shell migrate plan worker",
		"it only reads how the test binary was started and built"},
	{"internal/runner/catalogue", "base/project worker", "it only reads sources"},
	{"internal/search/pool", "base/shell kernel plan trace results worker",
		"it hands tasks on, and does not judge what comes of them"},
	{"internal/runner/variations", "base/prng faults hooks/site plan search/pool", "it makes cases, and runs none"},
	{"internal/runner/report", "base/outside base/prng base/shell base/source base/wholefile cover faults kernel plan " +
		"runner/catalogue runner/options search/pool trace explain/story viewer results worker",
		"it is given values, and runs no world"},
	{"internal/runner/cause", "base/prng base/source faults plan search/pool runner/variations samebug trace results worker",
		"it is given a pool, and writes no report"},
	{"internal/runner/trial", "base/shell base/source faults kernel plan runner/options search/pool runner/report " +
		"runner/variations explain/story samebug search/sweep trace results worker", "it is given a function that runs worlds"},
	{"internal/runner/accept", "base/shell migrate plan runner/options samebug search/pool", "it reads files, and runs no world"},
	{"internal/runner/pipeline", "base/outside base/source decode/traffic explain/... faults migrate plan reexec runner/accept " +
		"runner/cause runner/options runner/report runner/shrink runner/trial runner/variations " +
		"samebug search/pool search/sweep trace results worker", "it is given a host that runs worlds, and prints nothing"},
	{"internal/runner/changed", "base/subprocess", "it reads git and Go, and knows no world"},
	{"internal/runner/overview", "base/github base/source plan results", "it shows what it is given"},
	{"internal/runner", "base/... baseline cover kernel machine/withheld " +
		"faults migrate plan reexec/... runner/... samebug search/... snapshot trace decode/... explain/... results worker",
		"it is given a function that runs a world, and knows nothing of what is in one"},

	{"sim/prop", "sim/internal/hook", "production code imports it"},
	{"sim/services", "base/prng hooks kernel sim sim/internal/control sim/internal/image sim/internal/place " +
		"sim/internal/mail sim/internal/stack sim/services/...",
		"it is the API, and leaves each server to its package"},
	{"sim/services/internal", "base/installed base/outside base/pinned base/prng base/protocol base/source " +
		"disk faults hooks kernel kernel/patched kernel/turn " +
		"machine machine/provision net trace sim sim/internal/control sim/internal/image sim/internal/stack " +
		"sim/services/internal/goserver sim/services/internal/recipe sim/services/internal/server " +
		"sim/services/internal/tools requests serial/state",
		"servers start as a test could, and don't know each other"},
	{"sim/compose", "base/inputs base/installed base/outside base/project base/secrets base/source disk faults hooks " +
		"kernel reexec reexec/link sim stackplan sim/internal/control sim/internal/docker sim/internal/image " +
		"sim/internal/mail sim/internal/overlap sim/internal/stack sim/services results worker",
		"it starts what the reader has described"},
	{"sim/internal/docker", "disk hooks kernel kernel/turn net sim sim/internal/control sim/internal/image " +
		"sim/internal/stack", "it speaks Docker's API, and is told what runs for an image"},
	{"sim/workload", "base/source base/outside base/protocol checker checker/txn hooks/checkerclock kernel kernel/turn " +
		"requests sim sim/internal/control sim/internal/probe sim/internal/scenario serial serial/state trace",
		"it drives and judges a system as a test could"},
	{"sim/internal/scenario", "base/source faults kernel plan serial/... sim sim/internal/control trace results",
		"it takes a world through some requests, whatever their protocol"},
	{"sim/internal/overlap", "base/outside base/secrets base/shell base/source faults hooks/site kernel serial/... " +
		"sim sim/internal/control sim/internal/scenario", "it gives package scenario the requests of an existing test"},
	{"sim/internal/probe", "base/outside base/wholefile kernel/turn requests serial/state sim sim/internal/control " +
		"sim/internal/scenario", "it gives package explore its worlds"},
	{"sim/internal/mail", "base/outside kernel kernel/turn serial/state", "it speaks SMTP, on whichever node"},
	{"sim/internal/sqlite", "base/installed disk hooks kernel machine/provision serial/state", "it only reads a disk"},
	{"sim/internal/leftovers", "", "it only measures the real process, for tests"},
	{"sim/internal/stack", "", "it is only data"},
	{"sim/internal/quote", "base/outside", "it only reads Go's source"},
	{"sim/internal/image", "base/installed base/outside base/shell base/users disk hooks images machine " +
		"machine/native/stub reexec sim sim/internal/control sim/internal/stack",
		"it is what services and compose have in common"},
	{"sim/internal/control", "base/users faults hooks hooks/site serial serial/state trace",
		"package sim implements it for its subpackages, so it knows none of them"},
	{"sim/internal/place", "base/outside base/source kernel plan runner/options trace", "it only reads stacks and sources"},
	{"sim/internal/node", "base/prng base/source clock disk faults hooks hooks/site kernel kernel/turn machine " +
		"machine/goproc net plan sim/internal/control sim/internal/place trace results",
		"nodes know no container, and no recorder"},
	{"sim/internal/container", "base/installed base/source base/users disk hooks kernel kernel/turn machine " +
		"machine/goproc machine/provision reexec/link sim/internal/control sim/internal/node trace results",
		"it supervises nodes, and sees its world through an interface"},
	{"sim/internal/record", "base/secrets base/source decode/traffic hooks kernel kernel/turn machine search/pool sim/internal/node " +
		"sim/internal/place sim/internal/quote trace results", "it only looks on, and changes no run"},
	{"sim/internal/hook", "", "production code imports it"},
	{"sim", product + " checker/... clock disk net sim/...", "it puts a world together"},
	{"internal/existing", "base/source hooks kernel/patched reexec sim sim/compose results worker",
		"it is linked into the tests of others"},

	{"internal/campaign/findings", "base/github base/outside base/shell base/source base/stored base/wholefile cover " +
		"faults migrate plan samebug worker",
		"it orders what was found, whoever ran it"},
	{"internal/campaign/shard", "", "it only counts"},
	{"internal/campaign", "base/cache base/golist base/outside base/prng base/secrets base/source base/subprocess " +
		"campaign/findings campaign/shard cover faults plan samebug search/... results worker",
		"it runs processes, and no world"},
	{"internal/campaign/remote", "campaign plan worker",
		"it is what campaigns and programs that keep queues have in common"},
	{"internal/campaign/flaky", "campaign migrate plan worker", "it runs processes, and no world"},

	{"cmd/terrella/internal/tree", "base/outside base/project base/source campaign/findings",
		"it only reads directories"},
	{"cmd/terrella/internal/self", "base/cache base/project base/subprocess",
		"it knows the command's source, and no verb"},
	{"cmd/terrella/internal/console", "base/... campaign/findings cover" + command("self"), "all verbs print by it"},
	{"cmd/terrella/internal/build", product + command("tree self console"), "it builds tests for all verbs"},
	{"cmd/terrella/internal/delve", "", "it talks to a debugger, and knows nothing of worlds"},
	{"cmd/terrella/internal/replay", product + command("tree self console delve build"), "it runs one world"},
	{"cmd/terrella/internal/fuzz", product + command("tree self console build"), "it runs campaigns"},
	{"cmd/terrella/internal/triage", product + command("tree self console build replay"),
		"it replays what others have found"},
	{"cmd/terrella/internal/recording", "base/outside plan requests", "it knows the formats of other tools"},
	{"cmd/terrella/internal/routes", "base/secrets requests" + command("recording"),
		"it only reads the files that it is given"},
	{"cmd/terrella/internal/planner", "base/... stackplan" + command("tree"), "it reads and asks, and builds nothing"},
	{"cmd/terrella/internal/setup", product + " images stackplan" +
		command("planner tree self console build"), "only init needs it"},
	{"cmd/terrella/internal/demo", product + command("tree self console build demo"), "it has to compile quickly"},
	{"cmd/terrella/internal/firsttest", product + " stackplan" +
		command("planner recording routes setup tree self console build"), "no subcommand needs it"},
	{"cmd", "base/orphans base/outside launcher sim/compose" +
		command("console build replay fuzz triage setup demo firsttest"),
		"it only puts the verbs together"},

	{"internal/bugs", "", "its programs know nothing of worlds"},
	{"internal/ci/measure", "base/shell base/wholefile plan toolchain results worker",
		"it builds tests and runs their worlds, whatever is measured"},
	{"internal/exact", "ci/measure migrate plan worker", "it builds and compares tests"},
	{"internal/exact/worlds", "", "there are only tests in it"},
	{"internal/exact/replays", "base/wholefile ci/measure migrate plan results worker",
		"it builds tests, and replays their failures"},
	{"internal/finding", "ci/measure finding/...", "it runs one of the scores"},
	{"internal/finding/planted", "ci/measure finding/corpus plan results worker", "it builds and measures tests"},
	{"internal/finding/corpus", "ci/measure migrate plan runner/options results worker", "it builds tests, and finds their failures"},
	{"internal/finding/minimize", "ci/measure finding/corpus plan runner/shrink", "it counts what is left of failures"},
	{"internal/finding/firstfailure", "ci/measure finding/corpus",
		"it knows a checkout only by its command"},
	{"internal/finding/sight", "ci/measure finding/corpus plan runner/cause search/pool runner/report " +
		"trace explain/story results worker", "it records failures, and writes their reports as the runner does"},
	{"internal/finding/scoreboard", "base/prng base/source ci/measure finding/corpus faults plan search/... results worker",
		"it builds tests, and runs their worlds"},
	{"internal/demo", "toolchain", "it has to compile quickly"},
	{"internal/finding/flakytable", "base/source base/subprocess campaign/flaky ci/measure finding/corpus",
		"it runs the command, and counts"},
	{"internal/ci/conform", "", "there are only tests in it"},
	{"internal/ci/conform/programs", "", "there are only tests in it"},
	{"internal/ci/conform/s3", "base/installed", "it speaks to both servers as a client does"},
	{"internal/ci", "base/subprocess base/cache base/installed base/project kernel/selfcheck toolchain",
		"it runs commands, and compares what they say"},
	{"internal/ci/floors", "", "it only reads"},
}

// outside lists who may import a package from outside the module and the standard library, and why.
var outside = map[string][]string{
	"golang.org/x/exp/rand":              {"internal/base/prng"},    // pinned, in one place
	"golang.org/x/text/encoding/unicode": {"internal/base/outside"}, // UTF-16
	"golang.org/x/text/transform":        {"internal/base/outside"},
	"github.com/spf13/cobra":             {"cmd"},         // commands
	"github.com/anishathalye/porcupine":  {"checker"},     // its models
	"pgregory.net/rapid":                 {"sim", "disk"}, // generators
}
