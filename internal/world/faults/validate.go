package faults

import (
	"errors"
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/world/hooks/site"
)

// Limits of what a fault may say, so that no sum of times overflows and no list takes for ever.
const (
	mostVictims = 1000
	longest     = time.Duration(100 * year)
)

// Validate returns what is wrong with a fault. Names of nodes are not looked up.
func (f *Fault) Validate() error {
	k, err := KindNamed(f.Kind)
	if err != nil {
		return err
	}
	if err := f.validateVictims(k); err != nil {
		return err
	}
	if err := f.validateAmount(k); err != nil {
		return err
	}
	for _, p := range f.Params {
		if p == thenRequests && !k.Setting {
			continue
		}
		isOfAnyKind := p.Key == overBy && !k.Setting
		if !slices.Contains(k.Params, p.Key) && !isOfAnyKind && !(k.Amount.Unit == Version && p.Key == "to") {
			return fmt.Errorf("%s has no parameter %q; it has %q", k.Name, p.Key, k.Params)
		}
		if err := validateParam(p); err != nil {
			return err
		}
	}
	switch {
	case k.Setting && (f.When != When{} || f.For > 0):
		return fmt.Errorf("%s holds from the start and for good; take out \"at\" and \"for\"", k.Name)
	case k.Layer == Workload && len(f.Groups) > 0:
		return fmt.Errorf("%s is for all clients; take out the name", k.Name)
	case k.Setting && f.aimed():
		return fmt.Errorf("%s wants the names of nodes, or *; roles change", k.Name)
	case k.Setting && len(f.Params) == 0:
		return fmt.Errorf("%s says nothing; want one or more of %s=", k.Name, strings.Join(k.Params, "=, "))
	case k.Instant && f.For > 0:
		return fmt.Errorf("%s is over at once; take out \"for %v\"", k.Name, f.For)
	case f.For > longest || f.When.At > longest || f.When.Plus > longest:
		return fmt.Errorf("%s is at or for more than %v, which is the limit", k.Name, longest)
	case f.For < 0 || f.Inject < 0:
		return fmt.Errorf("%s has a negative time or number", k.Name)
	}
	return f.validateMoment(k)
}

func (f *Fault) validateVictims(k *Kind) error {
	all := f.Victims()
	if len(all) > mostVictims {
		return fmt.Errorf("%s has %d victims; the limit is %d", k.Name, len(all), mostVictims)
	}
	if slices.Contains(all, "") {
		return fmt.Errorf("%s has a victim without a name", k.Name)
	}
	for i, g := range f.Groups {
		if len(g) == 0 {
			return fmt.Errorf("group %d of %s is empty", i+1, k.Name)
		}
	}
	n, want := len(f.Groups), ""
	switch k.Victims {
	case Nodes:
		want = unless(n == 1, "the names of its victims")
	case Pair:
		want = unless(n == 1 && len(all) == 2, "two names")
	case Groups:
		want = unless(n > 1, "groups of names, as in a | b c")
	case Ways:
		want = unless(n == 1 || n == 2, "names, as in a b, or two groups of them, as in a -> b c")
	case Name:
		want = unless(len(all) == 1 || n == 0 && k.Layer != Point, "one name")
	}
	if want != "" {
		return fmt.Errorf("%s wants %s", k.Name, want)
	}
	for i, name := range all {
		if k.Victims != Ways && slices.Contains(all[:i], name) {
			return fmt.Errorf("%s names %s twice", k.Name, name)
		}
	}
	return nil
}

func unless(ok bool, want string) string {
	if ok {
		return ""
	}
	return want
}

func (f *Fault) validateAmount(k *Kind) error {
	a := &k.Amount
	switch {
	case a.Unit == Version && f.Param("to") == "":
		return fmt.Errorf("%s wants the name of what is booted", k.Name)
	case a.Unit != None && a.Unit != Version && (f.Amount < a.Least || f.Amount > a.Most):
		return fmt.Errorf("%s by %s is out of range; want %s", k.Name, f.AmountText(), a.Range())
	}
	return nil
}

func validateParam(p Param) error {
	ok := true
	switch p.Key {
	case "times":
		n, err := strconv.Atoi(p.Value)
		ok = err == nil && n > 0
	case "chance":
		num, den, _ := strings.Cut(p.Value, "/")
		n, err := strconv.ParseUint(num, 10, 32)
		d, err2 := strconv.ParseUint(den, 10, 32)
		ok = err == nil && err2 == nil && n <= d && d > 0
	case losesAll.Key:
		ok = p == losesAll
	case slowPace.Key, serversInTurn.Key, retiringKeys.Key:
		ok = p == slowPace || p == serversInTurn || p == retiringKeys
	case "fs":
		ok = indexOf(fileSystems, p.Value) >= 0
	case "drive":
		ok = indexOf(drives, p.Value) >= 0
	case "period", "sync", "io", overBy:
		d, err := time.ParseDuration(p.Value)
		ok = err == nil && d > 0
	case "run":
		x, err := strconv.ParseFloat(p.Value, 64)
		ok = err == nil && x >= 1 && x < 1e6
	}
	if !ok {
		return fmt.Errorf("%s=%s makes no sense; want %s", p.Key, p.Value, wantParam[p.Key])
	}
	return nil
}

var wantParam = map[string]string{
	"fs":    "one of ext4-ordered, xfs, ext4-writeback, strict",
	"drive": "protected-cache or volatile-cache",
	"sync":  "sync=5ms", "io": "io=100us", "times": "times=3", "chance": "chance=1/10",
	"period": "period=100ms", "run": "run=3", "unsynced": "unsynced=lost",
	"pace": "pace=slow", "servers": "servers=in-turn", "keys": "keys=retiring", overBy: "by=10s",
}

// validateMoment returns what is wrong with when a fault begins.
func (f *Fault) validateMoment(k *Kind) error {
	w := &f.When
	switch {
	case w.At < 0 || w.Nth < 0 || w.Plus < 0:
		return fmt.Errorf("%s has a negative time or number", k.Name)
	case k.Layer == Point && (w.Nth == 0 || w.Event != Visit):
		return fmt.Errorf("%s wants a visit, as in \"%s before-ack at 2nd visit of b\"", k.Name, k.Name)
	case k.Layer == Point && w.At > 0:
		return fmt.Errorf("visits are counted from the start of the world; take out \"after %v\"", w.At)
	case k.Layer == Point && (w.Named != "" || w.Plus > 0):
		return fmt.Errorf("%s happens at the visit itself; take out \"named\" and \"plus\"", k.Name)
	case w.Event == Checkup && (w.Of != "" || w.Named != ""):
		return errors.New(`a checkup belongs to the whole world; take out "of" and "named"`)
	case w.Edge == 0 && w.In[0] != "":
		return fmt.Errorf("only a call is \"in\" a function; want \"at start of %s %s\" or \"at end of\"",
			Ordinal(w.Nth), w.Event)
	case w.Edge != 0:
		return w.validateCall()
	case w.Nth == 0 || k.Layer == Point || w.Event == Checkup:
		return nil
	case w.Event == "":
		return fmt.Errorf("the %s what? want a kind of event, such as sync", Ordinal(w.Nth))
	case !slices.Contains(Events, w.Event):
		known := strings.Join(Events, ", ")
		return fmt.Errorf("there are no events of kind %q; there are %s", w.Event, known)
	}
	return nil
}

// validateCall returns what is wrong with the call at which a fault begins.
func (w *When) validateCall() error {
	_, err := path.Match(w.Named, "")
	switch {
	case !slices.Contains(site.Calls, w.Event):
		return fmt.Errorf("there are no calls of kind %q; there are %s", w.Event, strings.Join(site.Calls, ", "))
	case w.Event == site.Receive && w.Edge == AtStart:
		return errors.New(`a receive counts when it has got data; want "at end of"`)
	case err != nil:
		return fmt.Errorf("named %q: %w", w.Named, err)
	}
	return nil
}
