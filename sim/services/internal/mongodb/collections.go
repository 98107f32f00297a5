package mongodb

import (
	"cmp"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/serial/state"
	"github.com/terrella-go/terrella/sim/services/internal/bson"
)

// A collection is one that holds a program's documents.
type collection struct {
	database, name string
	options        bson.Document
}

// listCollections returns the collections of all databases in order, without views and without the server's own.
func listCollections(conn io.ReadWriter) (all []collection, _ error) {
	reply, err := Run(conn, "admin", bson.New("listDatabases", int32(1), "nameOnly", true))
	if err != nil {
		return nil, err
	}
	for _, d := range documentsIn(bson.Get[[]any](reply, "databases")) {
		database := bson.Get[string](d, "name")
		if database == "local" || database == "config" {
			continue
		}
		list, err := query(conn, database, bson.New("listCollections", int32(1)))
		if err != nil {
			return nil, err
		}
		for _, c := range list {
			name := bson.Get[string](c, "name")
			if bson.Get[string](c, "type") != "view" && !strings.HasPrefix(name, "system.") {
				all = append(all, collection{database, name, bson.Get[bson.Document](c, "options")})
			}
		}
	}
	slices.SortFunc(all, func(a, b collection) int {
		return cmp.Or(strings.Compare(a.database, b.database), strings.Compare(a.name, b.name))
	})
	return all, nil
}

// A document is what one reading has found of a document. It implements [expiry.Item].
type document struct {
	collection
	fields bson.Document
	// id is the field _id as JSON, with a number if several documents of a time series share it.
	id       string
	deadline time.Time
}

func (d document) ID() string          { return d.Family() + " " + d.id }
func (d document) Family() string      { return d.database + "." + d.name }
func (d document) Deadline() time.Time { return d.deadline }

func (d document) row() state.Row { return state.Row{}.With("", bson.JSON(d.fields)) }

func idOf(fields bson.Document) string { return bson.JSON(bson.Get[any](fields, "_id")) }

// documents returns all documents of the collection, with the times at which they expire.
func (c collection) documents(conn io.ReadWriter) (all []document, _ error) {
	found, err := c.find(conn, nil)
	if err != nil || found == nil {
		return nil, err
	}
	deadlines, err := c.deadlines(conn, found)
	if err != nil {
		return nil, err
	}
	counts := make(map[string]int)
	for _, fields := range found {
		id := idOf(fields)
		counts[id]++
		all = append(all, document{c, fields, id + " " + strconv.Itoa(counts[id]), deadlines[id]})
	}
	return all, nil
}

func (c collection) find(conn io.ReadWriter, filter bson.Document) ([]bson.Document, error) {
	return query(conn, c.database, bson.New("find", c.name, "filter", filter, "batchSize", int32(math.MaxInt32)))
}

// deadlines returns when each of the collection's documents expires, by its id. A TTL index spares the documents that
// lack its date, and those that its filter does not match.
func (c collection) deadlines(conn io.ReadWriter, documents []bson.Document) (map[string]time.Time, error) {
	indexes, err := query(conn, c.database, bson.New("listIndexes", c.name))
	if err != nil {
		return nil, err
	}
	// A time series and a clustered collection have their expiry among their options.
	dateField := cmp.Or(bson.Get[string](c.options, "timeseries", "timeField"), "_id")
	indexes = append(indexes, slices.Concat(c.options, bson.New("key", bson.New(dateField, int32(1)))))
	deadlines := make(map[string]time.Time)
	for _, index := range indexes {
		seconds, expires := bson.Number(bson.Get[any](index, "expireAfterSeconds"))
		key := bson.Get[bson.Document](index, "key")
		if !expires || len(key) != 1 {
			continue
		}
		covered := documents
		if filter := bson.Get[bson.Document](index, "partialFilterExpression"); filter != nil {
			if covered, err = c.find(conn, filter); err != nil {
				return nil, err
			}
		}
		for _, fields := range covered {
			id := idOf(fields)
			for _, date := range datesAt(fields, strings.Split(key[0].Name, ".")) {
				end := date.Add(time.Duration(seconds) * time.Second)
				if end.IsZero() { // Go's zero time is long past, and must not read as no deadline
					end = end.Add(time.Second)
				}
				if earliest, ok := deadlines[id]; !ok || end.Before(earliest) {
					deadlines[id] = end
				}
			}
		}
	}
	return deadlines, nil
}

// datesAt returns the dates at the end of a path of fields, which may lead through lists.
func datesAt(value any, path []string) (dates []time.Time) {
	switch v := value.(type) {
	case time.Time:
		if len(path) == 0 {
			return []time.Time{v}
		}
	case bson.Document:
		if len(path) > 0 {
			return datesAt(bson.Get[any](v, path[0]), path[1:])
		}
	case []any:
		for _, element := range v {
			dates = append(dates, datesAt(element, path)...)
		}
	}
	return dates
}

// tablesOf returns a table for each collection, with a row for each document.
func tablesOf(collections []collection, documents []document) (all state.State) {
	table := func(c collection) *state.Table {
		return all.Table(state.Table{Database: c.database, Name: c.name, Key: []string{"_id"}})
	}
	for _, c := range collections {
		table(c)
	}
	for _, d := range documents {
		t := table(d.collection)
		t.Rows = append(t.Rows, d.row())
		if bson.Get[bson.Document](d.fields, "_id") != nil { // each of its fields is a column then
			t.Key = nil
		}
	}
	return all
}
