package services_test

import (
	"net/http"
	"testing"

	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services"
)

// This test links a server into the test binary, which makes all tests of the package start again. So its file has to
// be the first in alphabetical order.
func TestBucketsAsTables(t *testing.T) {
	needLinux(t)
	long(t)
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		url := services.S3(w, "s3").URL()
		send(w, "PUT", url+"/empty", "", "")
		send(w, "PUT", url+"/invoices", "", "")
		send(w, "PUT", url+"/invoices/2027/a%3F%20b", "", `{"total": 5}`)
		described, _ := http.NewRequest("PUT", url+"/invoices/described", nil)
		described.Header = http.Header{"Content-Type": {"text/csv"}, "X-Amz-Meta-Owner": {"ann"}}
		described.Close = true
		if _, err := http.DefaultClient.Do(described); err != nil {
			w.Fatal(err)
		}
		wantTables(w, "bucket empty[key] []", "bucket invoices[key] [[{key 2027/a? b} {body.total 5}] "+
			"[{key described} {body } {content-type text/csv} {x-amz-meta-owner ann}]]")
	})
}
