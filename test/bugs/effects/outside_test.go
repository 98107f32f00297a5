package effects

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"io"
	"net/http"
	"net/smtp"
	"os"
	"regexp"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services"
	"github.com/terrella-go/terrella/sim/workload"
)

// A relay is a service whose only data is what it sends to others.
type relay struct {
	// handle reports whether the work for a value has succeeded.
	handle  func(value string) bool
	options []services.Option // of the API
	storm   sim.Storm
}

func (r relay) test(t *testing.T, expect string) {
	if runtime.GOOS != "linux" {
		t.Skip("package net is simulated only on Linux")
	}
	sim.Config{Planted: expect != "", Expect: expect}.Test(t, func(w *sim.World) {
		services.Fake(w, "pay.example", r.options...)
		services.SMTP(w, "smtp.example")
		w.Node("api", func(context.Context, *sim.Node) error {
			return http.ListenAndServe(":80", http.HandlerFunc(func(w http.ResponseWriter, request *http.Request) {
				if !r.handle(request.URL.RawQuery) {
					w.WriteHeader(http.StatusBadGateway)
				}
			}))
		})
		workload.Run(w, workload.System[*workload.HTTP]{Servers: []string{"api"}, Connect: workload.ConnectHTTP},
			workload.Serial[*workload.HTTP]{Requests: []string{"POST /orders?$value"}, Storm: r.storm})
	})
}

// postToAPI returns the status of a request to the API, or 0.
func postToAPI(url, key, body string) int { return sendToAPI(http.MethodPost, url, key, body) }

// sendToAPI also sends some headers, each of which is written as "name: value".
func sendToAPI(method, url, key, body string, headers ...string) int {
	request, _ := http.NewRequest(method, url, strings.NewReader(body))
	request.Header.Set("Idempotency-Key", key)
	for _, header := range headers {
		name, value, _ := strings.Cut(header, ": ")
		request.Header.Set(name, value)
	}
	request.Close = true
	response, err := (&http.Client{Timeout: 2 * time.Second}).Do(request)
	if err != nil {
		return 0
	}
	response.Body.Close()
	return response.StatusCode
}

func chargeWithKey(key, body string) int { return postToAPI("https://pay.example/charges", key, body) }

// retrying calls attempt with its number and the previous status, until that is 200.
func retrying(attempt func(value string, number, previous int) int) func(string) bool {
	return func(value string) bool {
		for number, status := 0, 0; number < 3; number++ {
			if status = attempt(value, number, status); status == http.StatusOK {
				return true
			}
		}
		return false
	}
}

var ownHandler = []services.Option{services.Handler(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))}

func TestTokenAndChargeWithOneKey(t *testing.T) {
	long(t)
	relay{handle: retrying(func(value string, _, _ int) int {
		status := postToAPI("http://pay.example/token", "", `{"grant_type": "client_credentials"}`)
		if status != http.StatusOK {
			return status
		}
		return chargeWithKey(value, value)
	})}.test(t, "")
}

func TestNewKeyAfterAnError(t *testing.T) {
	r := relay{options: ownHandler, handle: retrying(func(value string, number, previous int) int {
		if previous == http.StatusInternalServerError {
			return chargeWithKey(fmt.Sprint(value, "-", number), value)
		}
		return chargeWithKey(value, value)
	})}
	t.Run("found", func(t *testing.T) { r.test(t, "^duplicated effect: POST pay.example/charges") })
	r.storm.Kinds = []string{"http-429", "http-503", "reset-conns"}
	t.Run("needs that fault", func(t *testing.T) { r.test(t, "") })
}

func TestRefusalTakenForSuccess(t *testing.T) {
	for _, refusal := range []int{http.StatusTooManyRequests, http.StatusServiceUnavailable} {
		t.Run(fmt.Sprint(refusal), func(t *testing.T) {
			relay{handle: func(value string) bool {
				status := chargeWithKey(value, value)
				return status == http.StatusOK || status == refusal
			}}.test(t, "^lost effect: POST pay.example/charges")
		})
	}
}

func TestKeyReturnsWithAnotherBody(t *testing.T) {
	relay{options: ownHandler, handle: retrying(func(value string, number, _ int) int {
		return chargeWithKey(value, fmt.Sprintf(`{"order": %q, "attempt": %d}`, value, number))
	})}.test(t, "pay.example/charges")
}

// chargeForSeller looks up a seller's account, and charges it with the headers that SDKs add. If the lookup fails, it
// charges the fallback, or else tries again.
func chargeForSeller(fallback string) relay {
	login := services.Response("GET /login", http.StatusOK, "session_$number")
	return relay{options: []services.Option{login}, handle: retrying(func(value string, number, _ int) int {
		response, err := (&http.Client{Timeout: 2 * time.Second}).Get("http://pay.example/login")
		if err != nil {
			return 0
		}
		defer response.Body.Close()
		session, err := io.ReadAll(response.Body)
		if err != nil || response.StatusCode != http.StatusOK {
			return 0
		}
		account := "acct_seller"
		if sendToAPI(http.MethodGet, "http://pay.example/sellers/ann", "", "") != http.StatusOK {
			if fallback == "" {
				return 0
			}
			account = fallback
		}
		headers := []string{
			"Stripe-Account: " + account,
			"X-Api-Key: sk_test_secret",
			"X-Session: " + string(session),
			"X-Trace: " + rand.Text(),
			"X-Amz-Date: " + time.Now().UTC().Format("20060102T150405Z"),
			"X-Signature: " + fmt.Sprintf("%x", sha256.Sum256([]byte(value))),
			fmt.Sprint("X-Stainless-Retry-Count: ", number),
			fmt.Sprintf("Amz-Sdk-Request: attempt=%d; max=3", number+1),
		}
		if number > 0 {
			headers = append(headers, `X-Stripe-Client-Telemetry: {"last_request_metrics":{"request_duration_ms":3}}`)
		}
		return sendToAPI(http.MethodPost, "http://pay.example/charges", value, value, headers...)
	})}
}

func TestChargeForAnotherAccount(t *testing.T) {
	chargeForSeller("acct_platform").test(t, `^no serial order: the header Stripe-Account of POST pay.example/charges`)
}

func TestHeadersThatSDKsVary(t *testing.T) { chargeForSeller("").test(t, "") }

func TestWriteThatLooksLikeARead(t *testing.T) {
	relay{options: []services.Option{services.Writes("GetTicket")}, handle: retrying(func(value string, _, _ int) int {
		return postToAPI("http://pay.example/desk.v1.Desk/GetTicket", "", value)
	})}.test(t, "^duplicated effect")
}

// Each handler sends two PUT requests to one URL. It tries the second until that succeeds, and the first only if it is
// careful.
func TestTwoPUTsForOneURL(t *testing.T) {
	long(t)
	const contact, state = `{"contacts": [{"email": "%s@%s.example"}]}`, `{"state": "%s", "by": "%s"}`
	for _, c := range []struct {
		name, path, body string
		isCareful        bool
		options          []services.Option
		expect           string
	}{
		{name: "a member is lost", path: "/contacts", body: contact, expect: "^partial effect"},
		{name: "a member is repeated", path: "/contacts", body: contact, isCareful: true},
		{name: "the path is no plural", path: "/roster", body: state, expect: "^partial effect"},
		{name: "a state is skipped", path: "/jobs/7", body: state},
		{
			name: "declared to add", path: "/lists/7", body: contact, expect: "^partial effect",
			options: []services.Option{services.Adds("PUT /lists/*")},
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			storm := sim.Storm{Kinds: []string{"http-500", "http-503"}}
			relay{options: c.options, storm: storm, handle: func(value string) bool {
				put := func(word string) bool {
					body := fmt.Sprintf(c.body, word, value)
					return sendToAPI(http.MethodPut, "http://pay.example"+c.path, "", body) == http.StatusOK
				}
				for !put("first") && c.isCareful {
					time.Sleep(time.Second)
				}
				for !put("second") {
					time.Sleep(time.Second)
				}
				return true
			}}.test(t, c.expect)
		})
	}
}

// The handler pauses a plan for a change, and then resumes it. The hasty one retries the pause in the background.
func TestActionsThatArriveInTheOtherOrder(t *testing.T) {
	changePlan := func(isHasty bool) relay {
		return relay{storm: sim.Storm{Kinds: []string{"http-503"}}, handle: func(value string) bool {
			send := func(action string) {
				for postToAPI("http://pay.example/plans/"+value+"/"+action, "", "") != http.StatusOK {
					time.Sleep(time.Second)
				}
			}
			if isHasty {
				go send("pause")
				time.Sleep(time.Second / 2)
			} else {
				send("pause")
			}
			send("resume")
			return true
		}}
	}
	changePlan(false).test(t, "")
	changePlan(true).test(t, `\(overwritten\) of POST pay.example/plans/\*/`)
}

// The handler may skip its first plan, which is right only if the second replaces it.
func TestSkippedPlan(t *testing.T) {
	route, ok := os.LookupEnv("PLAN_REPLACES")
	if !ok {
		t.Skip("TestReportNamesTheDeclarationOfAPUT runs it")
	}
	r := relay{storm: sim.Storm{Kinds: []string{"http-503"}}, handle: func(value string) bool {
		sendToAPI(http.MethodPut, "http://pay.example/users/7/plan", "", "trial for "+value)
		for sendToAPI(http.MethodPut, "http://pay.example/users/7/plan", "", "paid for "+value) != http.StatusOK {
			time.Sleep(time.Second)
		}
		return true
	}}
	r.options = []services.Option{services.Replaces(route)}
	r.test(t, "")
}

func TestReportNamesTheDeclarationOfAPUT(t *testing.T) {
	long(t)
	if runtime.GOOS != "linux" {
		t.Skip("package net is simulated only on Linux")
	}
	run := func(route string) (string, bool) {
		return runIn(t.TempDir(), "TestSkippedPlan", "PLAN_REPLACES="+route, "-sim.dir=none")
	}
	out, passed := run("PUT /other")
	advice := regexp.MustCompile(`services\.Replaces\("(.*?)"\)`).FindStringSubmatch(out)
	if passed || advice == nil {
		t.Fatalf("want a failure whose report names the option:\n%s", out)
	}
	if out, passed := run(advice[1]); !passed {
		t.Errorf("the test still fails with %s:\n%s", advice[0], out)
	}
}

func TestMailThatIsSentAgain(t *testing.T) {
	relay{handle: retrying(func(value string, _, _ int) int {
		text := "Message-ID: <" + value + "@shop>\n\n" + value
		to := []string{"ann@example.com"}
		if smtp.SendMail("smtp.example:587", nil, "shop@example.com", to, []byte(text)) != nil {
			return 0
		}
		return http.StatusOK
	})}.test(t, "^duplicated effect: mail")
}
