package compose

import (
	"context"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/world/control"
)

// A sideKind is a family of images that the team's programs can do without, or only write to.
type sideKind struct {
	what   string // for the summary of a test
	images []string
	ports  []int // that the images serve, by TCP and UDP
}

var (
	// dashboards only show what other services do.
	dashboards = &sideKind{what: "a dashboard", images: strings.Fields(`
		adminer dpage/pgadmin4 sosedoff/pgweb phpmyadmin phpmyadmin/phpmyadmin dbeaver/cloudbeaver mongo-express
		rediscommander/redis-commander joeferner/redis-commander redis/redisinsight redislabs/redisinsight
		provectuslabs/kafka-ui kafbat/kafka-ui obsidiandynamics/kafdrop redpandadata/console tchiotludo/akhq
		confluentinc/cp-enterprise-control-center swaggerapi/swagger-ui redocly/redoc
		grafana/grafana grafana/grafana-oss grafana/grafana-enterprise grafana/promtail kibana kibana/kibana
		prom/prometheus prometheus/prometheus bitnami/prometheus prom/alertmanager prom/node-exporter
		prometheus/node-exporter cadvisor/cadvisor google/cadvisor prometheuscommunity/postgres-exporter
		oliver006/redis_exporter danielqsj/kafka-exporter jaegertracing/jaeger-query
		portainer/portainer-ce amir20/dozzle hibiken/asynqmon temporalio/ui containrrr/watchtower`)}

	// telemetry takes traces, metrics and logs.
	telemetry = &sideKind{what: "a sink stands in for it", images: strings.Fields(`
		jaegertracing/all-in-one jaegertracing/jaeger jaegertracing/jaeger-agent jaegertracing/jaeger-collector
		openzipkin/zipkin openzipkin/zipkin-slim otel/opentelemetry-collector otel/opentelemetry-collector-contrib
		otel/opentelemetry-collector-k8s open-telemetry/opentelemetry-collector-releases/opentelemetry-collector
		open-telemetry/opentelemetry-collector-releases/opentelemetry-collector-contrib aws-observability/aws-otel-collector
		grafana/tempo grafana/loki grafana/alloy grafana/agent grafana/mimir grafana/pyroscope grafana/otel-lgtm
		pyroscope/pyroscope prom/pushgateway prom/statsd-exporter statsd/statsd graphiteapp/graphite-statsd
		datadog/agent datadoghq/agent amazon/aws-xray-daemon fluent/fluentd fluent/fluent-bit fluentd
		apm/apm-server signoz/signoz-otel-collector dotnet/aspire-dashboard`),
		ports: []int{2000, 3100, 4040, 4317, 4318, 5775, 5778, 6831, 6832, 8125, 8126, 8200, 9091, 9125, 9411,
			13133, 14250, 14268, 24224}}

	// mailCatchers keep the mail that they get.
	mailCatchers = &sideKind{what: "a small SMTP server stands in for it", images: strings.Fields(`
		mailhog/mailhog jcalonso/mailhog cd2team/mailhog axllent/mailpit maildev/maildev djfarrelly/maildev
		schickling/mailcatcher sj26/mailcatcher dockage/mailcatcher inbucket/inbucket rnwood/smtp4dev
		marcopas/docker-mailslurper oryd/mailslurper reachfive/fake-smtp-server`),
		ports: []int{25, 587, 1025, 2500}}

	// frontEnds serve people, and reach the data only through other services.
	frontEnds = &sideKind{what: "a front end that no Go service needs"}

	// skipped are the services that the option Skip has left out, and whose names have to resolve.
	skipped = &sideKind{what: "compose.Skip"}

	// testRunners run the team's own tests against the other services.
	testRunners = &sideKind{what: "it only runs tests"}

	sideKinds = []*sideKind{dashboards, telemetry, mailCatchers}
)

// prepareSideService reports whether the service has the image of one.
func (s *service) prepareSideService(image string) bool {
	for _, k := range sideKinds {
		if slices.Contains(k.images, image) {
			s.side = k
		}
	}
	return s.side != nil
}

// onlyRunsTests reports whether the service ends with go test, and starts no program of the team before that.
func (s *service) onlyRunsTests() bool {
	if len(s.Steps) == 0 || buildsGo(s.Steps) {
		return false
	}
	last := s.Steps[len(s.Steps)-1].Args
	return len(last) > 1 && commandName(last[0]) == "go" && last[1] == "test"
}

// hasOnlyName reports whether the node that stands in for such a service opens no port.
func (k *sideKind) hasOnlyName() bool { return k == frontEnds || k == skipped || k == testRunners }

// standIn returns the container that stands in for a side service.
func (s *Stack) standIn(r *running, kind *sideKind) control.Container {
	ports := slices.Compact(slices.Sorted(slices.Values(slices.Concat(kind.ports, r.Served))))
	serve := func(ctx context.Context) error { return sink(ctx, ports) }
	var storage control.Storage
	switch {
	case kind == mailCatchers:
		storage, serve = s.mail.catcher(s.world, r.Name, r.Service)
	case kind.hasOnlyName():
		serve = func(ctx context.Context) error { return sink(ctx, nil) }
	}
	c := r.container
	return control.Container{
		Name: c.Name, Aliases: c.Aliases, Address: c.Address, Composed: true, Spared: true, Sink: kind != mailCatchers, Server: true,
		Steps: []control.Step{{Args: []string{c.Name}, Func: serve}}, Storage: storage,
	}
}
