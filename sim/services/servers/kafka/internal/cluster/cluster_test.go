package cluster

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/terrella-go/terrella/sim/services/servers/kafka/internal/records"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// A rig is a cluster of the brokers a, b and c, with one partition that a leads.
type rig struct {
	*Cluster
	*testing.T
	p       *Partition
	a, b, c *Member
	log     []string
}

func inRig(t *testing.T, s Settings, test func(*rig)) {
	synctest.Test(t, func(t *testing.T) {
		r := &rig{Cluster: &Cluster{Session: 9 * time.Second, MaxLag: 30 * time.Second}, T: t}
		r.Cluster.Log = func(message string, _ ...any) { r.log = append(r.log, message) }
		for _, name := range []string{"a", "b", "c"} {
			r.Members = append(r.Members, &Member{Name: name, Broker: true, Voter: true})
		}
		r.a, r.b, r.c = r.Members[0], r.Members[1], r.Members[2]
		r.Start()
		r.p = r.Add(nil, "t", &s, r.Place(1, 3))[0]
		r.run(time.Second, r.Members...)
		test(r)
	})
}

// run lets time pass, in which some members hear each other.
func (r *rig) run(d time.Duration, members ...*Member) {
	for range d / (Pace / 4) {
		for _, m := range members {
			for _, from := range members {
				number, _ := from.News()
				r.Hear(m, from, number)
			}
		}
		time.Sleep(Pace / 4)
		r.Tick()
	}
}

// write appends a record on a broker that acknowledges it at once.
func (r *rig) write(m *Member) *records.Batch {
	b := &records.Batch{RecordBatch: kmsg.RecordBatch{ProducerID: -1}, AcknowledgedBy: m.Name}
	r.p.LedBy(m).Append(b)
	return b
}

// want checks the leader, the in-sync replicas and the high watermark.
func (r *rig) want(state string) {
	r.Helper()
	got := "no leader"
	if l := r.p.Leader(); l != nil {
		var isr []string
		for _, m := range r.Metadata().States[r.p].ISR {
			isr = append(isr, m.Name)
		}
		got = fmt.Sprint(l.On.Name, " ", slices.Sorted(slices.Values(isr)), " ", l.Committed().End())
	}
	if got != state {
		r.Fatalf("the partition has %s; want %s. The log is:\n%s", got, state, strings.Join(r.log, "\n"))
	}
}

func (r *rig) logged(line string) {
	if r.Helper(); !slices.Contains(r.log, line) {
		r.Errorf("the log lacks %q:\n%s", line, strings.Join(r.log, "\n"))
	}
}

func TestWhatOnlyTheOldLeaderHadIsTruncated(t *testing.T) {
	inRig(t, Settings{MinISR: 2}, func(r *rig) {
		r.write(r.a)
		r.want("a [a b c] 0")
		r.run(time.Second, r.a, r.b, r.c)
		r.want("a [a b c] 1")
		r.run(15*time.Second, r.b, r.c)
		r.want("b [b c] 1")
		if late := r.write(r.a); r.p.LedBy(r.a).Committed().Has(late) { // a still believes that it leads
			t.Error("a deposed leader commits a record")
		}
		r.run(time.Second, r.a, r.b, r.c)
		r.want("b [a b c] 1")
		r.logged("the leader of t-0 changes from a to b")
		r.logged("a truncates t-0: b lacks the offset 1 that a had acknowledged")
	})
}

func TestElectionsWithoutAReplicaInSync(t *testing.T) {
	for unclean, want := range map[bool][2]string{
		false: {"no leader", "a [a b c] 1"},
		true:  {"b [b c] 0", "b [a b c] 0"},
	} {
		inRig(t, Settings{MinISR: 1, Unclean: unclean}, func(r *rig) {
			r.SetLag(r.a, OutOfSync)
			r.run(time.Second, r.b, r.c)
			r.want("a [a b c] 0") // a has not run yet
			r.run(time.Second, r.a, r.b, r.c)
			r.write(r.a)
			r.want("a [a] 1")
			r.SetLag(r.a, NoLag)
			r.run(15*time.Second, r.b, r.c)
			r.want(want[0])
			r.run(time.Second, r.a, r.b, r.c)
			r.want(want[1])
		})
	}
}

func TestFollowersThatLagAreDropped(t *testing.T) {
	inRig(t, Settings{MinISR: 2}, func(r *rig) {
		r.SetLag(r.a, Behind)
		r.write(r.a)
		r.run(28*time.Second, r.a, r.b, r.c)
		r.want("a [a b c] 0")
		r.run(3*time.Second, r.a, r.b, r.c)
		if r.want("a [a] 0"); r.p.Leader().HasEnough() {
			t.Error("one replica is enough")
		}
		r.SetLag(r.a, NoLag)
		r.run(time.Second, r.a, r.b, r.c)
		r.want("a [a b c] 1")
	})
}

func TestAMinorityElectsNobody(t *testing.T) {
	inRig(t, Settings{MinISR: 1}, func(r *rig) {
		if r.run(time.Minute, r.c); r.Reaches(r.c) || r.p.LedBy(r.c) != nil {
			t.Errorf("one of three voters is a controller:\n%s", strings.Join(r.log, "\n"))
		}
	})
}

func TestARestartTakesBackWhatTheDiskHasLost(t *testing.T) {
	inRig(t, Settings{MinISR: 1}, func(r *rig) {
		for entries := range uint64(3) {
			r.a.Wrote(entries + 1)
			r.write(r.a)
		}
		if r.Restart(r.a, 2); r.p.ReplicaOn(r.a).Log.End() != 2 || r.a.Serves() {
			t.Errorf("the new process has %d records, and serves: %t", r.p.ReplicaOn(r.a).Log.End(), r.a.Serves())
		}
		r.run(15*time.Second, r.a, r.b, r.c)
		r.want("b [a b c] 0")
	})
}

func TestAMarkerReachesEachNewLeader(t *testing.T) {
	inRig(t, Settings{MinISR: 2}, func(r *rig) {
		const transactional = 0x10
		r.p.Join(7)
		r.p.Leader().Append(&records.Batch{RecordBatch: kmsg.RecordBatch{ProducerID: 7, Attributes: transactional}})
		r.run(time.Second, r.a, r.b, r.c)
		if r.p.End(7, 0, true); !r.p.IsEnding(7) {
			t.Error("the transaction has ended before the followers have its marker")
		}
		r.run(15*time.Second, r.b, r.c)
		if l := r.p.Leader().Committed(); r.p.IsEnding(7) || l.Stable() != 2 || l.Aborted(0, 2) != nil {
			t.Errorf("the new leader's log is stable up to %d, with the aborts %v", l.Stable(), l.Aborted(0, 2))
		}
	})
}

func TestPowerFailureLosesWhatOnlyOneBrokerHas(t *testing.T) {
	for name, c := range map[string]struct {
		settings Settings
		cached   uint64        // of the three entries
		age      time.Duration // of the last record
		want     int64
	}{
		"the page cache is lost":        {want: 1},
		"a part of it was written":      {cached: 2, want: 2},
		"only the process is killed":    {cached: 3, want: 3},
		"the topic syncs each record":   {settings: Settings{Flush: true}, want: 3},
		"the kernel has written it all": {age: time.Minute, want: 3},
	} {
		t.Run(name, func(t *testing.T) {
			inRig(t, c.settings, func(r *rig) {
				r.a.Wrote(1)
				r.write(r.a)
				r.run(time.Second, r.Members...)
				r.SetLag(r.a, OutOfSync)
				for entry := uint64(2); entry <= 3; entry++ {
					r.a.Wrote(entry)
					r.write(r.a)
				}
				r.run(c.age, r.Members...)
				r.LoseUnsynced(r.a, c.cached)
				if got := r.p.ReplicaOn(r.a).Log.End(); got != c.want {
					r.Errorf("%d records are left; want %d", got, c.want)
				}
			})
		})
	}
}
