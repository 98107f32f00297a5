package kafka

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/stack/image"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services/internal/goserver"
	"github.com/terrella-go/terrella/sim/services/internal/server"
	"github.com/terrella-go/terrella/sim/services/internal/tools"
)

// redpandaSettings has Kafka's names for those of Redpanda.
var redpandaSettings = map[string]string{
	"auto_create_topics_enabled": "auto.create.topics.enable", "default_topic_partitions": "num.partitions",
	"default_topic_replications": "default.replication.factor", "kafka_batch_max_bytes": "message.max.bytes",
	"group_min_session_timeout_ms": "group.min.session.timeout.ms",
	"group_max_session_timeout_ms": "group.max.session.timeout.ms",
}

// Redpanda reads a service with an image of Redpanda.
func Redpanda(r *goserver.Reader) {
	// Compose files often have a flag and its value in one element.
	r.Args = strings.Fields(strings.Join(r.Args, " "))
	// The image's entrypoint is rpk, so a job needs only its arguments.
	if args := r.Args; len(args) > 0 && (args[0] == "topic" || args[0] == "cluster") {
		job := func(ctx context.Context) error { return Rpk(ctx, append([]string{"rpk"}, args...)) }
		r.Result.Start = func(w *sim.World, c control.Container) *sim.Node {
			c.Steps = []control.Step{{Func: job}}
			return control.OfWorld(w).StartContainer(c)
		}
		return
	}
	a := tools.Parse(r.Arguments("entrypoint.sh", "rpk", "redpanda", "start"), "overprovisioned check")
	if len(a.Words) > 0 {
		r.RefuseCommand(r.Args)
	}
	node, cluster := readYAML(r, "redpanda.yaml"), readYAML(r, ".bootstrap.yaml")
	listeners := func(flag, variable, list string) string {
		return cmp.Or(strings.Join(a.Flags[flag], ","), r.Vars[variable], listenersIn(node, "redpanda."+list))
	}
	p := properties{
		"listeners": listeners("kafka-addr", "REDPANDA_KAFKA_ADDRESS", "kafka_api"),
		"advertised.listeners": cmp.Or(
			listeners("advertise-kafka-addr", "REDPANDA_ADVERTISE_KAFKA_ADDRESS", "advertised_kafka_api"), "127.0.0.1:9092"),
	}
	set := func(key, name, value string) {
		if goserver.ContainsAny(name, "sasl tls authorization authentication require_auth") &&
			value != "false" && value != "none" {
			r.Problem(key, "it sets %s, but the fake has only PLAINTEXT, and allows everything", name)
		} else if !knownToNode.MatchString(name) {
			p[cmp.Or(redpandaSettings[name], name)] = value
		}
	}
	for _, name := range slices.Sorted(maps.Keys(cluster)) {
		set("volumes", name, cluster[name])
	}
	hasSeeds := a.Value("seeds") != "" || r.Vars["REDPANDA_SEEDS"] != ""
	for _, name := range slices.Sorted(maps.Keys(node)) {
		hasSeeds = hasSeeds || strings.HasPrefix(name, "redpanda.seed_servers.")
		if strings.Contains(name, ".") { // Redpanda reads only what is in a section
			set("volumes", strings.TrimPrefix(name, "redpanda."), node[name])
		}
	}
	for _, flag := range a.Flags["set"] {
		name, value, _ := strings.Cut(strings.TrimPrefix(flag, "redpanda."), "=")
		set("command", name, value)
		if knownToNode.MatchString(name) {
			p[name] = value // only the file's have been read, so this gets a note
		}
	}
	for _, name := range a.Others(`kafka-addr advertise-kafka-addr set seeds smp memory reserve-memory overprovisioned
		check node-id mode rpc-addr advertise-rpc-addr default-log-level`) {
		p["--"+name] = ""
	}
	if hasSeeds {
		r.Problem("command",
			"it joins a cluster, but the fake replicates as Kafka does; keep one broker and skip the others")
	}
	if r.Vars["RP_BOOTSTRAP_USER"] != "" {
		r.Problem("environment", "it has RP_BOOTSTRAP_USER, but the fake has no users")
	}
	p.runs(r, server.Setting{Name: "any-name", Value: "true"})
	r.Note("it has no admin API, no schema registry and no HTTP proxy")
	r.Result.Log = &image.Log{Ready: []string{"Started Kafka API server", "Successfully started Redpanda!"}}

	missing := func(name, flag, list, usual string, probes map[string]image.Answer) {
		all := cmp.Or(strings.Join(a.Flags[flag], ","), listenersIn(node, list), ":"+usual)
		for _, e := range (properties{list: all}).endpoints(new(goserver.Reader), list) {
			r.Result.Missing = append(r.Result.Missing, image.MissingAPI{Name: name, Port: e.port, Probes: probes})
		}
	}
	missing("Redpanda's admin API", "", "redpanda.admin", "9644", map[string]image.Answer{
		"/":                {Status: http.StatusNotFound, Body: `{"message": "Not found", "code": 404}`},
		"/v1/status/ready": {Status: http.StatusOK, Body: `{"status": "ready"}`},
	})
	missing("Redpanda's schema registry", "schema-registry-addr", "schema_registry.schema_registry_api", "8081", nil)
	missing("Redpanda's HTTP proxy", "pandaproxy-addr", "pandaproxy.pandaproxy_api", "8082", nil)
}

// knownToNode matches the settings of redpanda.yaml that are honoured, or that no client of Kafka notices.
var knownToNode = regexp.MustCompile(`^(?:(?:advertised_)?(?:kafka_api|rpc_api)|rpc_server|admin|rpk|` +
	`(?:schema_registry|pandaproxy)(?:_client)?)\.|^(?:data_directory|developer_mode|node_id)$`)

// readYAML returns the settings in one of the service's files, or nil.
func readYAML(r *goserver.Reader, name string) map[string]string {
	text, _ := r.File(name)
	values, err := goserver.ParseYAML(text)
	if err != nil {
		r.Problem("volumes", "the fake can't read %s: %v", name, err)
	}
	return values
}

// listenersIn returns a list of redpanda.yaml in the form of Kafka's settings. A single listener needs no list.
func listenersIn(node map[string]string, list string) string {
	var all []string
	add := func(at string) bool {
		port, ok := node[at+".port"]
		if ok {
			all = append(all, cmp.Or(node[at+".name"], "PLAINTEXT")+"://"+net.JoinHostPort(node[at+".address"], port))
		}
		return ok
	}
	add(list)
	for i := 0; add(fmt.Sprint(list, ".", i)); i++ {
	}
	return strings.Join(all, ",")
}
