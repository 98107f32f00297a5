package main

import (
	"cmp"
	"fmt"
	"log"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/terrella-go/terrella/sim/services/servers/kafka/internal/cluster"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// A topicSetting is one that has an effect here. The names and defaults are those of "Topic Configs" in Kafka's manual.
type topicSetting struct {
	name, ofBroker, usual string
	// set reports whether it could take the value.
	set func(s *cluster.Settings, value string) bool
}

const unclean = "unclean.leader.election.enable"

var topicSettings = []topicSetting{
	{"min.insync.replicas", "min.insync.replicas", "1", func(s *cluster.Settings, v string) bool {
		return setNumber(&s.MinISR, v, 1)
	}},
	{unclean, unclean, "false", func(s *cluster.Settings, v string) bool {
		s.Unclean = strings.EqualFold(v, "true")
		return s.Unclean || strings.EqualFold(v, "false")
	}},
	{"max.message.bytes", "message.max.bytes", "1048588", func(s *cluster.Settings, v string) bool {
		return setNumber(&s.MaxMessage, v, 0)
	}},
	{"message.timestamp.type", "log.message.timestamp.type", "CreateTime", func(s *cluster.Settings, v string) bool {
		s.AppendTime = v == "LogAppendTime"
		return s.AppendTime || v == "CreateTime"
	}},
	{"cleanup.policy", "log.cleanup.policy", "delete", func(s *cluster.Settings, v string) bool {
		words := strings.Fields(strings.ReplaceAll(v, ",", " "))
		s.Delete, s.Compact = slices.Contains(words, "delete"), slices.Contains(words, "compact")
		return !slices.ContainsFunc(words, func(word string) bool { return word != "delete" && word != "compact" })
	}},
	{"retention.ms", "log.retention.ms", "604800000", func(s *cluster.Settings, v string) bool {
		return setNumber(&s.Time, v, -1)
	}},
	{"retention.bytes", "log.retention.bytes", "-1", func(s *cluster.Settings, v string) bool {
		return setNumber(&s.Bytes, v, -1)
	}},
	{"flush.messages", "log.flush.interval.messages", noLimit, func(s *cluster.Settings, v string) bool {
		var every int64
		ok := setNumber(&every, v, 1)
		s.Flush = every == 1
		return ok
	}},
	{"segment.ms", "log.roll.ms", "604800000", func(s *cluster.Settings, v string) bool {
		return setNumber(&s.SegmentTime, v, 1)
	}},
	{"segment.bytes", "log.segment.bytes", "1073741824", func(s *cluster.Settings, v string) bool {
		return setNumber(&s.SegmentBytes, v, 14)
	}},
}

func setNumber[T int | int64](to *T, text string, least int64) bool {
	n, err := strconv.ParseInt(text, 10, 64)
	if err == nil && n >= least {
		*to = T(n)
	}
	return err == nil && n >= least
}

// idleSettings are those of a topic, or of a broker, whose effect no client can tell.
var idleSettings = strings.Fields(`index.interval.bytes preallocate file.delete.delay.ms
	leader.replication.throttled.replicas follower.replication.throttled.replicas`)

// otherSettings are the remaining ones of Kafka's topics (TopicConfig.java). They have no effect. Some have the value
// that describes what the fake does anyway.
var otherSettings = map[string]string{
	"compression.type":       "producer",
	"compression.gzip.level": "", "compression.lz4.level": "", "compression.zstd.level": "",
	"delete.retention.ms":   "",
	"min.compaction.lag.ms": "0", "max.compaction.lag.ms": "", "min.cleanable.dirty.ratio": "",
	"flush.ms": "", "segment.jitter.ms": "0", "segment.index.bytes": "",
	"message.format.version": "", "message.downconversion.enable": "", "message.timestamp.difference.max.ms": noLimit,
	"message.timestamp.before.max.ms": noLimit, "message.timestamp.after.max.ms": noLimit,
	"remote.storage.enable": "false", "local.retention.ms": "-2", "local.retention.bytes": "-2",
	"remote.log.copy.disable": "false", "remote.log.delete.on.disable": "false",
}

const noLimit = "9223372036854775807"

// notePrefix begins a line of the log that the test's output has to show. Package sim/services/internal/kafka looks
// for it.
const notePrefix = "note: "

// checkSetting returns an error for a setting that a client can't give to a topic or a broker. It prints a note for one
// that has no effect, although a client could tell.
func (s *server) checkSetting(of kmsg.ConfigResourceType, name string, value *string) error {
	isTopic, text := of == kmsg.ConfigResourceTypeTopic, strings.TrimSpace(*cmp.Or(value, new("")))
	for _, t := range topicSettings {
		if isTopic && name == t.name || !isTopic && name == t.ofBroker {
			if value != nil && !t.set(new(cluster.Settings), text) {
				return fmt.Errorf("the setting %s can't be %q", name, *value)
			}
			return nil
		}
	}
	switch anyway, known := otherSettings[name]; {
	case slices.Contains(idleSettings, name), value == nil, known && text == anyway:
	case !isTopic:
		log.Printf("%sthe broker setting %s has no effect when a client changes it", notePrefix, name)
	case known || s.anyName || strings.HasPrefix(name, "confluent."):
		log.Printf("%sthe topic setting %s has no effect", notePrefix, name)
	default:
		return fmt.Errorf("a topic has no setting %s", name)
	}
	return nil
}

// settingsOf returns the settings of a topic. Its own come before those of the brokers, which clients can change too.
func (s *server) settingsOf(topic string) (all cluster.Settings, err error) {
	resource := kmsg.DescribeConfigsRequestResource{ResourceType: kmsg.ConfigResourceTypeBroker, ResourceName: "0"}
	response, err := s.ask(&kmsg.DescribeConfigsRequest{
		Version: 1, Resources: []kmsg.DescribeConfigsRequestResource{resource},
	})
	if err != nil {
		return all, err
	}
	given, own := response.(*kmsg.DescribeConfigsResponse).Resources[0].Configs, s.fake.TopicInfo(topic).Configs
	for _, t := range topicSettings {
		values := []*string{s.usual[t.name]}
		for _, c := range given {
			if c.Name == t.ofBroker && c.Source == kmsg.ConfigSourceDynamicBrokerConfig {
				values = append(values, c.Value)
			}
		}
		for _, value := range append(values, own[t.name]) {
			if value != nil {
				t.set(&all, strings.TrimSpace(*value))
			}
		}
	}
	return all, nil
}

// alterConfigs has kfake change settings, and has them take effect.
func (s *server) alterConfigs(request kmsg.Request) (kmsg.Response, error) {
	if s.hasBadSetting(request) {
		return s.ask(request, refuseAll(kerr.InvalidConfig))
	}
	response, err := s.ask(request)
	topics := s.cluster.Metadata().Topics
	for _, name := range slices.Sorted(maps.Keys(topics)) {
		if err == nil {
			*topics[name][0].Settings, err = s.settingsOf(name)
		}
	}
	s.cluster.Reconsider()
	return response, err
}

func (s *server) hasBadSetting(request kmsg.Request) (bad bool) {
	switch r := request.(type) {
	case *kmsg.AlterConfigsRequest:
		for _, resource := range r.Resources {
			for _, c := range resource.Configs {
				bad = bad || s.checkSetting(resource.ResourceType, c.Name, c.Value) != nil
			}
		}
	case *kmsg.IncrementalAlterConfigsRequest:
		for _, resource := range r.Resources {
			for _, c := range resource.Configs {
				if c.Op != kmsg.IncrementalAlterConfigOpDelete {
					bad = bad || s.checkSetting(resource.ResourceType, c.Name, c.Value) != nil
				}
			}
		}
	}
	return bad
}
