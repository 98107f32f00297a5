package sim_test

import (
	"bufio"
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

func sendParcel(c net.Conn) error {
	if err := deliverLine(c); err != nil {
		return fmt.Errorf("sending: %w", err)
	}
	return nil
}

func shipParcel(c net.Conn) error {
	if err := sendParcel(c); err != nil {
		return fmt.Errorf("shipping: %w", err)
	}
	return nil
}

func TestAnErrorsWayUpIsOneLine(t *testing.T) {
	_, text := explained(t, func(w *sim.World) { parcels(w, "reset-conns depot courier at 5500ms", shipParcel) })
	wantInThisOrder(t, text, "`deliverLine(c)` fails (connection reset by peer), and code_test.go:",
		"handles the error by `c.Close(); continue` stuckworker_test.go:")
	if n := strings.Count(text, "1 vs 0"); n != 1 {
		t.Errorf("the error takes %d lines:\n%s", n, text)
	}
}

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

func TestReportShowsAnErrorThatNoBranchSees(t *testing.T) {
	for want, receive := range map[string]func(net.Conn) string{
		"ignores the error of `line, _ := bufio.NewReader(c).ReadString('\\n')`": func(c net.Conn) string {
			line, _ := bufio.NewReader(c).ReadString('\n')
			return strings.TrimSpace(line)
		},
		"never checks `lines.Err()` after `lines.Scan()`": func(c net.Conn) string {
			lines := bufio.NewScanner(c)
			lines.Scan()
			return lines.Text()
		},
		"": receiveCarefully,
	} {
		_, text := explained(t, func(w *sim.World) {
			w.Node("depot", echoLines)
			time.Sleep(time.Second)
			w.Node("courier", func(context.Context, *sim.Node) error {
				c, err := net.Dial("tcp", "depot:7")
				if err != nil {
					return err
				}
				time.AfterFunc(5*time.Second, func() { fmt.Fprintln(c, "parcel") })
				if receive(c) != "parcel" {
					w.Error("the receipt is wrong")
				}
				return nil
			})
			w.Inject(sim.Plan{"kill depot at 3s for 1s"})
			w.Run(10 * time.Second)
		})
		accuses := strings.Contains(text, "ignores the error") || strings.Contains(text, "never checks")
		if !strings.Contains(text, want) || accuses != (want != "") {
			t.Errorf("want %q as the only statement that drops the error:\n%s", want, text)
		}
	}
}

func receiveCarefully(c net.Conn) string {
	lines := bufio.NewScanner(c)
	lines.Scan()
	if err := lines.Err(); err != nil {
		return err.Error()
	}
	return lines.Text()
}

func nextReceipt(c net.Conn) (ok bool, err error) {
	if err := deliverLine(c); err != nil {
		return false, err
	}
	return true, nil
}

// deliverSome takes the same way after an error as when there is nothing to deliver.
func deliverSome(c net.Conn, delivered *int) error {
	for _, wanted := range []bool{true, false} {
		ok, err := nextReceipt(c)
		if !ok || !wanted || err == io.EOF {
			continue
		}
		*delivered++
	}
	return nil
}

func TestReportShowsTheCallerThatTakesItsUsualWayAfterAnError(t *testing.T) {
	_, text := explained(t, func(w *sim.World) {
		delivered := 0
		parcels(w, "reset-conns depot courier at 19500ms", func(c net.Conn) error { return deliverSome(c, &delivered) })
		if delivered < 20 {
			w.Error("a parcel is missing")
		}
	})
	wantInThisOrder(t, text, "`deliverLine(c)` fails", "deliverSome does not return the error",
		"`ok, err := nextReceipt(c)`, `if !ok || !wanted || err == io.EOF` (true), `continue`")
}

// deliverOrRecover passes its error on by a panic, as some drivers do.
func deliverOrRecover(c net.Conn) (r *receipt, err error) {
	defer func() { err, _ = recover().(error) }()
	if err := deliverLine(c); err != nil {
		panic(err)
	}
	return new(receipt), nil
}

func TestRecoveredPanicDoesNotEndTheTimeline(t *testing.T) {
	_, text := explained(t, func(w *sim.World) {
		parcels(w, "reset-conns depot courier at 5500ms", func(c net.Conn) error {
			r, err := deliverOrRecover(c)
			if err != nil {
				_ = fmt.Errorf("not returned: %w", err)
			}
			return r.err
		})
	})
	wantAll(t, text, "nil pointer dereference", "not returned")
}
