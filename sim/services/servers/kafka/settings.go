package main

import (
	"fmt"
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

// checkSetting returns an error for a value that a topic's setting can't have.
func checkSetting(name string, value *string) error {
	for _, t := range topicSettings {
		if t.name == name && value != nil && !t.set(new(cluster.Settings), strings.TrimSpace(*value)) {
			return fmt.Errorf("the setting %s can't be %q", name, *value)
		}
	}
	return nil
}

// settingsOf returns the settings of a topic. Its own come before those of the brokers, which clients can change too.
func (s *server) settingsOf(topic string) (all cluster.Settings, err error) {
	resource := kmsg.DescribeConfigsRequestResource{ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: topic}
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
	if hasBadSetting(request) {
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

func hasBadSetting(request kmsg.Request) (bad bool) {
	switch r := request.(type) {
	case *kmsg.AlterConfigsRequest:
		for _, resource := range r.Resources {
			for _, c := range resource.Configs {
				bad = bad || checkSetting(c.Name, c.Value) != nil
			}
		}
	case *kmsg.IncrementalAlterConfigsRequest:
		for _, resource := range r.Resources {
			for _, c := range resource.Configs {
				bad = bad || c.Op != kmsg.IncrementalAlterConfigOpDelete && checkSetting(c.Name, c.Value) != nil
			}
		}
	}
	return bad
}
