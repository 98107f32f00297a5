package main

import (
	"log"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// notes returns a function that returns the notes that were printed since its last call.
func notes(t *testing.T) func() string {
	var text strings.Builder
	usual := log.Writer()
	log.SetOutput(&text)
	t.Cleanup(func() { log.SetOutput(usual) })
	return func() string {
		defer text.Reset()
		_, after, _ := strings.Cut(text.String(), notePrefix)
		return after
	}
}

func alter(ask asker, kind kmsg.ConfigResourceType, resource, name, value string) error {
	r := &kmsg.IncrementalAlterConfigsRequest{Resources: []kmsg.IncrementalAlterConfigsRequestResource{{
		ResourceType: kind, ResourceName: resource,
		Configs: []kmsg.IncrementalAlterConfigsRequestResourceConfig{{Name: name, Value: &value}},
	}}}
	return kerr.ErrorForCode(ask(r).(*kmsg.IncrementalAlterConfigsResponse).Resources[0].ErrorCode)
}

func TestSettingsWithoutEffectGetANote(t *testing.T) {
	printed := notes(t)
	for _, c := range []struct {
		name, value, flag string
		noted             bool
		err               error
	}{
		{"retention.ms", "5", "-any-name=false", false, nil},
		{"preallocate", "true", "-any-name=false", false, nil},
		{"compression.type", "producer", "-any-name=false", false, nil},
		{"compression.type", "gzip", "-any-name=false", true, nil},
		{"delete.retention.ms", "5", "-any-name=false", true, nil},
		{"retention.hours", "5", "-any-name=false", false, kerr.InvalidConfig},
		{"write.caching", "true", "-any-name=true", true, nil},
	} {
		ask := start(t, t.TempDir(), c.flag, "-topic=u:1")
		for _, set := range []func() error{
			func() error { return withTopic(ask, c.name, c.value) },
			func() error { return alter(ask, kmsg.ConfigResourceTypeTopic, "u", c.name, c.value) },
		} {
			if err, note := set(), printed(); err != c.err || strings.Contains(note, c.name) != c.noted {
				t.Errorf("%+v gets the error %v, and the note %q", c, err, note)
			}
		}
	}
	err := alter(start(t, t.TempDir()), kmsg.ConfigResourceTypeBroker, "", "max.connections", "5")
	if note := printed(); err != nil || !strings.Contains(note, "max.connections") {
		t.Errorf("a setting of the brokers gets the error %v, and the note %q", err, note)
	}
}

func TestEachSettingOfTopicsCanBeChangedForAllBrokers(t *testing.T) {
	others := map[string]string{"false": "true", "CreateTime": "LogAppendTime", "delete": "compact"}
	for _, setting := range topicSettings {
		s, err := open(configOf(t, t.TempDir(), "-topic=t:1"))
		if err != nil {
			t.Fatal(err)
		}
		value, got := others[setting.usual], s.cluster.Metadata().Partition("t", 0).Settings
		if value == "" {
			value = "77"
		}
		want := new(*got)
		setting.set(want, value)
		ask := func(r kmsg.Request) kmsg.Response { return askBroker(t, s, s.cluster.Members[0], r) }
		if err := alter(ask, kmsg.ConfigResourceTypeBroker, "", setting.ofBroker, value); err != nil || *got != *want {
			t.Errorf("%s gets the error %v, and leads to %+v; want %+v", setting.ofBroker, err, *got, *want)
		}
	}
}

func TestTransactionsNeedTheirReplicas(t *testing.T) {
	printed, ask := notes(t), start(t, t.TempDir(), "-transaction.state.log.replication.factor=3")
	out := ask(&kmsg.FindCoordinatorRequest{Version: 1, CoordinatorType: transactionKey, CoordinatorKey: "x"})
	errorCode, note := out.(*kmsg.FindCoordinatorResponse).ErrorCode, printed()
	if errorCode != kerr.CoordinatorNotAvailable.Code || !strings.Contains(note, "replication.factor is 3") {
		t.Errorf("a producer gets %s, and the note is %q", said(errorCode), note)
	}
}
