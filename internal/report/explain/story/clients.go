package story

import (
	"fmt"
	"regexp"
	"strconv"

	"github.com/terrella-go/terrella/internal/world/trace"
)

// A history numbers its clients as the test likes, while a timeline has the names of nodes. So "client 1" of a
// verdict may well be the node client2, unless the verdict is given the names too.

// clientNodes returns the node of each client of the run's histories. It returns nil unless each client has a node
// to itself.
func clientNodes(run *trace.Run) map[int64]string {
	nodes, clients := make(map[int64]string), make(map[string]int64)
	for i := range run.Events {
		e := &run.Events[i]
		if e.Kind != trace.Call {
			continue
		}
		client := e.Attr("client").Number
		node, seen := nodes[client]
		other, taken := clients[e.Node]
		if e.Node == "" || seen && node != e.Node || taken && other != client {
			return nil
		}
		nodes[client], clients[e.Node] = e.Node, client
	}
	return nodes
}

// clientColumn matches how package checker names a client: before the number of an operation, or as that of a
// transaction.
var clientColumn = regexp.MustCompile(`(?m)^(  \[\d+, \S+ +|  T\d+ = )client (\d+)( +#|:)`)

// NameClients returns the text of a verdict with the names of nodes in place of the numbers of clients.
func (s *Story) NameClients(verdict string) string {
	return clientColumn.ReplaceAllStringFunc(verdict, func(line string) string {
		m := clientColumn.FindStringSubmatch(line)
		client, _ := strconv.ParseInt(m[2], 10, 64)
		switch node := s.clients[client]; {
		case node == "":
			return line
		case m[3] == ":":
			return m[1] + node + ":"
		default:
			return fmt.Sprintf("%s%-10s #", m[1], node)
		}
	})
}
