package deploys

import (
	"cmp"
	"context"
	"flag"
	"testing"

	"github.com/terrella-go/terrella/examples/databases/internal/need"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services"
	"github.com/terrella-go/terrella/sim/workload"
)

const (
	noLock       = `SELECT 1`
	rowLock      = `SELECT FROM wallet FOR UPDATE`
	advisoryLock = `SELECT pg_advisory_xact_lock(1)`
	receiptLock  = `SELECT pg_advisory_xact_lock(2)`
)

// deployingWallet upgrades two replicas. A release takes the advisory locks unless it names others.
func deployingWallet(old, next Wallet) func(*sim.World) {
	return func(w *sim.World) {
		db := services.Postgres(w, "db", services.Schema("wallet.sql"))
		boot := func(r Wallet) func(context.Context, *sim.Node) error {
			r.PayLock, r.ReceiptLock = cmp.Or(r.PayLock, advisoryLock), cmp.Or(r.ReceiptLock, receiptLock)
			return func(ctx context.Context, _ *sim.Node) error { return r.Serve(ctx, db.URL()) }
		}
		w.Node("api-1", boot(old))
		w.Node("api-2", boot(old))
		w.Version("next", boot(next))
		workload.Run(w,
			workload.System[*workload.HTTP]{Servers: []string{"api-1:80", "api-2:80"}, Connect: workload.ConnectHTTP},
			workload.Serial[*workload.HTTP]{
				Requests: []string{"POST /payments?key=$value"}, Storm: sim.Storm{Versions: []string{"next"}},
			})
	}
}

// onlyDeploy leaves out the worlds that have only the old release.
func onlyDeploy(t *testing.T) {
	if err := flag.Set("sim.part", "deploy"); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { flag.Set("sim.part", "1/1") })
}

func TestReleasesThatAgreeOnTheirLocks(t *testing.T) {
	need.Postgres(t)
	onlyDeploy(t)
	for _, test := range []struct {
		name      string
		old, next Wallet
	}{
		{"both locks are taken", Wallet{}, Wallet{PayLock: advisoryLock + ";" + rowLock}},
		{"fee and receipt change", Wallet{}, Wallet{Fee: 3, Greeting: "Thank you"}},
		{"race of the old release is fixed", Wallet{PayLock: noLock}, Wallet{}},
		{"race of the old workers is fixed", Wallet{ReceiptLock: noLock}, Wallet{}},
	} {
		t.Run(test.name, func(t *testing.T) { sim.Test(t, deployingWallet(test.old, test.next)) })
	}
}

func TestReleasesThatRace(t *testing.T) {
	need.Postgres(t)
	onlyDeploy(t)
	for _, test := range []struct {
		name      string
		old, next Wallet
		expect    string
	}{
		{"another lock", Wallet{}, Wallet{PayLock: rowLock}, `wallet.balance is 90 .* but 80`},
		{"another lock and a fee", Wallet{}, Wallet{PayLock: rowLock, Fee: 3}, `wallet.balance .* but 77`},
		{"workers take another lock", Wallet{}, Wallet{ReceiptLock: `LOCK receipts IN SHARE UPDATE EXCLUSIVE MODE`},
			`^duplicated effect: .*receipts`},
		{"keys have another form", Wallet{}, Wallet{KeyPrefix: "pay:"}, `^duplicated effect: `},
		{"old race hides no other", Wallet{ReceiptLock: noLock}, Wallet{PayLock: rowLock}, `wallet.balance`},
	} {
		t.Run(test.name, func(t *testing.T) {
			sim.Config{Planted: true, Expect: test.expect}.Test(t, deployingWallet(test.old, test.next))
		})
	}
}
