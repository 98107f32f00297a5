package firsttest

// Worlds begin on a fixed date, and some generators of ids wait until their own epoch has come. This file gives today's
// date to a program whose epoch is later.

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/setup/explore"
)

// A laterStart is the Config.Start of a test. It is stored in answers.json.
type laterStart struct {
	Date time.Time `json:"Date"`
	// Route gets no response without it.
	Route string `json:"Route"`
}

// Code returns the date as an expression of Go.
func (l laterStart) Code() string {
	return fmt.Sprintf("time.Date(%d, %d, %d, 0, 0, 0, 0, time.UTC)", l.Date.Year(), l.Date.Month(), l.Date.Day())
}

// tryToday calls probe once more if a route has got no response, with worlds that begin today. The test keeps that date
// only if the route then responds.
func (s *stackTest) tryToday(to io.Writer, probe func(io.Writer) error) {
	hung := routesWithoutResponse(s.found)
	if hung == nil || !s.Start.Date.IsZero() {
		return
	}
	before, said := *s, new(strings.Builder)
	s.Start.Date = time.Now().UTC().Truncate(24 * time.Hour)
	if err := probe(said); err == nil {
		for _, row := range s.found.Table.Routes {
			if slices.Contains(hung, row.Route) && row.Request.Status != 0 {
				s.Start.Route = outside.Line(row.Route)
				printParagraphs(to, "The test's worlds begin today, because "+s.Start.Route+" gets no response on an earlier date.")
				fmt.Fprint(to, said)
				return
			}
		}
	}
	*s = before
}

func routesWithoutResponse(found explore.Findings) (routes []string) {
	for _, row := range found.Table.Routes {
		if row.Outcome == explore.Refused && row.Request.Status == 0 {
			routes = append(routes, row.Route)
		}
	}
	return routes
}
