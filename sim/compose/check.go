package compose

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/sim/internal/stack"
)

// dashboards are images that only show or collect what other services do.
var dashboards = []string{
	"adminer", "dpage/pgadmin4", "sosedoff/pgweb", "phpmyadmin", "phpmyadmin/phpmyadmin", "dbeaver/cloudbeaver",
	"mongo-express", "rediscommander/redis-commander", "joeferner/redis-commander", "redis/redisinsight",
	"redislabs/redisinsight", "provectuslabs/kafka-ui", "kafbat/kafka-ui", "obsidiandynamics/kafdrop", "tchiotludo/akhq",
	"redpandadata/console", "confluentinc/cp-enterprise-control-center", "swaggerapi/swagger-ui", "redocly/redoc",
	"grafana/grafana", "grafana/grafana-oss", "grafana/grafana-enterprise", "grafana/loki", "grafana/promtail",
	"grafana/tempo", "grafana/alloy", "prom/prometheus", "prom/alertmanager", "prom/node-exporter", "cadvisor/cadvisor",
	"prometheuscommunity/postgres-exporter", "oliver006/redis_exporter", "danielqsj/kafka-exporter",
	"jaegertracing/all-in-one", "jaegertracing/jaeger", "openzipkin/zipkin", "kibana", "kibana/kibana",
	"portainer/portainer-ce", "amir20/dozzle", "hibiken/asynqmon", "temporalio/ui",
}

// choose returns the services that start, and the notes on all. Its error lists all that keeps them from running as
// they would under Docker.
func (o *options) choose(all []*service) (chosen []*service, notes []string, err error) {
	var problems []string
	for _, name := range o.named {
		if !slices.ContainsFunc(all, func(s *service) bool { return s.Name == name || o.skips(s) && s.isCalled(name) }) {
			problems = append(problems, fmt.Sprintf("an option names the service %q, which is not among these: %s", name, names(all)))
		}
	}
	for _, s := range all {
		image, _ := splitImage(s.Image)
		start, replaced := o.replaced[s.Name]
		switch {
		case o.skips(s):
			continue
		case replaced && start == nil:
			problems = append(problems, fmt.Sprintf("%s: the option Replace has no function", s.Name))
		case replaced:
		case slices.Contains(dashboards, image) && !o.needed(s, all):
			notes = append(notes, fmt.Sprintf("%s is skipped: %s is a dashboard, and nothing depends on it", s.Name, s.Image))
			continue
		default:
			problems = append(problems, o.problemsOf(s)...)
			for _, note := range s.Notes {
				notes = append(notes, s.Name+": "+note)
			}
		}
		chosen = append(chosen, s)
	}
	if problems != nil {
		return nil, nil, errors.New("it can't start as it is:\n" + strings.Join(problems, "\n"))
	}
	if chosen == nil {
		return nil, nil, errors.New("it has no service to start; compose.Profiles turns profiles on")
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
		return !o.skips(other) && (!slices.Contains(dashboards, image) || o.needed(other, all)) &&
			slices.ContainsFunc(other.DependsOn, func(d stack.Dependency) bool { return d.Service == s.Name })
	})
}

// problemsOf returns the problems of a service, each with the option that removes it.
func (o *options) problemsOf(s *service) (texts []string) {
	whole := fmt.Sprintf("compose.Skip(%q), or compose.Replace(%[1]q, start) with a node of your own", s.Name)
	add := func(text, remedy string) {
		texts = append(texts, fmt.Sprintf("%s: %s\n    add %s", s.Name, text, remedy))
	}
	blocked := slices.ContainsFunc(s.Problems, func(p stack.Problem) bool { return p.Key == "" })
	switch {
	case s.unknown && !s.Built:
		add(fmt.Sprintf("the image %s is not known", s.Image), whole)
		return texts
	case s.unknown && !blocked:
		add(fmt.Sprintf("its Dockerfile starts no Go program, and its image %s is not known", s.Image), whole)
		return texts
	}
	for _, p := range s.Problems {
		if p.Key == "" {
			add(p.Text, whole)
		} else if !slices.Contains(o.ignored[s.Name], p.Key) {
			add(p.Text, fmt.Sprintf("compose.Ignore(%q, %q)", s.Name, p.Key))
		}
	}
	return texts
}
