package main

import (
	"encoding/json"
	"log"

	"github.com/terrella-go/terrella/sim/services/servers/kafka/internal/cluster"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// changes reports whether a request for a topic or for kfake can change what outlives a crash.
func changes(key kmsg.Key) bool {
	switch key {
	case kmsg.DeleteRecords, kmsg.CreateTopics, kmsg.DeleteTopics, kmsg.CreatePartitions,
		kmsg.AlterConfigs, kmsg.IncrementalAlterConfigs, kmsg.AlterReplicaLogDirs,
		kmsg.CreateACLs, kmsg.DeleteACLs, kmsg.AlterClientQuotas, kmsg.AlterUserSCRAMCredentials:
		return true
	}
	return false
}

// A fact is what a coordinator stores: one of these. The journal has these outcomes, and not the requests, because
// they also depend on the time, and on members that are not stored.
type fact struct {
	Transaction *transaction `json:",omitempty"`
	Group       *storedGroup `json:",omitempty"`
	Commit      *commit      `json:",omitempty"`
}

// store has a fact take effect, and adds it to the journal if there is one.
func (s *server) store(f fact) {
	if s.learn(f); s.journal != nil {
		entry, err := json.Marshal(f)
		if err != nil {
			log.Fatal(err)
		}
		s.journal.Add(entry)
	}
}

// learn has a fact take effect.
func (s *server) learn(f fact) {
	switch {
	case f.Transaction != nil:
		s.become(*f.Transaction)
	case f.Commit != nil:
		s.keep(f.Commit.Group).change(*f.Commit)
	case f.Group.Dead:
		s.group(f.Group.Name).unload()
		delete(s.groups, f.Group.Name)
	default:
		s.keep(f.Group.Name).stored = *f.Group
	}
}

// record carries out a request, and adds it to the journal.
func (s *server) record(m *cluster.Member, request kmsg.Request) (kmsg.Response, error) {
	response, err := s.apply(m, request)
	if err == nil {
		s.note(request)
	}
	return response, err
}

// note adds a request to the journal, if there is one.
func (s *server) note(request kmsg.Request) {
	if s.journal != nil {
		s.journal.Add(encodeRequest(header{}, request))
	}
}

// apply carries out a request of a broker's client.
func (s *server) apply(m *cluster.Member, request kmsg.Request) (kmsg.Response, error) {
	switch r := request.(type) {
	case *kmsg.CreateTopicsRequest:
		return s.createTopics(m, r)
	case *kmsg.CreatePartitionsRequest:
		return s.createPartitions(m, r)
	case *kmsg.DeleteTopicsRequest:
		return s.deleteTopics(m, r)
	case *kmsg.AlterConfigsRequest, *kmsg.IncrementalAlterConfigsRequest:
		return s.alterConfigs(request)
	case *kmsg.DeleteRecordsRequest:
		return s.deleteRecords(m, r), nil
	}
	return s.ask(request)
}

// repeat carries out an entry of the journal.
func (s *server) repeat(entry []byte) error {
	if entry[0] == '{' { // a request begins with its size, which is never so large
		var f fact
		err := json.Unmarshal(entry, &f)
		if err == nil {
			s.learn(f)
		}
		return err
	}
	_, request, err := decodeRequest(entry)
	if err != nil {
		return err
	}
	m := s.cluster.Brokers()[0]
	if r, ok := request.(*kmsg.ProduceRequest); ok {
		return s.appendAgain(m, r)
	}
	_, err = s.apply(m, request)
	return err
}
