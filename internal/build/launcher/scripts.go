package launcher

// These scripts run in the container, in bash. Whatever comes from the user is an argument or a variable of theirs.

// jobVariable marks all processes of a job. Its value names the file that has the id of the first one.
const jobVariable = "TERRELLA_JOB"

// translatedPrefix stands before the name of a variable that has another value in the container. The engine's own
// command still needs the original, so only jobScript gives the variable its real name.
const translatedPrefix = jobVariable + "_"

// readyLine is what controlScript prints after the job has called [ReportReady].
const readyLine = "ready"

// idleScript is the container's first process. It ends when no job has shown itself for fifteen minutes. It counts
// its rounds and reads no clock, since a laptop may sleep in the middle of a job.
const idleScript = `
trap exit TERM INT
for ((rounds = 0; rounds < 90; rounds++)); do
	sleep 10 & wait $!
	rm "$TMPDIR/terrella-busy" 2>/dev/null && rounds=0
done`

// controlScript goes with the job that is its argument. It reads the numbers of signals, and prints a line with the
// addresses at which the container listens, at once and then twice a second. Like go test, it sends SIGQUIT only to
// the first process.
const controlScript = `
trap '' PIPE
id=$TMPDIR/$1 pending=
while :; do
	: > "$TMPDIR/terrella-busy"
	echo $(awk '$4 == "0A" { print $2 }' /proc/net/tcp)
	if [[ -e $id.` + readyLine + ` ]]; then echo ` + readyLine + `; fi
	if read -rt 0.5 signal; then pending=$signal; elif (($? <= 128)); then break; fi
	if [[ $pending && -s $id ]]; then
		((pending != 3)) && kill -$pending -- -$(<"$id") || kill -$pending $(<"$id")
		pending=
	fi
done 2>/dev/null
kill -KILL $(grep -lsxzF "` + jobVariable + `=$1" /proc/[0-9]*/environ | cut -d/ -f3) 2>/dev/null
rm -f "$id" "$id".*`

// jobScript runs a command. Its arguments are the files that it has to see, "--", a directory, and the command.
const jobScript = `
echo $$ > "$TMPDIR/$` + jobVariable + `"
unshared() {
	echo "terrella: the container engine does not share $1; add it in the engine's settings" >&2
	exit 3
}
while [[ $1 != -- ]]; do
	[[ -e $1 ]] || unshared "${1%/*}"
	[[ ${1##*/} != ` + markerPrefix + `* ]] || rm -f "$1"
	shift
done
cd "$2" 2>/dev/null || unshared "$2"
shift 2
for translated in "${!` + translatedPrefix + `@}"; do
	export "${translated#` + translatedPrefix + `}=${!translated}"
	unset "$translated"
done
exec "$@"`

// buildScript builds the package $3 in the directory $2 under the name $1, and runs it with the other arguments. The
// go command would use a vendor directory, which lacks what no test imports.
const buildScript = `
program=$XDG_CACHE_HOME/programs/$1
mkdir -p "${program%/*}"
flock "$program.lock" go build -C "$2" -mod=readonly -buildvcs=false -o "$program" "$3" || exit 3
shift 3
exec "$program" "$@"`

// noticesScript joins the two outputs of its arguments, and keeps the standard error as a descriptor for [Notices].
const noticesScript = `export ` + noticesVariable + `=$$; exec "$@" 9>&2 2>&1`

// noticesVariable has the id of the process that has this descriptor.
const noticesVariable, noticesFD = "TERRELLA_NOTICES", 9

// tunnelScript joins its input and output to the port that is its argument, until either side hangs up. It can't use
// wait -n, which overlooks a process that has already ended.
const tunnelScript = `
exec 3<>"/dev/tcp/127.0.0.1/$1" || exit
cat <&3 &
responses=$!
{ cat; kill $responses; } <&0 >&3 2>/dev/null &
wait $responses
kill $!`

func bash(script string, args ...string) []string {
	return append([]string{"bash", "-c", script, "terrella"}, args...)
}
