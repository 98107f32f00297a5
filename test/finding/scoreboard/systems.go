package scoreboard

// A system is a program with known bugs.
type system struct {
	// name is its directory in testdata. The files there begin with "//go:build ignore".
	name string
	// modules get the version of a release. Each of pinned is "path version", and is the same for all releases.
	modules, pinned []string
	bugs            []bug
	// aside says that nothing may be tuned on its bugs.
	aside bool
}

// A bug is a row of the scoreboard.
type bug struct {
	report       string // the number of its issue
	buggy, fixed string // releases; fixed is empty if none is known
	test         string
	symptom      string // a pattern for "property: message" of a failure
}

// requires returns the modules of a release, each as "path version".
func (s *system) requires(version string) (all []string) {
	for _, path := range s.modules {
		all = append(all, path+" "+version)
	}
	return append(all, s.pinned...)
}

var systems = []*system{
	// The bugs are from the track record in tests/robustness/README.md of etcd-io/etcd, and its changelogs.
	{
		name: "etcd",
		modules: []string{
			"go.etcd.io/etcd/server/v3", "go.etcd.io/etcd/client/v3", "go.etcd.io/etcd/client/pkg/v3",
			"go.etcd.io/etcd/api/v3", "go.etcd.io/etcd/pkg/v3",
		},
		bugs: []bug{
			{"13766", "v3.5.2", "v3.5.3", "TestNoOperator",
				`^(revision goes back|revision reused|lost write|replicas differ)`},
			{"14370", "v3.5.4", "v3.5.5", "TestOneMemberNoOperator", `^(revision goes back|revision reused|lost write)`},
			{"14685", "v3.5.5", "v3.5.6", "TestOneMember", `^write applied twice`},
			{"15220", "v3.5.7", "v3.5.8", "TestOneMember", `^progress overtakes an event: .* after a notice`},
			{"15271", "v3.5.7", "v3.5.8", "TestThreeMembers", `^watch goes back`},
			{"17529", "v3.5.12", "v3.5.13", "TestOneMember", `^watch misses an event`},
			{"17780", "v3.5.13", "v3.5.14", "TestOneMember", `^(revision goes back|revision reused)`},
			{"18089", "v3.5.15", "v3.5.16", "TestOneMemberRestarts", `^a delete is left out without a restart`},
			{"19179", "v3.5.17", "v3.5.18", "TestOneMember", `^watch misses a delete`},
			{"20221", "v3.6.1", "v3.6.2", "TestThreeMembers", `^watch begins too early`},
			{"20271", "v3.6.4", "v3.6.5", "TestThreeMembers", `^panic.*(assertion failed|freepages|page \d+)`},
		},
	},
	// The bugs are from the issues and pull requests of hashicorp/raft.
	{
		name:    "raft",
		modules: []string{"github.com/hashicorp/raft"},
		pinned: []string{
			"github.com/hashicorp/raft-boltdb/v2 v2.2.2", // later ones need a later raft
			"go.etcd.io/bbolt v1.4.3",
		},
		bugs: []bug{
			{"460", "v1.2.0", "v1.3.0", "TestLog", `^panic in node .: log not found`},
			{"524", "v1.3.10", "v1.3.11", "TestMembers", `^leaders keep stepping down`},
			{"695", "v1.8.0", "", "TestLog", `^two entries have one index and term`},
			{"697", "v1.8.0", "", "TestSnapshots", `^a follower installs snapshots without end, and keeps a log`},
		},
	},
	// The bugs are from the issues and pull requests of nats-io/nats-server. Jepsen has reported all but 6778.
	{
		name:    "nats",
		modules: []string{"github.com/nats-io/nats-server/v2"},
		pinned:  []string{"github.com/nats-io/nats.go v1.48.0"},
		bugs: []bug{
			{"6778", "v2.11.1", "v2.11.2", "TestQueue", `^sequence numbers start again without a power failure`},
			{"6888", "v2.10.22", "v2.10.23", "TestLog", `^the stream is gone without a power failure`},
			{"7567", "v2.12.1", "", "TestLateSync", `^replicas stay apart after one power failure`},
			{"7549", "v2.12.1", "", "TestBitRot", `^a replica lacks records in mid-stream`},
		},
	},
	// The bug is from a pull request of redis/go-redis, and is also known as CVE-2025-29923.
	{
		name:    "goredis",
		aside:   true,
		modules: []string{"github.com/redis/go-redis/v9"},
		bugs: []bug{
			{"3295", "v9.7.1", "v9.7.3", "TestReplies", `^a command gets a wrong reply: .* returns "(word-|OK)`},
		},
	},
	// The bug is from a pull request of go-sql-driver/mysql.
	{
		name:    "mysql",
		aside:   true,
		modules: []string{"github.com/go-sql-driver/mysql"},
		bugs: []bug{
			{"302", "v1.3.0", "v1.4.0", "TestInserts", `^doubled job`},
		},
	},
	// The bug is from the issues of eclipse-paho/paho.mqtt.golang.
	{
		name:    "paho",
		aside:   true,
		modules: []string{"github.com/eclipse/paho.mqtt.golang"},
		pinned:  []string{"golang.org/x/net v0.44.0"},
		bugs: []bug{
			{"278", "v1.1.1", "v1.2.0", "TestAtLeastOnce", `^old messages arrive.*was never delivered`},
		},
	},
	// The bug is from a pull request of hashicorp/raft-wal.
	{
		name:    "raftwal",
		aside:   true,
		modules: []string{"github.com/hashicorp/raft-wal"},
		bugs: []bug{
			{"32", "v0.4.0", "v0.4.1", "TestAppends", `appends work again.*non-monotonic append`},
		},
	},
	// The bug is from the changelog of riverqueue/river.
	{
		name:    "river",
		aside:   true,
		modules: []string{"github.com/riverqueue/river", "github.com/riverqueue/river/riverdriver/riverpgxv5"},
		bugs: []bug{
			{"1251", "v0.37.0", "v0.37.1", "TestPeriodic", `the leader inserts periodic jobs.*no such row`},
		},
	},
	// The bug is from a pull request of hashicorp/serf.
	{
		name:    "serf",
		aside:   true,
		modules: []string{"github.com/hashicorp/serf"},
		pinned: []string{
			"github.com/hashicorp/memberlist v0.1.3",
			"github.com/armon/go-metrics v0.0.0-20180917152333-f0300d1749da",
			"github.com/hashicorp/go-msgpack v0.5.3",
		},
		bugs: []bug{
			{"477", "v0.8.1", "v0.8.2", "TestEvents", `^an event comes again after a clean restart`},
		},
	},
	// The bugs are from the issues of nats-io/nats-streaming-server.
	{
		name:    "stan",
		aside:   true,
		modules: []string{"github.com/nats-io/nats-streaming-server"},
		pinned: []string{
			// Releases 0.10 and 0.11 have no go.mod. Later ones don't import the first three of these.
			"github.com/nats-io/gnatsd v1.3.0",
			"github.com/nats-io/go-nats v1.6.0",
			"github.com/nats-io/go-nats-streaming v0.4.0",
			"github.com/nats-io/nuid v1.0.1",
			"github.com/gogo/protobuf v1.3.2",
		},
		bugs: []bug{
			{"608", "v0.10.2", "v0.11.0", "TestChannel", `(?s)^panic.*nil pointer.*ensureLastMsgAndIndexMatch`},
			{"1086", "v0.18.0", "v0.19.0", "TestChannel", `message \d+ (is unreadable|has the body of another)`},
		},
	},
}
