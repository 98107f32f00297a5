package explore

import (
	"cmp"
	"slices"
)

// Limits keep a test that checks no data short.
const maxRequests, maxRefused = 24, 6

// chooseLoad returns the requests for such a test: the best ones, each once, and few that are refused.
func (c *chooser) chooseLoad() (chosen []Request) {
	all := slices.DeleteFunc(c.answered(), func(r Request) bool {
		return c.session.onlyLogsIn(r) || r.Secrets != nil && !r.Accepted() // a refusal is not worth a secret
	})
	slices.SortStableFunc(all, func(a, b Request) int { return cmp.Compare(a.rank(), b.rank()) })
	refused := make(map[rank]int)
	for _, r := range all {
		same := func(o Request) bool {
			if r.Source >= Recorded && r.Accepted() { // the user's requests may differ only in their bodies
				return isSameRequest(o, r)
			}
			isSameURL := o.Server == r.Server && o.Target == r.Target
			return isSameURL && o.Method == r.Method && Mutation(o.Body) == Mutation(r.Body)
		}
		isFull := len(chosen) >= maxRequests && (r.Source != Answer || !r.Accepted())
		if slices.ContainsFunc(chosen, same) || isFull || r.rank() > lacksResource && refused[r.rank()] >= maxRefused {
			continue
		}
		chosen = append(withRequests(chosen, c.producersOf(r, nil)...), r)
		refused[r.rank()]++
	}
	if chosen != nil {
		c.worlds(func(s System) { chosen = c.repeat(s, chosen) })
	}
	if !slices.ContainsFunc(chosen, Request.Works) {
		return nil
	}
	return chosen
}

// repeat sends some requests twice, since one that has worked once may fail then. It returns them with such failures.
func (c *chooser) repeat(s System, all []Request) []Request {
	all = slices.Clone(all)
	client := newClient(s)
	defer client.close()
	client.setUp(c.opening)
	for range 2 {
		for i, r := range all {
			if r.Works() && client.lacks(r) == "" {
				client.send(&r, client.newValue())
			}
			if !r.Works() {
				all[i] = r
			}
		}
	}
	return all
}
