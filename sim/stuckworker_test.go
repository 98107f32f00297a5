package sim_test

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
)

// retryingCourier delivers a parcel each second, and counts them. It may reconnect after several errors.
func retryingCourier(w *sim.World, reconnects bool) *int {
	done := 0
	w.Node("depot", echoLines)
	time.Sleep(time.Second)
	w.Node("courier", func(context.Context, *sim.Node) error {
		c, _ := net.Dial("tcp", "depot:7")
		for failures := 0; ; time.Sleep(time.Second) {
			if err := deliverLine(c); err != nil {
				failures++
				if reconnects && failures == 8 {
					c, _ = net.Dial("tcp", "depot:7")
				}
				continue
			}
			done++
		}
	})
	return &done
}

func TestReportShowsTheErrorThatAWorkerRepeats(t *testing.T) {
	for _, reconnects := range []bool{false, true} {
		_, text := explained(t, func(w *sim.World) {
			delivered := retryingCourier(w, reconnects)
			w.Inject(sim.Plan{"reset-conns depot courier at 5500ms"})
			w.Run(time.Minute)
			if *delivered < 58 {
				w.Error("too few parcels have arrived")
			}
		})
		if strings.Contains(text, "retryingCourier on courier keeps running into the same error") == reconnects {
			t.Errorf("if reconnects is %v, the report says:\n%s", reconnects, text)
		}
	}
}

// serveJobs is a queue: a POST adds a job, and a GET takes one.
func serveJobs(context.Context, *sim.Node) error {
	jobs := make(chan []byte, 100)
	return http.ListenAndServe(":80", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPost {
			job, _ := io.ReadAll(r.Body)
			jobs <- job
		} else if len(jobs) > 0 {
			w.Write(<-jobs)
		}
	}))
}

func TestReportShowsTheWorkerAndNotTheJobBehindIt(t *testing.T) {
	if testing.Short() {
		t.Skip("long: it minimizes and explains its failures")
	}
	for _, r := range investigateFailures(t, 1, func(w *sim.World) {
		w.Node("queue", serveJobs)
		time.Sleep(time.Second)
		done := make(map[string]bool)
		w.Node("worker", func(context.Context, *sim.Node) error {
			for ; ; time.Sleep(300 * time.Millisecond) {
				response, err := http.Get("http://queue/jobs")
				if err != nil {
					select {}
				}
				job, _ := io.ReadAll(response.Body)
				done[string(job)] = true
			}
		})
		w.Node("monitor", func(context.Context, *sim.Node) error {
			for ; ; time.Sleep(100 * time.Millisecond) {
				if c, err := net.Dial("tcp", "queue:80"); err != nil {
					fmt.Println("the queue is down")
				} else {
					c.Close()
				}
			}
		})
		w.Inject(sim.Plan{"kill queue at 10s for 1s"})
		for n := range 8 {
			job := fmt.Sprint("job-", n)
			if _, err := http.Post("http://queue/jobs", "", strings.NewReader(job)); err != nil {
				return
			}
			time.Sleep(7 * time.Second)
			if !done[job] {
				w.Fatal(sim.Lost(job))
			}
		}
	}) {
		told := r.Explanation.Story
		wantInThisOrder(t, told.Timeline(), "on worker has waited at", "is handled by `select {")
		if told.Followed != nil || strings.Contains(told.Timeline(), "monitor") {
			t.Errorf("the report follows a job that is only queued, or shows a bystander:\n%s", r.Text())
		}
	}
}
