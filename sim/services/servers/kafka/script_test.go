package main

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/terrella-go/terrella/sim/services/servers/kafka/internal/cluster"
	"github.com/terrella-go/terrella/sim/services/servers/kafka/internal/records/recordstest"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// A script tests the coordinators. Its steps have semicolons or line breaks between them. A step is a command, the name
// of a client, and arguments; then comes "->" and the answer, unless that is "ok". Steps that begin with a hyphen are
// flags of the server, and must come first.
//
// All clients use the transactional ID x, the group g, and the topics t and u. A transaction may take a minute, a
// session lasts 10 s, and a step of a rebalance 30 s. The first rebalance has no delay.
type script struct {
	t       *testing.T
	s       *server
	config  config
	clients map[string]*actor
}

// An actor is a producer and a member.
type actor struct {
	instance
	sequence, generation int32
	member               string
	static               *string
	answer               chan kmsg.Response
}

const threeBrokers = `-members=[{"ID":1,"Broker":true},{"ID":2,"Broker":true},{"ID":3,"Broker":true}]` +
	";-default.replication.factor=3;"

func runScripts(t *testing.T, scripts map[string]string) {
	for _, name := range slices.Sorted(maps.Keys(scripts)) {
		t.Run(name, func(t *testing.T) { synctest.Test(t, func(t *testing.T) { runScript(t, scripts[name]) }) })
	}
}

func runScript(t *testing.T, text string) {
	steps := strings.FieldsFunc(strings.ReplaceAll(text, "\t", ""), func(r rune) bool { return r == ';' || r == '\n' })
	flags := []string{"-topic=t:1", "-topic=u:1", "-group.initial.rebalance.delay.ms=0"}
	for ; strings.HasPrefix(strings.TrimSpace(steps[0]), "-"); steps = steps[1:] {
		flags = append(flags, strings.TrimSpace(steps[0]))
	}
	c := &script{t: t, config: configOf(t, t.TempDir(), flags...), clients: make(map[string]*actor)}
	c.start()
	defer c.stop()
	for i, step := range steps {
		command, want, _ := strings.Cut(step, "->")
		if got := c.do(append(strings.Fields(command), "", "")); got != cmp.Or(strings.TrimSpace(want), "ok") {
			t.Fatalf("step %d, %q, gets %s", i+1, strings.TrimSpace(step), got)
		}
	}
}

func (c *script) start() {
	var err error
	if c.s, err = open(c.config); err != nil {
		c.t.Fatal(err)
	}
}

func (c *script) stop() {
	c.s.mu.Lock()
	defer c.s.mu.Unlock()
	for _, g := range c.s.groups {
		g.unload()
	}
	for _, p := range c.s.producers {
		p.open.stop()
	}
	c.s.fake.Close()
	c.s.pipe.conn.Close()
}

func (c *script) ofGroup(r kmsg.Request) kmsg.Response {
	return askBroker(c.t, c.s, c.s.partitionOf(groupKey, "g").Leader().On, r)
}

func (c *script) ofTransaction(r kmsg.Request) kmsg.Response {
	return askBroker(c.t, c.s, c.s.partitionOf(transactionKey, "x").Leader().On, r)
}

func (c *script) ofTopic(topic string, r kmsg.Request) kmsg.Response {
	return askBroker(c.t, c.s, c.s.cluster.Metadata().Partition(topic, 0).Leader().On, r)
}

// said returns the name of an error, or else a value, or "ok".
func said(errorCode int16, value ...any) string {
	if errorCode != 0 {
		return kerr.TypedErrorForCode(errorCode).Message
	}
	return cmp.Or(fmt.Sprint(value...), "ok")
}

func (c *script) do(words []string) string {
	command, name, args := words[0], words[1], words[2:]
	if c.clients[name] == nil {
		c.clients[name] = &actor{instance: noInstance, generation: -1}
	}
	a := c.clients[name]
	if answer := cmp.Or(c.produce(command, a, args), c.consume(command, a, args)); answer != "" {
		return answer
	}
	all := &c.s.cluster
	switch command {
	case "wait":
		d, _ := time.ParseDuration(name)
		time.Sleep(d)
		synctest.Wait()
	case "restart":
		c.stop()
		c.start()
	case "copy": // a client gets a twin, which remembers what it has now
		c.clients[args[0]] = new(*c.clients[name])
	case "replicate":
		for _, m := range all.Members {
			for _, from := range all.Members {
				number, _ := from.News()
				all.Hear(m, from, number)
			}
		}
	case "move": // both coordinators
		group, transaction := c.s.partitionOf(groupKey, "g"), c.s.partitionOf(transactionKey, "x")
		all.Move(nil, map[*cluster.Partition]*cluster.Member{
			group: group.Replicas[1].On, transaction: transaction.Replicas[1].On,
		})
		all.InformAll()
	case "exhaust": // all epochs but the last
		c.s.producers["x"].Epoch = lastEpoch - 1
	case "recreate":
		c.ofGroup(&kmsg.DeleteTopicsRequest{TopicNames: []string{name}})
		c.ofGroup(createTopic(name, 1))
	default:
		return "no such command"
	}
	return "ok"
}

// produce carries out a command of a producer, or returns "". The argument "old" chooses an old version.
func (c *script) produce(command string, a *actor, args []string) string {
	version := func(old, present int16) int16 {
		if slices.Contains(args, "old") {
			return old
		}
		return present
	}
	switch command {
	case "init", "bump": // the second names the epoch that the producer has
		r := &kmsg.InitProducerIDRequest{
			Version: version(3, 5), TransactionalID: new("x"), TransactionTimeoutMillis: 60000,
		}
		if r.ProducerID, r.ProducerEpoch = -1, -1; command == "bump" {
			r.ProducerID, r.ProducerEpoch = a.id, a.epoch
		}
		if d, err := time.ParseDuration(args[0]); err == nil {
			r.TransactionTimeoutMillis = int32(d.Milliseconds())
		} else if args[0] == "plain" {
			r.TransactionalID = nil
		}
		out := c.ofTransaction(r).(*kmsg.InitProducerIDResponse)
		if out.ErrorCode == 0 {
			a.instance, a.sequence = instance{out.ProducerID, out.ProducerEpoch}, 0
		}
		return said(out.ErrorCode, "epoch ", out.ProducerEpoch)
	case "add":
		r := &kmsg.AddPartitionsToTxnRequest{
			Version: version(1, 3), TransactionalID: "x", ProducerID: a.id, ProducerEpoch: a.epoch,
		}
		for topic := range strings.SplitSeq(args[0], ",") {
			r.Topics = append(r.Topics, kmsg.AddPartitionsToTxnRequestTopic{Topic: topic, Partitions: []int32{0}})
		}
		return said(c.ofTransaction(r).(*kmsg.AddPartitionsToTxnResponse).Topics[0].Partitions[0].ErrorCode)
	case "add-group":
		r := &kmsg.AddOffsetsToTxnRequest{
			Version: version(1, 3), TransactionalID: "x", ProducerID: a.id, ProducerEpoch: a.epoch, Group: "g",
		}
		return said(c.ofTransaction(r).(*kmsg.AddOffsetsToTxnResponse).ErrorCode)
	case "commit", "abort":
		r := &kmsg.EndTxnRequest{
			Version: version(1, 3), TransactionalID: "x", ProducerID: a.id, ProducerEpoch: a.epoch,
			Commit: command == "commit",
		}
		return said(c.ofTransaction(r).(*kmsg.EndTxnResponse).ErrorCode)
	case "write", "send": // the second is outside of a transaction
		b := kmsg.RecordBatch{ProducerID: a.id, ProducerEpoch: a.epoch, FirstSequence: a.sequence}
		if b.MaxTimestamp = time.Now().UnixMilli(); command == "write" {
			b.Attributes = 0x10
		}
		batch := []kmsg.ProduceRequestTopicPartition{{Records: recordstest.Batch(b, "key")}}
		out := c.ofTopic("t", &kmsg.ProduceRequest{
			Version: version(10, 11), TransactionID: new("x"), Acks: leaderAck,
			Topics: []kmsg.ProduceRequestTopic{{Topic: "t", Partitions: batch}},
		}).(*kmsg.ProduceResponse).Topics[0].Partitions[0]
		if out.ErrorCode == 0 {
			a.sequence++
		}
		return said(out.ErrorCode, "at ", out.BaseOffset)
	case "offer": // an offset in a transaction
		at, _ := strconv.ParseInt(args[0], 10, 64)
		offsets := []kmsg.TxnOffsetCommitRequestTopicPartition{{Offset: at}}
		return said(c.ofGroup(&kmsg.TxnOffsetCommitRequest{
			Version: version(3, 4), TransactionalID: "x", ProducerID: a.id, ProducerEpoch: a.epoch, Group: "g",
			Generation: a.generation, MemberID: a.member, InstanceID: a.static,
			Topics: []kmsg.TxnOffsetCommitRequestTopic{{Topic: "t", Partitions: offsets}},
		}).(*kmsg.TxnOffsetCommitResponse).Topics[0].Partitions[0].ErrorCode)
	case "transaction":
		r := &kmsg.DescribeTransactionsRequest{TransactionalIDs: []string{"x"}}
		out := c.ofTransaction(r).(*kmsg.DescribeTransactionsResponse).TransactionStates[0]
		listed := c.ofTransaction(&kmsg.ListTransactionsRequest{StateFilters: []string{out.State}})
		if n := len(listed.(*kmsg.ListTransactionsResponse).TransactionStates); n != 1 && out.ErrorCode == 0 {
			return "not listed"
		}
		return said(out.ErrorCode, out.State)
	case "read":
		out := fetchCommitted(func(r kmsg.Request) kmsg.Response { return c.ofTopic("t", r) })
		return said(out.ErrorCode, "up to ", out.LastStableOffset, ", ", len(out.AbortedTransactions), " aborted")
	}
	return ""
}

func fetchCommitted(ask asker) kmsg.FetchResponseTopicPartition {
	partitions := []kmsg.FetchRequestTopicPartition{{PartitionMaxBytes: 1e6}}
	asked := []kmsg.FetchRequestTopic{{Topic: "t", Partitions: partitions}}
	r := &kmsg.FetchRequest{Version: 5, IsolationLevel: readCommitted, MaxBytes: 1e6, Topics: asked}
	return ask(r).(*kmsg.FetchResponse).Topics[0].Partitions[0]
}

// consume carries out a command of a member, or returns "".
func (c *script) consume(command string, a *actor, args []string) string {
	option := func(name, usual string) string {
		for _, arg := range args {
			if value, ok := strings.CutPrefix(arg, name+"="); ok {
				return value
			}
		}
		return usual
	}
	switch command {
	case "join":
		version, _ := strconv.Atoi(option("version", "3")) // it needs no second request for its ID
		if static := option("static", ""); static != "" {
			a.static = &static
		}
		if a.static != nil {
			version = max(version, 5)
		}
		milliseconds := func(text string) int32 {
			d, _ := time.ParseDuration(text)
			return int32(d.Milliseconds())
		}
		r := &kmsg.JoinGroupRequest{
			Version: int16(version), Group: option("group", "g"), MemberID: option("id", a.member),
			InstanceID:   a.static,
			ProtocolType: option("type", consumers), SessionTimeoutMillis: milliseconds(option("session", "10s")),
			RebalanceTimeoutMillis: milliseconds(option("rebalance", "30s")),
		}
		subscription := (&kmsg.ConsumerMemberMetadata{Topics: []string{option("topic", "t")}}).AppendTo(nil)
		for name := range strings.SplitSeq(option("protocols", "range"), ",") {
			r.Protocols = append(r.Protocols, kmsg.JoinGroupRequestProtocol{Name: name, Metadata: subscription})
		}
		return c.begin(a, r)
	case "sync": // each member is assigned its own name
		r := &kmsg.SyncGroupRequest{
			Version: 5, Group: "g", MemberID: a.member, InstanceID: a.static, Generation: a.generation,
		}
		if protocol := option("protocol", ""); protocol != "" {
			r.Protocol = &protocol
		}
		for _, name := range slices.Sorted(maps.Keys(c.clients)) {
			one := kmsg.NewSyncGroupRequestGroupAssignment()
			one.MemberID, one.MemberAssignment = c.clients[name].member, []byte(name)
			r.GroupAssignment = append(r.GroupAssignment, one)
		}
		return c.begin(a, r)
	case "answer":
		return c.answer(a)
	case "beat": // for some time, every 5 s
		r := &kmsg.HeartbeatRequest{
			Version: 3, Group: "g", MemberID: a.member, InstanceID: a.static, Generation: a.generation,
		}
		for left, _ := time.ParseDuration(args[0]); ; left -= 5 * time.Second {
			if out := c.ofGroup(r).(*kmsg.HeartbeatResponse); left <= 0 {
				return said(out.ErrorCode)
			}
			time.Sleep(min(left, 5*time.Second))
			synctest.Wait()
		}
	case "leave":
		members := []kmsg.LeaveGroupRequestMember{{MemberID: option("id", a.member), InstanceID: a.static}}
		out := c.ofGroup(&kmsg.LeaveGroupRequest{Version: 3, Group: "g", Members: members}).(*kmsg.LeaveGroupResponse)
		return said(out.Members[0].ErrorCode)
	case "group":
		out := c.ofGroup(&kmsg.DescribeGroupsRequest{Groups: []string{"g"}}).(*kmsg.DescribeGroupsResponse).Groups[0]
		listed := c.ofGroup(&kmsg.ListGroupsRequest{Version: 4, StatesFilter: []string{strings.ToLower(out.State)}})
		if n := len(listed.(*kmsg.ListGroupsResponse).Groups); n != 1 && out.State != dead {
			return "not listed"
		}
		return said(out.ErrorCode, out.State, " with ", len(out.Members))
	case "delete-group":
		out := c.ofGroup(&kmsg.DeleteGroupsRequest{Groups: []string{"g"}})
		return said(out.(*kmsg.DeleteGroupsResponse).Groups[0].ErrorCode)
	case "store": // an offset
		at, _ := strconv.ParseInt(args[0], 10, 64)
		r := &kmsg.OffsetCommitRequest{
			Version: 7, Group: "g", MemberID: a.member, InstanceID: a.static, Generation: a.generation,
		}
		if d, err := time.ParseDuration(option("keep", "")); err == nil {
			r.Version, r.RetentionTimeMillis = 2, d.Milliseconds()
		}
		offsets := []kmsg.OffsetCommitRequestTopicPartition{{Offset: at, Metadata: new(option("text", ""))}}
		r.Topics = []kmsg.OffsetCommitRequestTopic{{Topic: option("topic", "t"), Partitions: offsets}}
		return said(c.ofGroup(r).(*kmsg.OffsetCommitResponse).Topics[0].Partitions[0].ErrorCode)
	case "offset", "stable-offset":
		asked := []kmsg.OffsetFetchRequestGroupTopic{{Topic: "t", Partitions: []int32{0}}}
		out := c.ofGroup(&kmsg.OffsetFetchRequest{
			Version: 8, Groups: []kmsg.OffsetFetchRequestGroup{{Group: "g", Topics: asked}},
			RequireStable: command != "offset",
		}).(*kmsg.OffsetFetchResponse).Groups[0].Topics[0].Partitions[0]
		return said(out.ErrorCode, out.Offset)
	case "offsets":
		var all []string
		out := c.ofGroup(&kmsg.OffsetFetchRequest{Version: 7, Group: "g"})
		for _, t := range out.(*kmsg.OffsetFetchResponse).Topics {
			all = append(all, fmt.Sprint(t.Topic, "=", t.Partitions[0].Offset))
		}
		return fmt.Sprint(all)
	case "delete-offset":
		asked := []kmsg.OffsetDeleteRequestTopic{{Topic: "t", Partitions: []kmsg.OffsetDeleteRequestTopicPartition{{}}}}
		out := c.ofGroup(&kmsg.OffsetDeleteRequest{Group: "g", Topics: asked}).(*kmsg.OffsetDeleteResponse)
		if out.ErrorCode != 0 {
			return said(out.ErrorCode)
		}
		return said(out.Topics[0].Partitions[0].ErrorCode)
	}
	return ""
}

// begin sends a request that may have to wait for other members.
func (c *script) begin(a *actor, r kmsg.Request) string {
	answer := make(chan kmsg.Response, 1)
	go func() { answer <- c.ofGroup(r) }()
	a.answer = answer
	return c.answer(a)
}

func (c *script) answer(a *actor) string {
	if synctest.Wait(); len(a.answer) == 0 {
		return "waits"
	}
	response := <-a.answer
	if r, ok := response.(*kmsg.SyncGroupResponse); ok {
		return said(r.ErrorCode, "has ", string(r.MemberAssignment))
	}
	r := response.(*kmsg.JoinGroupResponse)
	if r.ErrorCode == 0 || r.ErrorCode == kerr.MemberIDRequired.Code {
		a.member, a.generation = r.MemberID, r.Generation
	}
	text := fmt.Sprint("generation ", r.Generation)
	if r.LeaderID == r.MemberID {
		text += fmt.Sprint(" leads ", len(r.Members))
	}
	if r.SkipAssignment {
		text += " and skips"
	}
	if r.ErrorCode == 0 && *r.Protocol != "range" {
		text += " by " + *r.Protocol
	}
	return said(r.ErrorCode, text)
}
