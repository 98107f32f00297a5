package generated

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
)

// firstVariedSeed is the lowest seed whose service has variations. The services of lower seeds have flat rows and long
// ids, and are read through Serial.State.
const firstVariedSeed = 100_000

// variations say how a service shows its data. None of them changes what the service does.
type variations struct {
	layout   layout
	response responseForm
	// hasLines says that each record has a list of objects.
	hasLines bool
	// chargesByPath says that the URL of a charge has the id of its record.
	chargesByPath bool
}

// A layout is the form in which Serial reads the tables.
type layout string

const (
	flatLists    layout = ""
	nestedLists  layout = "records inside their account"
	rowsByID     layout = "ids as keys of JSON"
	redisStrings layout = "JSON in Redis"
	redisHashes  layout = "hashes in Redis"
)

func (l layout) isInRedis() bool { return l == redisStrings || l == redisHashes }

// redisOdds is of how many services one keeps its data in Redis. Such a service costs five times as much.
const redisOdds = 10

// A responseForm is where a successful response has the id of its record.
type responseForm string

const (
	idInField    responseForm = ""
	idInEnvelope responseForm = "response in an envelope"
	idInList     responseForm = "response with a list"
	idAsKey      responseForm = "response with the id as a key"
	idInURL      responseForm = "response with a URL"
)

// vary draws the variations of a design, and perhaps another format of ids.
func (d *design) vary(random *rand.Rand) {
	d.ids = oneOf(random, d.ids, d.ids, smallLetters, mixedLetters, shortHex, shortNumbers)
	d.layout = oneOf(random, flatLists, nestedLists, rowsByID)
	if random.IntN(redisOdds) == 0 {
		d.layout = oneOf(random, redisStrings, redisHashes)
	}
	d.response = oneOf(random, idInField, idInEnvelope, idInList, idAsKey, idInURL)
	if slices.Contains(d.writes, refund) { // a refund takes the id of its order from a field
		d.response = oneOf(random, idInField, idInEnvelope)
	}
	d.hasLines = oneOf(random, false, true)
	d.chargesByPath = d.queue.charges && oneOf(random, false, true)
}

// body returns the response for a record.
func (f responseForm) body(table string, stored result) object {
	switch f {
	case idInEnvelope:
		return object{"result": object{"record": object{"id": stored.id}, "type": table}}
	case idInList:
		return object{"created": []object{{"id": stored.id, "type": table}}}
	case idAsKey:
		return object{table: object{fmt.Sprint(stored.id): object{"saved": true}}}
	case idInURL:
		return object{"url": fmt.Sprintf("/%s/%v", table, stored.id)}
	}
	return object{"id": stored.id}
}

// A line is a part of a record.
type line struct {
	ID       id     `json:"id"`
	SKU      string `json:"sku"`
	Quantity int    `json:"quantity"`
}

func (t *tables) newLines() []*line {
	return []*line{{ID: t.newID("lines"), SKU: "mug", Quantity: 1}, {ID: t.newID("lines"), SKU: "pot", Quantity: 3}}
}

// A row has the fields of an object of JSON.
type row map[string]json.RawMessage

// id returns the row's id as text, or "" if it has none.
func (r row) id() string { return textOf(r["id"]) }

// textOf returns a string of JSON without its quotes, and any other value as it is.
func textOf(value json.RawMessage) (text string) {
	if string(value) == "null" || json.Unmarshal(value, &text) != nil {
		return string(value)
	}
	return text
}

// rowsOf returns the rows of each table.
func rowsOf(t *tables) (all map[string][]row) {
	text, _ := json.Marshal(t) // the tables are plain data
	json.Unmarshal(text, &all)
	return all
}

// document returns the tables as JSON in the design's layout.
func (t *tables) document() ([]byte, error) {
	if t.design.layout == flatLists {
		return json.Marshal(t)
	}
	all, document := rowsOf(t), object{}
	if t.design.layout == nestedLists {
		for _, w := range t.design.writes {
			all["accounts"][0][w.table], _ = json.Marshal(all[w.table]) // they were JSON
			delete(all, w.table)
		}
	}
	for table, rows := range all {
		document[table] = rows
		if t.design.layout == rowsByID && !slices.Contains(tablesWithoutIDs, table) {
			byID := make(map[string]row)
			for _, r := range rows {
				byID[r.id()] = r
				delete(r, "id")
			}
			document[table] = byID
		}
	}
	return json.Marshal(document)
}

var tablesWithoutIDs = []string{"heartbeats", "cursors"}
