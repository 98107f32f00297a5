package kafka

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/terrella-go/terrella/internal/stack/image"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services/internal/server"
)

// A service is one of a compose file that runs a broker or a controller. It implements [image.Member].
type service struct {
	member
	replicas int
	settings []server.Setting
	topics   []topic
	// quorum is the same for all services of a cluster: their voters or their ZooKeeper. It is "" for one that is alone.
	quorum string
	voters int
}

// quorum returns what tells a broker's cluster from others, and how many voters that has.
func (p properties) quorum() (quorum string, voters int) {
	list := cmp.Or(p["controller.quorum.voters"], p["controller.quorum.bootstrap.servers"])
	hosts := strings.Fields(strings.ReplaceAll(cmp.Or(list, p["zookeeper.connect"]), ",", " "))
	if slices.Sort(hosts); list != "" {
		voters = len(hosts)
	}
	if quorum = strings.Join(hosts, ","); voters <= 1 && strings.Contains(quorum, "localhost") {
		return "", voters
	}
	return quorum, voters
}

// id returns a broker's ID, or -1 if it has none.
func (p properties) id() int {
	if id, err := strconv.Atoi(cmp.Or(p["node.id"], p["broker.id"])); err == nil {
		return id
	}
	return -1
}

// Form makes clusters of the services that have the same quorum.
func (*service) Form(all []image.Member) (starts []image.Start, err error) {
	for _, m := range all {
		s, c := m.(*service), (*cluster)(nil)
		var peers []*service
		for _, other := range all {
			if other := other.(*service); other == s || s.quorum != "" && other.quorum == s.quorum {
				peers = append(peers, other)
			}
		}
		if first := slices.Index(all, image.Member(peers[0])); first < len(starts) {
			starts = append(starts, starts[first])
			continue
		}
		if c, err = clusterOf(peers); err != nil {
			return nil, fmt.Errorf("%s: %w", s.Name, err)
		}
		starts = append(starts, func(w *sim.World, container control.Container) *sim.Node {
			return c.start(w, container).Node
		})
	}
	return starts, nil
}

// clusterOf returns the cluster of some services. It has the settings of all, and those of the first prevail.
func clusterOf(services []*service) (*cluster, error) {
	c := &cluster{hub: services[0].Name + "-cluster"}
	brokers, voters := 0, 0
	for _, s := range services {
		if own, others := clusterID(s.settings), clusterID(c.settings); own != "" && others != "" && own != others {
			return nil, fmt.Errorf("%s has the cluster ID %s, but others of its quorum have %s", s.Name, own, others)
		}
		for _, set := range s.settings {
			if first := (&server.Options{Settings: c.settings}).Value(set.Name, set.Value); first != set.Value &&
				!slices.Contains(c.overruled, set.Name) {
				c.overruled = append(c.overruled, set.Name)
			}
		}
		c.settings, c.topics = slices.Concat(s.settings, c.settings), append(c.topics, s.topics...)
		for _, replica := range (control.Container{Name: s.Name}).Replicas(s.replicas) {
			m := s.member
			if m.Name = replica.Name; m.ID < 0 { // ZooKeeper hands out such IDs
				m.ID = 1001 + len(c.members)
			}
			if i := slices.IndexFunc(c.members, func(other member) bool { return other.ID == m.ID }); i >= 0 {
				return nil, fmt.Errorf("%s and %s have the same ID, %d", c.members[i].Name, m.Name, m.ID)
			}
			if c.members = append(c.members, m); m.Broker {
				brokers++
			}
			if m.Voter {
				voters++
			}
		}
	}
	for i, t := range c.topics {
		c.topics[i].replicas = min(t.replicas, brokers)
	}
	switch asked := services[0].voters; {
	case brokers == 0:
		return nil, errors.New("it is a controller, and no broker of its cluster runs")
	case asked > 1 && 2*voters <= asked:
		return nil, fmt.Errorf("its quorum has %d voters, and with %d of them it can't elect a controller", asked, voters)
	}
	return c, c.check(len(c.members), brokers)
}

func clusterID(settings []server.Setting) string {
	return (&server.Options{Settings: settings}).Value("cluster.id", "")
}

// startAlone starts a broker that no other one joins.
func (s *service) startAlone(w *sim.World, container control.Container) *sim.Node {
	c, _ := clusterOf([]*service{s}) // NeedsOthers has its error
	c.members[0].Name = container.Name
	return c.start(w, container).Node
}
