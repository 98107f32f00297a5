package kafka

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/terrella-go/terrella/sim/services/internal/server"
)

// settings are those that the program has as flags, with what checks their values.
var settings = map[string]func(server.Setting) error{
	"cluster.id":                     func(server.Setting) error { return nil },
	"fsync":                          server.Setting.CheckBool,
	"auto.create.topics.enable":      server.Setting.CheckBool,
	"unclean.leader.election.enable": server.Setting.CheckBool,

	"num.partitions":                           positive,
	"message.max.bytes":                        positive,
	"group.min.session.timeout.ms":             positive,
	"group.max.session.timeout.ms":             positive,
	"transaction.max.timeout.ms":               positive,
	"default.replication.factor":               positive,
	"min.insync.replicas":                      positive,
	"offsets.topic.replication.factor":         positive,
	"transaction.state.log.replication.factor": positive,
	"transaction.state.log.min.isr":            positive,
	"broker.session.timeout.ms":                positive,
	"replica.lag.time.max.ms":                  positive,

	"group.initial.rebalance.delay.ms":         notNegative,
	"group.max.size":                           positive,
	"offset.metadata.max.bytes":                notNegative,
	"offsets.retention.minutes":                positive,
	"offsets.retention.check.interval.ms":      positiveLong,
	"producer.id.expiration.ms":                positive,
	"producer.id.expiration.check.interval.ms": positive,
	"transactional.id.expiration.ms":           positive,

	"transaction.remove.expired.transaction.cleanup.interval.ms": positive,

	"log.retention.ms":                limit,
	"log.retention.bytes":             limit,
	"log.retention.check.interval.ms": positive,
	"log.flush.interval.messages":     positiveLong,
	"log.roll.ms":                     limit,
	"log.segment.bytes":               positive,
	"log.cleanup.policy":              oneOf("delete", "compact", "compact,delete", "delete,compact"),
	"log.message.timestamp.type":      oneOf("CreateTime", "LogAppendTime"),
}

func positive(s server.Setting) error {
	if n, err := strconv.ParseInt(s.Value, 10, 32); err != nil || n < 1 {
		return fmt.Errorf("the setting %s is %q; want a number above 0", s.Name, s.Value)
	}
	return nil
}

func positiveLong(s server.Setting) error {
	if n, err := strconv.ParseInt(s.Value, 10, 64); err == nil && n > 0 {
		return nil
	}
	return positive(s)
}

func notNegative(s server.Setting) error {
	if _, err := strconv.ParseUint(s.Value, 10, 31); err != nil {
		return fmt.Errorf("the setting %s is %q; want a number, which may be 0", s.Name, s.Value)
	}
	return nil
}

func limit(s server.Setting) error {
	if n, err := strconv.ParseInt(s.Value, 10, 64); err != nil || n < -1 {
		return fmt.Errorf("the setting %s is %q; want a number, or -1 for no limit", s.Name, s.Value)
	}
	return nil
}

func oneOf(values ...string) func(server.Setting) error {
	return func(s server.Setting) error {
		if !slices.Contains(values, strings.ReplaceAll(s.Value, ", ", ",")) {
			return fmt.Errorf("the setting %s is %q; want one of %q", s.Name, s.Value, values)
		}
		return nil
	}
}

// checkSetting returns an error if the program would refuse a setting.
func checkSetting(s server.Setting) error {
	if check := settings[s.Name]; check != nil {
		return check(s)
	}
	names := slices.Sorted(maps.Keys(settings))
	return fmt.Errorf("this Kafka has no setting %s; it has %s", s.Name, strings.Join(names, ", "))
}

// AddTopic applies the option Topic.
func AddTopic(o *server.Options, name string, partitions int) error {
	t := topic{name: name, partitions: partitions}
	o.More = append(o.More, t)
	return t.check()
}

type topic struct {
	name                 string
	partitions, replicas int    // no replicas for the usual number
	policy               string // of cleanup; "" for the usual one
}

var topicName = regexp.MustCompile(`^[a-zA-Z0-9._-]+$`)

func (t topic) check() error {
	if !topicName.MatchString(t.name) || len(t.name) > 249 || strings.Trim(t.name, ".") == "" {
		return fmt.Errorf("%q is no name of a topic; want letters, digits, dots, hyphens and underscores", t.name)
	}
	if t.partitions < 1 || t.partitions > 10000 {
		return fmt.Errorf("the topic %s has %d partitions; want 1 to 10000", t.name, t.partitions)
	}
	return nil
}

func (t topic) flag() string {
	return fmt.Sprintf("--topic=%s:%d:%d:%s", t.name, t.partitions, t.replicas, t.policy)
}

// SetBrokers applies the option Brokers.
func SetBrokers(o *server.Options, count int) error {
	if o.More = append(o.More, brokerCount(count)); count < 1 || count > 9 {
		return fmt.Errorf("the option Brokers has %d; want 1 to 9", count)
	}
	return nil
}

type brokerCount int
