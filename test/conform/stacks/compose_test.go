package stacks

import (
	"io"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/compose"
	"github.com/terrella-go/terrella/sim/services"
)

func TestServicesStartInOrder(t *testing.T) {
	worlds(t, func(w *sim.World) {
		stack := compose.Up(w, "testdata/order.yaml")
		if err := stack.Healthy(); err != nil {
			w.Errorf("Up has returned too early: %v", err)
		}
		if got, _ := get("http://api/file?/starts"); got != ".." {
			w.Errorf("the script of api has started %q programs, want two", got)
		}
		if n := starts(stack.Nodes("eager")[0]); n < 2 || n > 20 {
			w.Errorf("the service that does not wait has started %d times", n)
		}
		w.Inject(sim.Storm{Nodes: stack.Nodes("store", "job", "eager"), Kinds: []string{"kill", "stop", "pause"}})
		w.Run(20 * time.Second)
		w.Heal()
		w.Eventually(2*time.Minute, "all are healthy", stack.Healthy)
		if n := starts(stack.Nodes("job")[0]); n != 1 {
			w.Errorf("the job has run %d times", n)
		}
	})
}

func TestServiceHasItsSurroundings(t *testing.T) {
	worlds(t, func(w *sim.World) {
		stack := compose.Up(w, "testdata/surroundings.yaml", compose.Variable("COLOUR", "green"), compose.Profiles("extra"))
		for question, want := range map[string]string{
			"web/env?COLOUR": "green", "web/env?SHAPE": "round", "web/dir": "/srv", "web/self": "/usr/local/bin/probe",
			"web/file?order.yaml": "none", "pictures.internal/file?/etc/motto": "onward", "extra/host": "own-name",
			"extra/fetch?http://here/host": "own-name",
		} {
			answers(w, "http://"+question, want)
		}
		var names []string
		for _, n := range stack.Nodes() {
			names = append(names, n.Name())
		}
		if !slices.Equal(names, []string{"extra", "web-1", "web-2"}) {
			w.Errorf("the nodes are %v", names)
		}
	})
}

func TestRefusalNamesEachProblemAndItsOption(t *testing.T) {
	fails(t, func(w *sim.World) { compose.Up(w, "testdata/unknown.yaml") },
		"example/ledger:4.2 is not known", `compose.Skip("ledger")`, "example/fax is not known", `compose.Replace("fax"`,
		`compose.Ignore("api", "network_mode")`, `compose.Ignore("api", "healthcheck")`)
}

func TestOptionsRemoveTheProblems(t *testing.T) {
	worlds(t, func(w *sim.World) {
		compose.Up(w, "testdata/unknown.yaml", compose.Skip("ledger"), compose.Ignore("api", "network_mode", "healthcheck"),
			compose.Replace("fax", func(name string) *sim.Node {
				return services.API(w, "http://"+name, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
					io.WriteString(w, "sent")
				}))
			}))
		answers(w, "http://api/fetch?http://fax.internal", "sent")
	})
}

func TestFailuresOfStacks(t *testing.T) {
	up := func(profile string, options ...compose.Option) func(*sim.World) {
		return func(w *sim.World) {
			compose.Up(w, "testdata/broken.yaml", append(options, compose.Profiles(profile))...)
		}
	}
	for name, c := range map[string]struct {
		world func(*sim.World)
		words []string
	}{
		"unhealthy":  {up("unhealthy"), []string{"node unhealthy is unhealthy after 3s", "404 Not Found"}},
		"gives up":   {up("gives-up"), []string{"no restart policy", "not yet"}},
		"never runs": {up("gives-up", compose.Restart()), []string{"node gives-up is not ready", "not yet"}},
		"few tries":  {up("few-tries"), []string{"stays down after 2 restarts"}},
		"nothing":    {up("none"), []string{"every service needs a profile"}},
		"misspelt":   {up("unhealthy", compose.Skip("unhealty")), []string{`"unhealty", which is not among these: unhealthy`}},
		"no file":    {func(w *sim.World) { compose.Up(w, "gone.yaml") }, []string{"gone.yaml"}},
	} {
		t.Run(name, func(t *testing.T) { fails(t, c.world, c.words...) })
	}
}
