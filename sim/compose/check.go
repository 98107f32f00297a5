package compose

import (
	"fmt"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/worker"
	"github.com/terrella-go/terrella/sim/internal/stack"
)

// dashboards are images that only show or collect what other services do.
var dashboards = []string{
	"adminer", "dpage/pgadmin4", "sosedoff/pgweb", "phpmyadmin", "phpmyadmin/phpmyadmin", "dbeaver/cloudbeaver",
	"mongo-express", "rediscommander/redis-commander", "joeferner/redis-commander", "redis/redisinsight",
	"redislabs/redisinsight", "provectuslabs/kafka-ui", "kafbat/kafka-ui", "obsidiandynamics/kafdrop",
	"redpandadata/console", "confluentinc/cp-enterprise-control-center", "swaggerapi/swagger-ui", "redocly/redoc",
	"grafana/grafana", "grafana/grafana-oss", "grafana/grafana-enterprise", "grafana/loki", "grafana/promtail",
	"grafana/tempo", "grafana/alloy", "prom/prometheus", "prom/alertmanager", "prom/node-exporter", "cadvisor/cadvisor",
	"prometheuscommunity/postgres-exporter", "oliver006/redis_exporter", "danielqsj/kafka-exporter",
	"jaegertracing/all-in-one", "jaegertracing/jaeger", "openzipkin/zipkin", "kibana", "kibana/kibana",
	"portainer/portainer-ce", "amir20/dozzle", "hibiken/asynqmon", "temporalio/ui", "tchiotludo/akhq",
}

// choose returns the services that start, and the notes on all. Its error lists all that keeps them from running as
// they would under Docker.
func (o *options) choose(all []*service) (chosen []*service, notes []string, err error) {
	r := new(refusal)
	for _, name := range o.named {
		is := func(s *service) bool { return s.Name == name || o.skips(s) && s.isCalled(name) }
		if !slices.ContainsFunc(all, is) {
			r.lines = append(r.lines, fmt.Sprintf("an option names %q, which is not among these: %s", name, names(all)))
		}
	}
	for _, s := range all {
		image, _ := splitImage(s.Image)
		start, replaced := o.replaced[s.Name]
		switch {
		case o.skips(s):
			continue
		case replaced && start == nil:
			r.lines = append(r.lines, fmt.Sprintf("%s: the option Replace has no function", s.Name))
		case replaced:
		case slices.Contains(dashboards, image) && !o.needed(s, all):
			notes = append(notes, s.Name+" is skipped: it is a dashboard, and nothing depends on it")
			continue
		default:
			r.addProblems(s, o.ignored[s.Name])
			for _, note := range s.Notes {
				notes = append(notes, s.Name+": "+note)
			}
		}
		chosen = append(chosen, s)
	}
	hasNodes := func(s *service) bool { return s.Replicas > 0 || o.replaced[s.Name] != nil }
	if chosen == nil {
		r.lines = append(r.lines, "no service is left to start")
	} else if !slices.ContainsFunc(chosen, hasNodes) {
		r.lines = append(r.lines, "no service is left to start, since these have no replicas: "+names(chosen))
	}
	if r.lines != nil {
		return nil, nil, r
	}
	return chosen, notes, nil
}

func names(all []*service) string {
	var list []string
	for _, s := range all {
		list = append(list, s.Name)
	}
	return strings.Join(list, ", ")
}

// needed reports whether a service that starts depends on s.
func (o *options) needed(s *service, all []*service) bool {
	return slices.ContainsFunc(all, func(other *service) bool {
		image, _ := splitImage(other.Image)
		depends := slices.ContainsFunc(other.DependsOn, func(d stack.Dependency) bool { return d.Service == s.Name })
		return depends && !o.skips(other) && (!slices.Contains(dashboards, image) || o.needed(other, all))
	})
}

// A refusal has all that keeps a stack from starting.
type refusal struct {
	lines    []string
	remedies []worker.Remedy
}

func (r *refusal) Error() string { return "it can't start as it is:\n" + strings.Join(r.lines, "\n") }

// add adds a problem of a service, with the option that removes it. Key is as in [stack.Problem].
func (r *refusal) add(s *service, key, text string) {
	code, other := fmt.Sprintf("compose.Ignore(%q, %q)", s.Name, key), ""
	if key == "" {
		code = fmt.Sprintf("compose.Skip(%q)", s.Name)
		other = fmt.Sprintf(", or compose.Replace(%q, start) with a node of your own", s.Name)
	}
	text = s.Name + ": " + text
	r.lines = append(r.lines, text, "    add "+code+other)
	r.remedies = append(r.remedies, worker.Remedy{Code: code, Problem: text})
}

// addProblems adds the problems of a service, except those of some keys.
func (r *refusal) addProblems(s *service, ignored []string) {
	explained := slices.ContainsFunc(s.Problems, func(p stack.Problem) bool { return p.Key == "" })
	switch {
	case s.unknown && !s.Built && !(explained && s.general):
		r.add(s, "", fmt.Sprintf("the image %s is not known", s.Image))
	case s.unknown && !explained:
		r.add(s, "", fmt.Sprintf("its Dockerfile starts no Go program, and its image %s is not known", s.Image))
	default:
		for _, p := range s.Problems {
			if !slices.Contains(ignored, p.Key) || p.Key == "" {
				r.add(s, p.Key, p.Text)
			}
		}
	}
}
