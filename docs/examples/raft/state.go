package main

import (
	"bytes"
	"encoding/json"
	"io"
	"log"

	"github.com/hashicorp/raft"
)

// state is the replicated state machine. It needs no lock, because the library calls its methods from one goroutine.
type state struct {
	Values map[string]json.RawMessage
	Lists  map[string][]json.RawMessage
	Sets   map[string]map[string]bool
}

func newState() *state {
	return &state{map[string]json.RawMessage{}, map[string][]json.RawMessage{}, map[string]map[string]bool{}}
}

func (s *state) Apply(entry *raft.Log) any {
	var o operation
	if err := json.Unmarshal(entry.Data, &o); err != nil {
		log.Fatal(err)
	}
	return s.do(o)
}

func (s *state) do(o operation) any {
	switch o.F {
	case "read":
		return s.read(o.Key)
	case "write":
		s.Values[o.Key] = o.Value
	case "cas":
		var pair [2]json.RawMessage
		if json.Unmarshal(o.Value, &pair) != nil || !bytes.Equal(s.Values[o.Key], pair[0]) {
			return false
		}
		s.Values[o.Key] = pair[1]
		return true
	case "append":
		s.Lists[o.Key] = append(s.Lists[o.Key], o.Value)
	case "add":
		if s.Sets[o.Key] == nil {
			s.Sets[o.Key] = map[string]bool{}
		}
		s.Sets[o.Key][string(o.Value)] = true
	case "remove":
		delete(s.Sets[o.Key], string(o.Value))
	}
	return nil
}

// read returns whichever kind of object the key holds.
func (s *state) read(key string) any {
	if list, found := s.Lists[key]; found {
		return list
	}
	if set, found := s.Sets[key]; found {
		elements := []json.RawMessage{}
		for element := range set {
			elements = append(elements, json.RawMessage(element))
		}
		return elements
	}
	return s.Values[key]
}

// Snapshot copies the state at once, because Persist runs while later entries are applied.
func (s *state) Snapshot() (raft.FSMSnapshot, error) {
	content, err := json.Marshal(s)
	return snapshot(content), err
}

// Restore first discards the old state, since decoding alone would merge the two.
func (s *state) Restore(from io.ReadCloser) error {
	*s = *newState()
	return json.NewDecoder(from).Decode(s)
}

type snapshot []byte

func (content snapshot) Persist(sink raft.SnapshotSink) error {
	if _, err := sink.Write(content); err != nil {
		return err
	}
	return sink.Close()
}

func (snapshot) Release() {}
