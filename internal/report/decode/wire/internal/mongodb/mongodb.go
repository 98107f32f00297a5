// Package mongodb decodes MongoDB's protocol. Each command is a document, and each reply names the command that it
// answers.
package mongodb

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/terrella-go/terrella/internal/report/decode/wire/internal/talk"
)

const (
	// secretCommands hold credentials, or get them in their replies.
	secretCommands = `saslStart|saslContinue|authenticate|getnonce|createUser|updateUser|usersInfo|copydb\w*`
	// A greeting may begin the login in this field.
	speculative = "speculativeAuthenticate"
)

var (
	secretCommand = regexp.MustCompile(`(?i)^(?:` + secretCommands + `)$`)
	// login matches bytes that may be a part of such a command, or of its reply.
	login = regexp.MustCompile(`(?i)(?:` + secretCommands + `|conversationId|credentials)\x00`)

	// routine are the commands that only keep a client going, in lower case.
	routine = strings.Fields(`hello ismaster ping buildinfo endsessions refreshsessions killcursors getnonce saslstart
		saslcontinue authenticate logout replsetheartbeat replsetupdateposition`)
	// housekeeping are the fields that drivers and servers add to any command or reply.
	housekeeping = strings.Fields(`$db $clusterTime $readPreference $configTime $topologyTime lsid txnNumber autocommit
		startTransaction apiVersion apiStrict apiDeprecationErrors maxTimeMS ordered batchSize singleBatch cursor
		recoveryToken ok operationTime opTime electionId`)
	// batches are the fields of a command that list what it writes.
	batches = []string{"documents", "updates", "deletes", "ops"}
)

// A command waits for its reply.
type command struct {
	*talk.Message
	name     string
	secret   bool
	fruitful bool // one of its replies was no empty poll
}

// Decode finds the messages of a connection.
func Decode(c *talk.Conn) {
	waiting := make(map[int32]*command)
	for _, f := range frames(c, c.Client, false) {
		waiting[f.id] = ask(c, f)
	}
	for _, f := range frames(c, c.Server, true) {
		request := waiting[f.responseTo]
		if delete(waiting, f.responseTo); request == nil { // without its command, nobody knows that it is no login
			c.Hide(c.Routine(f.Span, "reply").Span)
			continue
		}
		if f.moreToCome { // the next reply answers this one
			waiting[f.id] = request
		}
		if request.answer(c.Reply(request.Message, f.Span, "OK"), f.body); request.secret {
			c.Hide(f.Span)
		}
	}
}

func ask(c *talk.Conn, f *frame) *command {
	name := f.body[0].name
	collection, _ := f.body[0].value.(string)
	m := &command{Message: c.Say(f.Span, talk.Line(name), name), name: name}
	m.Routine = slices.Contains(routine, strings.ToLower(name))
	if f.moreToCome {
		m.Add("answer", "none")
	}
	if m.secret = secretCommand.MatchString(name) || f.body.get(speculative) != nil; m.secret {
		c.Hide(f.Span)
		m.Add("password", talk.Masked)
	}
	if m.secret || m.Routine {
		return m
	}
	if number := plain(f.body.get("txnNumber")); number != "" {
		key := talk.Line(plain(f.body.get("lsid", "id")) + " " + number)
		if plain(f.body.get("autocommit")) == "false" {
			m.Shared = key
		} else { // the server applies a write once, however often a driver sends it with this number
			m.Add("retryable", strings.Map(asLetter, key))
		}
	}
	verb := name
	switch name {
	case "commitTransaction":
		verb = "COMMIT"
	case "abortTransaction":
		verb = "ROLLBACK"
	case "getMore": // whether a document comes in the first batch or a later one is chance
		verb, collection = "find", plain(f.body.get("collection"))
	}
	m.Verb, m.Text = talk.Line(verb+" "+collection), talk.Line(name+" "+collection)
	m.describe(f.body)
	return m
}

// asLetter spells the key of a retry in letters only, so that no report takes it for an id of the program.
func asLetter(c rune) rune {
	switch {
	case '0' <= c && c <= '9':
		return c - '0' + 'g'
	case c == '-', c == ' ':
		return -1
	}
	return c
}

// describe adds the fields of a command: a record for each thing that it writes, and a body with all other arguments.
func (m *command) describe(body document) {
	var rest, concerns document
	for _, e := range body[1:] {
		switch list, _ := e.value.(array); {
		case slices.Contains(batches, e.name):
			for _, item := range list {
				m.Add("record", show(item))
			}
		case e.name == "writeConcern", e.name == "readConcern":
			concerns = append(concerns, e)
		case !slices.Contains(housekeeping, e.name) && (m.name != "getMore" || e.name != "collection"):
			rest = append(rest, e)
		}
	}
	if len(rest) > 0 {
		m.Add("body", show(rest))
	}
	for _, e := range concerns {
		m.Add(e.name, show(e.value))
	}
	m.Add("database", plain(body.get("$db")))
}

// answer fills the message of a reply.
func (m *command) answer(reply *talk.Message, body document) {
	if failure := failureOf(body); failure != nil {
		code, text := plain(failure.get("code")), plain(failure.get("errmsg"))
		if m.secret {
			text = talk.Masked
		}
		reply.Fail("error " + code + " " + plain(failure.get("codeName")) + ": " + text)
		reply.Text = strings.Replace(reply.Text, " :", ":", 1)
		reply.Add("code", code)
		reply.Add("error", text)
		if written := plain(body.get("n")); written != "" && written != "0" {
			reply.Add("written", written)
		}
		return
	}
	if m.secret || m.Routine && m.name != "getMore" {
		return
	}
	first, isFirst := body.get("cursor", "firstBatch").(array)
	next, isNext := body.get("cursor", "nextBatch").(array)
	n, err := strconv.Atoi(plain(body.get("n")) + plain(body.get("lastErrorObject", "n")))
	switch rows := append(first, next...); {
	case m.name == "bulkWrite": // whose cursor lists only outcomes
	case isFirst || isNext:
		for _, row := range rows {
			reply.Add("row", show(row))
		}
		reply.Text = talk.Count(len(rows), "document")
		reply.Routine = isNext && len(rows) == 0 // an empty poll of a change stream
		m.fruitful = m.fruitful || !reply.Routine
		m.Routine = !m.fruitful
	case err == nil:
		if reply.Text = talk.Count(n, "document"); body.get("upserted") != nil {
			reply.Add("upserted", show(body.get("upserted")))
		}
		if d, ok := body.get("value").(document); ok {
			reply.Add("row", show(d))
		}
	default:
		rest := slices.DeleteFunc(body, func(e element) bool { return slices.Contains(housekeeping, e.name) })
		if len(rest) > 0 {
			reply.Add("body", show(rest))
		}
	}
}

// failureOf returns the part of a reply that has the code and the text of its first error, or nil. A reply says "ok"
// even if a write has failed, or has not reached as many replicas as it should.
func failureOf(body document) document {
	if ok := plain(body.get("ok")); ok != "1" && ok != "true" {
		return body
	}
	outcomes, _ := body.get("writeErrors").(array)
	if failed := plain(body.get("nErrors")); failed != "" && failed != "0" { // of bulkWrite
		outcomes, _ = body.get("cursor", "firstBatch").(array)
	}
	for _, o := range outcomes {
		if d, _ := o.(document); d.get("code") != nil {
			return d
		}
	}
	d, _ := body.get("writeConcernError").(document)
	return d
}
