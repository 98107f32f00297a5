package requests

import "slices"

// A Graph says which requests of a list need the responses of which others. A request is known by its index in the
// list. If "order = POST /orders" comes before "GET /orders/${order.id}", the first is a producer of the second.
type Graph struct {
	named     map[string]int // the latest request with each name
	producers [][]int
}

// NewGraph returns the graph of an empty list.
func NewGraph() *Graph { return &Graph{named: make(map[string]int)} }

// Add appends a request that refers to the names in needs, and returns its index. Its own name may be "".
func (g *Graph) Add(name string, needs []string) (index int) {
	index = len(g.producers)
	g.producers = append(g.producers, g.Resolve(needs))
	g.Name(index, name)
	return index
}

// Name lets the requests that are added from now on refer to the request at index.
func (g *Graph) Name(index int, name string) {
	if name != "" {
		g.named[name] = index
	}
}

// Resolve returns the latest request with each of names. It skips a name that no request has, since that may be the
// program's own text.
func (g *Graph) Resolve(names []string) (producers []int) {
	for _, name := range names {
		if index, ok := g.named[name]; ok {
			producers = append(producers, index)
		}
	}
	return producers
}

// Producers returns the requests that the request at index refers to.
func (g *Graph) Producers(index int) []int { return g.producers[index] }

// WithProducers returns some requests together with all that they need, directly or not, in the order of the list. The
// requests in sent have their responses already, so neither they nor their producers are needed.
func (g *Graph) WithProducers(indexes, sent []int) (all []int) {
	for queue := slices.Clone(indexes); len(queue) > 0; queue = queue[1:] {
		if index := queue[0]; !slices.Contains(all, index) && !slices.Contains(sent, index) {
			all = append(all, index)
			queue = append(queue, g.producers[index]...)
		}
	}
	slices.Sort(all)
	return all
}
