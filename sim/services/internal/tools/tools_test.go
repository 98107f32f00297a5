package tools

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestParse(t *testing.T) {
	a := Parse(strings.Fields("topic -p 3 --create a --x=1 --x -1 --bare --last"), "create")
	const want = "{[topic a] map[bare:[true] create:[true] last:[true] p:[3] x:[1 -1]]}"
	if got := fmt.Sprint(a); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestUnknownCommandsAreNamed(t *testing.T) {
	tools := map[string]func(context.Context, []string) error{
		"kafka-topics": KafkaTopics, "kafka-broker-api-versions": KafkaBrokerAPIVersions,
		"cub": Cub, "rpk": Rpk, "mc": Mc, "etcdctl": Etcdctl,
	}
	for command, want := range map[string]string{
		"kafka-topics --delete --topic a":    `can't run "--delete --topic a"; it has only --create`,
		"kafka-topics --list --zookeeper z":  "no flag --zookeeper",
		"kafka-topics --list":                "want --bootstrap-server",
		"kafka-broker-api-versions":          "it has only --bootstrap-server",
		"cub kafka-ready -b k 3 20":          "1 broker",
		"cub sr-ready":                       "it has only kafka-ready",
		"rpk acl user create a":              "it has only topic create",
		"rpk topic create a -X user=u":       "no option -X user=u",
		"mc cp a b":                          `can't run "cp a b"`,
		"mc mb a/b --with-lock":              "no flag --with-lock",
		"mc mb alias-that-nobody-has/bucket": "run mc alias set first",
		"etcdctl put a b":                    "it has only endpoint health",
	} {
		args := strings.Fields(command)
		if err := tools[args[0]](t.Context(), args); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want an error with %q", command, err, want)
		}
	}
}

func TestABucketThatExists(t *testing.T) {
	conflict := func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusConflict) }
	store := httptest.NewServer(http.HandlerFunc(conflict))
	defer store.Close()
	t.Setenv("MC_HOST_store", store.URL)
	if Mc(t.Context(), strings.Fields("mc mb store/a")) == nil {
		t.Error("mc mb succeeds")
	}
	if err := Mc(t.Context(), strings.Fields("mc mb -p store/a")); err != nil {
		t.Error(err)
	}
}

func FuzzParse(f *testing.F) {
	f.Add("mb -p --a=b -- c")
	f.Fuzz(func(t *testing.T, line string) {
		a := Parse(strings.Split(line, " "), "p")
		for _, name := range a.Others("") {
			a.Value(name)
		}
	})
}

func FuzzReadTopics(f *testing.F) {
	f.Add([]byte(message{}.int32(0).int32(0).int32(1).int16(0).text("t").int32(1 << 30)))
	f.Fuzz(func(t *testing.T, response []byte) {
		if topics, _ := readTopics(&fieldReader{data: response}); len(topics) > len(response) {
			t.Errorf("%q has %d topics", response, len(topics))
		}
	})
}
