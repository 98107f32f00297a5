package generated

import (
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"

	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services"
	"github.com/terrella-go/terrella/sim/workload"
)

// A service is a design that runs in one world.
type service struct {
	*design
	planted flaw // the zero flaw for a correct service
	db      *database
	// latest is shared by all handlers of a service with the flaw that responds with it.
	latest atomic.Pointer[result]
}

// world returns the function that starts the service in a world, and tests it with Serial.
func (d *design) world(planted flaw) func(*sim.World) {
	return func(w *sim.World) {
		s := &service{design: d, planted: planted, db: &database{tables: newTables(d)}}
		serial := workload.Serial[*workload.HTTP]{Requests: d.requests(), State: s.db.state}
		if d.layout.isInRedis() {
			services.Redis(w, "redis", services.Setting("hz", "1")).MarkExternal() // its idle rounds would cost the most
			s.db.mirror = new(mirror)
			s.db.mirror.update(s.db.tables)
			serial.State = nil
		}
		s.startNodes(w)
		workload.Run(w, workload.System[*workload.HTTP]{Servers: []string{"api"}, Connect: d.login.connect}, serial)
	}
}

func (s *service) startNodes(w *sim.World) {
	w.Node("db", s.db.serve).MarkExternal()
	if s.queue.charges {
		services.API(w, paymentsURL, http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	}
	w.Node("api", s.serve)
	for i := range s.queue.replicas {
		w.Node(fmt.Sprint("worker-", i+1), every(s.queue.period, s.drainOutbox))
	}
	if s.hasJob() {
		schedule := every
		if s.job.onTheClock {
			schedule = onTheClock
		}
		w.Node("scheduler", schedule(s.job.period, s.invoiceDueRecords))
	}
	if s.heartbeatPeriod > 0 {
		w.Node("monitor", every(s.heartbeatPeriod, s.sendHeartbeat))
	}
	if s.cleanupPeriod > 0 {
		w.Node("janitor", every(s.cleanupPeriod, s.cleanUp))
	}
}

// requests returns the value for Serial.Requests. Each request is named after its table.
func (d *design) requests() workload.Requests {
	var requests workload.Requests
	for _, w := range d.writes {
		separator := " "
		if d.clientKeys {
			separator = "\nIdempotency-Key: $value\n\n"
		}
		line := fmt.Sprintf("%s = POST /%s", w.table, w.table)
		requests = append(requests, line+separator+d.requestBody(w))
	}
	return requests
}

func (d *design) requestBody(w *write) string {
	var fields []string
	if d.notes {
		fields = append(fields, `"note": "$value"`)
	}
	if w == refund {
		path := "orders"
		if d.errors == errorList {
			path += ".data"
		}
		if d.response == idInEnvelope {
			path += ".result.record"
		}
		fields = append(fields, fmt.Sprintf(`"order": "${%s.id}"`, path))
	}
	return "{" + strings.Join(fields, ", ") + "}"
}
