package floors

import "strings"

// A rule says what the packages of a folder may import of this module, and why. It also holds below the
// folder, where no other rule does.
type rule struct {
	folder string
	// may has the folders of other rules, without "internal/" and the stage. "x/..." is x and all below it.
	may string
	why string
}

// stages are the directories of internal that a rule may leave out of a name.
var stages = []string{"", "build", "world", "stack", "serial", "search", "failure", "report", "setup"}

// product stands for all packages below internal that are no tools for development.
const product = "base/... toolchain/... launcher reexec/... kernel/... trace decode/... explain/... hooks/... " +
	"machine/... requests faults plan migrate results worker cover samebug search search/pool search/sweep " +
	"serial serial/compare serial/state serial/suite viewer runner/... report/overview report search/shrink " +
	"search/trial campaign/... failure/findings " +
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
	{"internal/base/graphql", "", "it only reads texts"},
	{"internal/base/golist", "", "it only decodes"},
	{"internal/base/subprocess", "", "it runs what it is given"},
	{"internal/base/users", "", "it only has rules"},
	{"internal/base/inputs", "kernel/patched", "it lists files, whatever is in them"},

	{"internal/build/toolchain/gotest", "", "it only reads command lines"},
	{"internal/build/toolchain", "base/cache base/orphans base/processes base/project base/shell base/wholefile " +
		"toolchain/gotest",
		"it works on a toolchain, not in a world"},
	{"internal/build/reexec/link", "base/cache base/golist base/inputs base/outside base/project base/subprocess " +
		"base/orphans base/wholefile kernel/patched", "it is given a go command, and builds no test"},
	{"internal/build/launcher", "base/project base/shell base/subprocess base/wholefile toolchain",
		"it runs commands, and knows no test"},
	{"internal/build/reexec", "base/cache base/inputs base/processes base/project base/shell base/wholefile kernel/patched " +
		"base/orphans launcher reexec/link toolchain toolchain/gotest", "it runs before any world"},
	{"internal/build/images", "base/cache base/outside base/shell base/wholefile", "it stores images, and runs none"},
	{"internal/build/images/imagetest", "images", "it assembles images for tests"},

	{"internal/world/kernel/patched", "", "it is the ground"},
	{"internal/world/kernel/turn", "kernel/patched", "everything locks by it"},
	{"internal/world/kernel", "base/prng base/processes base/source kernel/patched kernel/turn",
		"worlds know nothing of what is simulated in them"},
	{"internal/world/kernel/selfcheck", "base/prng kernel", "it checks the kernel alone"},
	{"internal/world/trace", "base/outside base/secrets base/stored kernel/turn", "everything writes events"},
	{"internal/world/hooks", "base/users hooks/site kernel trace", "clock, net and disk set it, and it knows none of them"},
	{"internal/world/hooks/site", "base/protocol base/source kernel kernel/turn", "it names calls, and knows no fault"},
	{"internal/world/hooks/checkerclock", "", "it is what checker and sim have in common"},

	{"clock", "hooks kernel kernel/turn", "clock, net and disk stand side by side"},
	{"net", "base/prng hooks hooks/site kernel kernel/turn trace", "clock, net and disk stand side by side"},
	{"disk", "base/prng base/users hooks hooks/site kernel kernel/turn trace", "clock, net and disk stand side by side"},
	{"checker/jepsen", "base/outside", "it reads files, whoever judges them"},
	{"checker/internal/minheap", "", "it is a container that checker and txn both use"},
	{"checker/txn", "checker/internal/minheap", "it judges transactions, whoever recorded them"},
	{"checker", "base/outside base/stored hooks/checkerclock checker/...",
		"it judges histories from production too: no simulator"},

	{"internal/world/machine/memory", "", "it knows addresses, and nothing of what is at them"},
	{"internal/world/machine/memfile", "kernel", "it knows real files, and not who maps them"},
	{"internal/world/machine/hostfs", "base/inputs kernel", "it only reads the real machine"},
	{"internal/world/machine/vfs", "base/users disk hooks kernel kernel/turn machine/hostfs machine/memfile machine/memory net",
		"open files know no process and no call"},
	{"internal/world/machine/fdtable", "kernel/turn machine/vfs", "it only numbers open files"},
	{"internal/world/machine/process", "base/users hooks kernel kernel/turn machine/fdtable machine/memory machine/vfs",
		"processes know no call"},
	{"internal/world/machine", "base/source base/users disk hooks hooks/site kernel kernel/turn machine/fdtable " +
		"machine/hostfs machine/process machine/vfs net",
		"it is the operating system between programs and their disk and network"},
	{"internal/world/machine/socket", "base/users hooks hooks/site machine machine/memory machine/process machine/vfs net",
		"sockets know no call"},
	{"internal/world/machine/syscalls", "base/users hooks kernel machine machine/fdtable machine/memory " +
		"machine/process machine/socket machine/vfs",
		"handlers don't know whether goroutines call them"},
	{"internal/world/machine/native/x86", "", "it knows instructions, and no file"},
	{"internal/world/machine/native/a64", "", "it knows instructions, and no file"},
	{"internal/world/machine/native/image", "machine/native/a64 machine/native/x86", "it knows files, and no process"},
	{"internal/world/machine/native/stub", "", "it knows real processes, and no world"},
	{"internal/world/machine/native", "base/users hooks kernel kernel/turn machine machine/fdtable machine/hostfs " +
		"machine/memfile machine/memory machine/native/... machine/process machine/syscalls machine/vfs",
		"it joins real threads to the same handlers"},
	{"internal/world/machine/withheld", "kernel/turn", "it has only notes, which both worlds and their runner print"},
	{"internal/world/machine/goproc", "base/installed base/users hooks kernel kernel/patched kernel/turn machine machine/fdtable " +
		"machine/hostfs machine/memory machine/native machine/process machine/socket machine/syscalls machine/vfs " +
		"machine/withheld",
		"it is the only part of a machine that the patched standard library calls"},
	{"internal/world/machine/provision", "base/cache base/wholefile disk hooks kernel machine machine/goproc net",
		"it runs one machine, and no test"},

	{"internal/world/replicas", "base/source", "it only compares values"},
	{"internal/world/footprint", "", "it only reads statements"},
	{"internal/world/faults", "base/outside base/prng base/source clock disk footprint hooks/site kernel kernel/turn net trace",
		"a fault is text, and what it does to a cluster"},
	{"internal/failure/plan", "base/outside base/source base/stored base/wholefile faults",
		"it is a case, and the file that holds it"},
	{"internal/serial/requests", "base/graphql base/outside base/protocol base/source serial/state",
		"it speaks HTTP, in a world or outside of one"},
	{"internal/setup/explore", "base/graphql base/outside base/protocol base/source requests serial/state",
		"it is given a system, in a world or outside of one"},
	{"internal/stack/stackplan", "", "it is what sim/compose and the command have in common"},
	{"internal/failure/results", "base/inputs base/outside base/source faults plan", "it is plain data, from any process"},
	{"internal/search/worker", "base/inputs base/orphans base/outside base/processes base/shell faults kernel plan results",
		"it is what processes have in common"},
	{"internal/failure/migrate", "base/outside base/source faults plan samebug results", "it gives stored failures today's form"},
	{"internal/serial/state", "", "it is only data, wherever that was read"},
	{"internal/serial/compare", "serial/state", "it compares states, and knows no request"},
	{"internal/serial/suite", "base/graphql base/protocol base/source plan serial serial/compare serial/state results",
		"it chooses requests, and judges none"},
	{"internal/serial", "base/source plan samebug serial/compare serial/state trace results",
		"it judges what worlds have recorded"},
	{"internal/report/decode/traffic", "base/secrets trace", "it reads what was recorded, and is given the means to build"},
	{"internal/report/explain/action", "base/protocol trace", "it is the one reader of events"},
	{"internal/report/explain/sqltext", "", "it reads the text of one statement"},
	{"internal/report/explain/match", "base/source", "it searches texts, and knows nothing of runs"},
	{"internal/report/explain/phrase", "base/source", "it only formats"},
	{"internal/report/explain/scripted", "trace", "it builds runs for tests"},
	{"internal/report/explain/flow", "trace explain/action explain/match explain/sqltext", "it only links messages"},
	{"internal/report/explain/changes", readsFlow, "it reads the logs of databases, whatever has failed"},
	{"internal/report/explain/database", readsFlow + "base/protocol base/source explain/changes", "it follows no value"},
	{"internal/report/explain/paths", readsFlow + "explain/changes", "it finds paths, and judges none"},
	{"internal/report/explain/writers", readsFlow + "explain/changes explain/paths", "it finds writes, and judges none"},
	{"internal/report/explain/detect", readsFlow + "explain/changes explain/database explain/paths",
		"it returns findings, and lays out no report"},
	{"internal/report/explain/follow", readsFlow + "base/outside base/shell base/source explain/changes explain/detect " +
		"explain/hang explain/paths", "it reads what was recorded, and no story"},
	{"internal/report/explain/departure", readsFlow + "explain/changes", "it compares two runs, and has no words"},
	{"internal/report/explain/datadiff", readsFlow + "base/source explain/changes serial/state",
		"it compares the logs of two runs"},
	{"internal/report/explain/interleave", "base/source trace", "it reads the journals of two runs, and no events"},
	{"internal/report/explain/hang", "trace", "a world asks it too, when a property does not come true"},
	{"internal/report/explain/story", "base/outside base/source trace explain/action explain/follow explain/hang " +
		"explain/database explain/writers explain/datadiff explain/interleave " +
		"explain/match explain/flow explain/departure",
		"it tells what was recorded, whoever recorded it"},
	{"internal/report/viewer", "base/outside base/source trace explain/action explain/follow explain/story",
		"it shows what was recorded, whoever recorded it"},
	{"internal/search", "base/prng faults plan samebug search/pool results worker", "it serves both tests and campaigns"},
	{"internal/search/sweep", "base/prng base/source faults footprint plan search/pool results worker",
		"it is given a pool"},
	{"internal/failure/baseline", "base/outside base/wholefile plan results samebug", "tests and commands both read it"},
	{"internal/failure/samebug", "base/source faults plan trace results", "it compares failures, whoever has found them"},
	{"internal/report/cover", "base/outside base/source base/wholefile faults hooks/site results",
		"it adds up outcomes, whoever has run their worlds"},
	{"internal/world/snapshot", "base/processes kernel machine/memfile machine/memory machine/native/stub",
		"it copies processes, and knows nothing of tests"},
	{"internal/search/runner/branches", "base/processes base/source faults kernel plan search/pool snapshot results worker",
		"it is given a program that runs worlds"},
	{"internal/search/runner/reuse", "base/cache base/inputs base/project kernel runner/options results",
		"it keeps values with their basis, and runs no world"},
	{"internal/search/shrink", "faults plan", "it is given a function that runs worlds"},
	{"internal/search/runner/races", "base/outside base/source kernel/patched", "it reads what the race detector writes"},
	{"internal/search/runner/options", "base/prng base/shell migrate plan worker",
		"it only reads how the test binary was started and built"},
	{"internal/search/runner/catalogue", "base/project worker", "it only reads sources"},
	{"internal/search/pool", "base/shell kernel plan trace results worker",
		"it hands tasks on, and does not judge what comes of them"},
	{"internal/search/runner/variations", "base/prng faults hooks/site plan search/pool", "it makes cases, and runs none"},
	{"internal/report", "base/outside base/prng base/shell base/source base/wholefile cover faults kernel plan " +
		"base/project toolchain/gotest " +
		"runner/catalogue runner/options search/pool trace explain/story viewer results worker",
		"it is given values, and runs no world"},
	{"internal/search/runner/cause", "base/prng base/source faults plan search/pool runner/variations samebug trace results worker",
		"it is given a pool, and writes no report"},
	{"internal/search/trial", "base/shell base/source faults kernel plan runner/options search/pool report " +
		"runner/variations explain/story samebug search/sweep trace results worker", "it is given a function that runs worlds"},
	{"internal/search/runner/accept", "base/shell faults migrate plan results runner/options samebug search/pool worker",
		"it reads files, and runs a world only through the function that it is given"},
	{"internal/search/runner/pipeline", "base/outside base/source decode/traffic explain/... faults migrate plan reexec runner/accept " +
		"runner/cause runner/options report search/shrink search/trial runner/variations " +
		"samebug search/pool search/sweep trace results worker", "it is given a host that runs worlds, and prints nothing"},
	{"internal/search/runner/changed", "base/subprocess", "it reads git and Go, and knows no world"},
	{"internal/report/overview", "base/github base/source plan results trace viewer", "it shows what it is given"},
	{"internal/search/runner", "base/... baseline cover kernel machine/withheld " +
		"faults migrate plan reexec/... runner/... report/overview report search/shrink search/trial " +
		"samebug search search/pool search/sweep snapshot trace decode/... explain/... results worker",
		"it is given a function that runs a world, and knows nothing of what is in one"},

	{"sim/prop", "internal/world/hooks/props", "production code imports it"},
	{"sim/services", "base/prng hooks kernel sim control image place " +
		"mail stack sim/services/...",
		"it is the API, and leaves each server to its package"},
	{"sim/services/internal", "api base/installed base/outside base/pinned base/prng base/protocol base/source " +
		"disk faults hooks kernel kernel/patched kernel/turn " +
		"machine machine/provision net trace sim control image stack " +
		"sim/services/internal/goserver sim/services/internal/recipe sim/services/internal/server " +
		"sim/services/internal/bson sim/services/internal/expiry sim/services/internal/scram " +
		"sim/services/internal/tools footprint requests serial/state",
		"servers start as a test could, and don't know each other"},
	{"sim/compose", "api base/inputs base/installed base/outside base/project base/secrets base/source disk faults " +
		"hooks kernel reexec reexec/link sim stackplan control docker image " +
		"mail plan serial/overlap stack sim/services results worker",
		"it starts what the reader has described"},
	{"internal/stack/docker", "api disk hooks kernel kernel/turn net sim control image " +
		"stack", "it speaks Docker's API, and is told what runs for an image"},
	{"sim/workload", "base/source base/outside base/protocol checker checker/txn hooks/checkerclock kernel kernel/turn " +
		"base/graphql requests sim control probe serial/scenario serial serial/state trace",
		"it drives and judges a system as a test could"},
	{"internal/serial/scenario", "api base/source faults footprint kernel plan serial serial/compare serial/state " +
		"serial/suite sim control trace results",
		"it takes a world through some requests, whatever their protocol"},
	{"internal/serial/overlap", "api base/graphql base/secrets base/shell base/source faults hooks/site kernel " +
		"requests serial serial/compare serial/state serial/suite sim control serial/scenario",
		"it gives package scenario the requests of an existing test"},
	{"internal/setup/probe", "api explore base/outside base/wholefile kernel/turn requests serial/state sim control " +
		"serial/scenario", "it gives package explore its worlds"},
	{"internal/stack/mail", "base/outside kernel kernel/turn serial/state", "it speaks SMTP, on whichever node"},
	{"internal/serial/sqlite", "base/installed disk hooks kernel machine/provision serial/state", "it only reads a disk"},
	{"internal/world/leftovers", "", "it only measures the real process, for tests"},
	{"internal/stack", "", "it is only data"},
	{"internal/world/quote", "base/outside", "it only reads Go's source"},
	{"internal/stack/image", "base/installed base/outside base/shell base/users disk hooks images machine " +
		"machine/native/stub reexec sim control stack",
		"it is what services and compose have in common"},
	{"internal/world/control", "api base/users faults footprint hooks hooks/site plan serial serial/state trace",
		"the engine implements it for the packages below sim, so it knows none of them"},
	{"internal/world/place", "base/outside base/source kernel plan runner/options trace", "it only reads stacks and sources"},
	{"internal/world/node", "api base/prng base/source clock disk faults hooks hooks/site kernel kernel/turn machine " +
		"machine/goproc net plan control place trace results",
		"nodes know no container, and no recorder"},
	{"internal/stack/container", "api base/installed base/source base/users disk hooks kernel kernel/turn machine " +
		"machine/goproc machine/provision reexec/link control node trace results",
		"it supervises nodes, and sees its world through an interface"},
	{"internal/world/record", "base/secrets base/source decode/traffic hooks kernel kernel/turn machine search/pool node " +
		"place quote trace results", "it only looks on, and changes no run"},
	{"internal/world/hooks/props", "", "production code imports it"},
	{"internal/world/api", "clock disk kernel net trace", "a binary without the engine compiles it"},
	{"internal/world/engine",
		product + " api clock disk net container control footprint node place record replicas serial/sqlite",
		"it puts a world together"},
	{"sim", "api clock disk engine kernel net reexec trace", "it is a thin API, and only a build tag links its engine"},
	{"internal/build/existing", "base/source hooks kernel/patched reexec sim sim/compose results worker",
		"it is linked into the tests of others"},

	{"internal/failure/findings", "base/github base/outside base/shell base/source base/stored base/wholefile cover " +
		"faults migrate plan results samebug worker",
		"it orders what was found, whoever ran it"},
	{"internal/search/campaign/shard", "", "it only counts"},
	{"internal/search/campaign", "base/cache base/golist base/outside base/processes base/prng base/secrets base/source base/subprocess " +
		"failure/findings campaign/shard cover faults plan samebug search search/pool search/sweep results worker",
		"it runs processes, and no world"},
	{"internal/search/campaign/remote", "campaign plan worker",
		"it is what campaigns and programs that keep queues have in common"},
	{"internal/search/campaign/flaky", "campaign migrate plan worker", "it runs processes, and no world"},

	{"cmd/terrella/internal/tree", "base/outside base/project base/source failure/findings",
		"it only reads directories"},
	{"cmd/terrella/internal/self", "base/cache base/project base/subprocess",
		"it knows the command's source, and no verb"},
	{"cmd/terrella/internal/console", "base/... failure/findings cover" + command("self"), "all verbs print by it"},
	{"cmd/terrella/internal/build", product + command("tree self console"), "it builds tests for all verbs"},
	{"cmd/terrella/internal/delve", "", "it talks to a debugger, and knows nothing of worlds"},
	{"cmd/terrella/internal/replay", product + command("tree self console delve build"), "it runs one world"},
	{"cmd/terrella/internal/fuzz", product + command("tree self console build"), "it runs campaigns"},
	{"cmd/terrella/internal/triage", product + command("tree self console build replay"),
		"it replays what others have found"},
	{"internal/setup/recording", "base/outside plan requests", "it knows the formats of other tools"},
	{"internal/setup/routes", "explore base/graphql base/secrets base/stored requests recording",
		"it only reads the files that it is given"},
	{"cmd/terrella/internal/planner", "base/... stackplan" + command("tree"), "it reads and asks, and builds nothing"},
	{"cmd/terrella/internal/setup", product + " images stackplan" +
		command("planner tree self console build"), "only init needs it"},
	{"cmd/terrella/internal/demo", product + command("tree self console build demo"), "it has to compile quickly"},
	{"cmd/terrella/internal/firsttest", product + " explore stackplan" +
		" recording routes" + command("planner setup tree self console build"), "no subcommand needs it"},
	{"cmd", "base/orphans base/outside launcher sim/compose" +
		command("console build replay fuzz triage setup demo firsttest"),
		"it only puts the verbs together"},

	{"internal/demo", "toolchain", "it has to compile quickly"},
	{"internal/ci", "base/subprocess base/cache base/installed base/project kernel/selfcheck toolchain/...",
		"it runs commands, and compares what they say"},
	{"internal/ci/floors", "", "it only reads"},
}

// outside lists who may import a package from outside the module and the standard library, and why.
var outside = map[string][]string{
	"golang.org/x/exp/rand":              {"internal/base/prng"},    // pinned, in one place
	"golang.org/x/text/encoding/unicode": {"internal/base/outside"}, // UTF-16
	"golang.org/x/text/transform":        {"internal/base/outside"},
	"github.com/spf13/cobra":             {"cmd"},                                                        // commands
	"github.com/anishathalye/porcupine":  {"checker"},                                                    // its models
	"pgregory.net/rapid":                 {"sim", "internal/world/api", "internal/world/engine", "disk"}, // generators
}
