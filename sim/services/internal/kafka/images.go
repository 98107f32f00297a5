package kafka

import (
	"cmp"
	"fmt"
	"maps"
	"net"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/stack/image"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/sim/services/internal/goserver"
	"github.com/terrella-go/terrella/sim/services/internal/server"
)

// properties are the settings of a broker, by Kafka's names.
type properties map[string]string

// Each setting of a broker is of one of four kinds. Those in the table settings take effect in the program, and
// readProperties do here. No client can tell the effect of idleProperties. All others get a note. Both lists have
// patterns for path.Match.
const (
	readProperties = `node.id broker.id process.roles kraft.cluster.id zookeeper.connect port listeners
		controller.quorum.voters controller.quorum.bootstrap.servers controller.listener.names
		listener.security.protocol.map advertised.listeners advertised.host.name advertised.port
		create.topics create.topics.separator`
	idleProperties = `enable.kraft kraft.mode inter.broker.listener.name security.inter.broker.protocol
		zookeeper.protocol zookeeper.connection.timeout.ms log.dir log.dirs metadata.log.dir
		*.threads *.threads.per.data.dir num.replica.fetchers socket.*.buffer.bytes
		offsets.topic.num.partitions offsets.topic.segment.bytes offsets.topic.compression.codec
		transaction.state.log.num.partitions transaction.state.log.segment.bytes share.coordinator.*
		opts *.opts jmx.* log4j.* tools.log4j.* metric.reporters metrics.* rest.*
		confluent.metrics.* confluent.support.* confluent.*.replication.factor confluent.*.min.isr`
)

func matches(name, patterns string) bool {
	return slices.ContainsFunc(strings.Fields(patterns), func(pattern string) bool {
		ok, _ := path.Match(pattern, name) // the patterns are well formed
		return ok
	})
}

// ConfluentLocal reads a service with the image confluentinc/confluent-local.
func ConfluentLocal(r *goserver.Reader) {
	readBroker(r, properties{
		"listeners":            "PLAINTEXT://:29092,CONTROLLER://:29093,PLAINTEXT_HOST://:9092",
		"advertised.listeners": "PLAINTEXT://localhost:29092,PLAINTEXT_HOST://localhost:9092",
	})
	r.Result.Missing = []image.MissingAPI{{Name: "Confluent's REST proxy", Port: "8082"}}
	r.Result.Log.Ready = append(r.Result.Log.Ready, "INFO Server started, listening for requests...")
}

// Read reads a service with an image of Apache Kafka.
func Read(r *goserver.Reader) {
	text, _ := r.File("server.properties")
	p := properties(goserver.ParseProperties(text))
	// Apache's images have a file of their own, which any variable replaces.
	isSetting := func(variable string) bool { return strings.HasPrefix(variable, "KAFKA_") }
	if strings.Contains(r.Image, "apache/") && len(p) == 0 && !slices.ContainsFunc(r.Env, isSetting) {
		p["advertised.listeners"] = "PLAINTEXT://localhost:9092"
	}
	readBroker(r, p)
}

// readBroker adds the variables of a service to some settings, and has the service run such a broker.
func readBroker(r *goserver.Reader, p properties) {
	args := r.Arguments("run", "run.sh", "entrypoint.sh", "start-kafka.sh", "__cacert_entrypoint.sh")
	if len(args) > 0 {
		r.RefuseCommand(args)
	}
	dotted := strings.NewReplacer("___", "-", "__", "_", "_", ".")
	for _, variable := range slices.Sorted(maps.Keys(r.Vars)) {
		value := r.Vars[variable]
		if name, ok := strings.CutPrefix(variable, "KAFKA_"); ok && value != "" {
			p[strings.ToLower(dotted.Replace(strings.TrimPrefix(name, "CFG_")))] = value
		} else if variable == "CLUSTER_ID" {
			p["cluster.id"] = value
		} else if strings.HasSuffix(variable, "_COMMAND") {
			r.Problem("environment", "%s would run a command of the image", variable)
		}
	}
	if id := p["kraft.cluster.id"]; id != "" {
		p["cluster.id"] = id
	}
	p.runs(r)
	r.Result.Log = p.imageLog(r.Result.Member.(*service))
}

// imageLog returns what a broker prints when it is up. If the settings don't tell whether it has a ZooKeeper, it gets
// the lines of both kinds.
func (p properties) imageLog(s *service) *image.Log {
	log := new(image.Log)
	add := func(format string, args ...any) { log.Ready = append(log.Ready, "INFO "+fmt.Sprintf(format, args...)) }
	for _, l := range s.Listeners {
		add("Awaiting socket connections on 0.0.0.0:%s.", l.Port)
	}
	withZooKeeper, withKRaft := s.ID, s.ID
	if s.ID < 0 {
		withZooKeeper, withKRaft = 1001, 1
	}
	if p["process.roles"] == "" {
		add("[KafkaServer id=%d] started (kafka.server.KafkaServer)", withZooKeeper)
	}
	if p["process.roles"] != "" || p["zookeeper.connect"] == "" {
		add("[BrokerLifecycleManager id=%d] The broker has been unfenced. Transitioning from RECOVERY to RUNNING.",
			withKRaft)
		add("[BrokerServer id=%d] Transition from STARTING to STARTED (kafka.server.BrokerServer)", withKRaft)
		add("[KafkaRaftServer nodeId=%d] Kafka Server started (kafka.server.KafkaRaftServer)", withKRaft)
	}
	return log
}

// inMilliseconds has the settings whose unit is a longer time, in the order in which they yield to the next.
var inMilliseconds = []struct {
	name, as string
	unit     time.Duration
}{
	{"log.retention.minutes", "log.retention.ms", time.Minute},
	{"log.retention.hours", "log.retention.ms", time.Hour},
	{"log.roll.hours", "log.roll.ms", time.Hour},
}

// runs has a service run a broker or a controller with these settings, and with more flags of the program.
func (p properties) runs(r *goserver.Reader, flags ...server.Setting) {
	r.Note("a fake runs, with the protocol of Kafka 3.9")
	for _, long := range inMilliseconds {
		if n, err := strconv.ParseInt(p[long.name], 10, 32); err == nil {
			p[long.as] = cmp.Or(p[long.as], strconv.FormatInt(max(n*long.unit.Milliseconds(), -1), 10))
			delete(p, long.name)
		}
	}
	roles := cmp.Or(p["process.roles"], "broker")
	s := &service{replicas: max(r.Replicas, 1), settings: flags, topics: p.topics(r), member: member{
		ID: p.id(), Name: r.Name, PeerPort: p.peerPort(),
		Broker: strings.Contains(roles, "broker"), Voter: strings.Contains(roles, "controller"),
	}}
	if s.quorum, s.voters = p.quorum(); s.Broker {
		s.Listeners = p.listeners(r)
		usable := max(slices.IndexFunc(s.Listeners, listener.isForAll), 0)
		r.Result.Login = image.Login{Scheme: "kafka", Port: s.Listeners[usable].Port}
	}
	var ignored []string
	for _, name := range slices.Sorted(maps.Keys(p)) {
		set := server.Setting{Name: name, Value: p[name]}
		switch {
		case settings[name] != nil:
			if s.settings = append(s.settings, set); checkSetting(set) != nil {
				r.Problem("environment", "%v", checkSetting(set))
			}
		case name == "allow.everyone.if.no.acl.found":
		case name == "authorizer.class.name" && strings.EqualFold(p["allow.everyone.if.no.acl.found"], "true"):
		case name == "authorizer.class.name":
			r.Problem("environment", "the broker has an authorizer, but the fake allows everything")
		case !matches(name, readProperties) && !matches(name, idleProperties):
			ignored = append(ignored, name)
		}
	}
	r.NoteIgnored(ignored)
	r.Result.Programs, r.Result.Member, r.Result.Start = []control.Program{program}, s, s.startAlone
	if _, err := clusterOf([]*service{s}); err != nil {
		r.Result.NeedsOthers = err.Error()
	} else if p["zookeeper.connect"] != "" && s.ID > 1 && s.ID < 10 {
		r.Result.NeedsOthers = fmt.Sprintf("it is broker %d, which suggests that there are others", s.ID)
	}
}

// An endpoint is an element of a list of listeners.
type endpoint struct{ name, host, port string }

// endpoints reads a setting such as "INSIDE://:9092,OUTSIDE://localhost:9094".
func (p properties) endpoints(r *goserver.Reader, setting string) (list []endpoint) {
	for _, element := range strings.Fields(strings.ReplaceAll(p[setting], ",", " ")) {
		name, address, ok := strings.Cut(element, "://")
		if !ok {
			name, address = "PLAINTEXT", element
		}
		host, port, _ := net.SplitHostPort(address)
		if !goserver.IsPort(port) {
			r.Problem("environment", "%s has %q; want a name, ://, a host and a port", setting, element)
			continue
		}
		list = append(list, endpoint{strings.ToUpper(name), host, port})
	}
	return list
}

func (p properties) isForControllers(e endpoint) bool {
	names := strings.ToUpper(cmp.Or(p["controller.listener.names"], "CONTROLLER"))
	return slices.Contains(strings.Split(names, ","), e.name)
}

// peerPort returns the port of the listener for controllers, so that health checks find that open.
func (p properties) peerPort() string {
	for _, e := range p.endpoints(new(goserver.Reader), "listeners") {
		if p.isForControllers(e) {
			return e.port
		}
	}
	return peerPort
}

// listeners returns those that are for clients. There is at least one.
func (p properties) listeners(r *goserver.Reader) (list []listener) {
	own, advertised := p.endpoints(r, "listeners"), p.endpoints(r, "advertised.listeners")
	if own == nil {
		own = advertised
	}
	protocolMap := strings.ToUpper(p["listener.security.protocol.map"])
	protocols := goserver.ParseProperties(strings.ReplaceAll(protocolMap, ",", "\n"))
	for _, e := range own {
		taken := slices.ContainsFunc(list, func(l listener) bool { return l.Port == e.port })
		if taken || p.isForControllers(e) {
			continue
		}
		if protocol := cmp.Or(protocols[e.name], e.name); goserver.ContainsAny(protocol, "SASL SSL") {
			r.Problem("environment", "the listener %s uses %s, but the fake has only PLAINTEXT", e.name, protocol)
		}
		told := e
		if i := slices.IndexFunc(advertised, func(a endpoint) bool { return a.name == e.name }); i >= 0 {
			told = advertised[i]
		}
		if net.ParseIP(told.host).IsUnspecified() {
			told.host = ""
		}
		list = append(list, listener{e.name, e.port, told.host, told.port})
	}
	if list == nil {
		port := cmp.Or(p["port"], "9092")
		list = []listener{{"PLAINTEXT", port, p["advertised.host.name"], cmp.Or(p["advertised.port"], port)}}
	}
	if !slices.ContainsFunc(list, listener.isForAll) {
		r.Note("it advertises only localhost, so other nodes can't use it; add a listener with its name")
	}
	return list
}

// isForAll reports whether a listener sends its clients to an address that other nodes can use.
func (l listener) isForAll() bool {
	return l.AdvertisedHost != "localhost" && !net.ParseIP(l.AdvertisedHost).IsLoopback()
}

// topics reads KAFKA_CREATE_TOPICS, whose elements are name:partitions:replicas:policy.
func (p properties) topics(r *goserver.Reader) (list []topic) {
	for element := range strings.SplitSeq(p["create.topics"], cmp.Or(p["create.topics.separator"], ",")) {
		if element = strings.TrimSpace(element); element == "" {
			continue
		}
		if !strings.Contains(r.Image, "wurstmeister/") {
			r.Note("KAFKA_CREATE_TOPICS makes topics here, but only wurstmeister/kafka knows it")
		}
		fields := strings.Split(element+":::", ":")
		partitions, _ := strconv.Atoi(cmp.Or(fields[1], p["num.partitions"], "1"))
		replicas, _ := strconv.Atoi(fields[2])
		t := topic{fields[0], partitions, replicas, fields[3]}
		if err := t.check(); err != nil {
			r.Problem("environment", "KAFKA_CREATE_TOPICS: %v", err)
			continue
		}
		list = append(list, t)
	}
	r.Result.Notes = slices.Compact(r.Result.Notes)
	return list
}
