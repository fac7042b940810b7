package main

import (
	"encoding/json"
	"io"
	"maps"
	"sync"

	"github.com/hashicorp/raft"
)

// machine adds the mistakes of snapshots to the example's state, and a lock for reads outside the log.
type machine struct {
	sync.Mutex
	state *state
}

func (m *machine) do(o operation) any {
	m.Lock()
	defer m.Unlock()
	return m.state.do(o)
}

func (m *machine) Apply(entry *raft.Log) any {
	m.Lock()
	defer m.Unlock()
	return m.state.Apply(entry)
}

func (m *machine) Snapshot() (raft.FSMSnapshot, error) {
	if mistake == "live-snapshot" {
		return liveSnapshot{m}, nil
	}
	return m.copy()
}

func (m *machine) copy() (raft.FSMSnapshot, error) {
	m.Lock()
	defer m.Unlock()
	return m.state.Snapshot()
}

func (m *machine) Restore(from io.ReadCloser) error {
	m.Lock()
	defer m.Unlock()
	switch mistake {
	case "restore-nothing":
		return nil
	case "restore-merges":
		// Each element of a set counts as an entry of its own, so one that was removed meanwhile stays.
		old := maps.Clone(m.state.Sets)
		err := json.NewDecoder(from).Decode(m.state)
		for key, elements := range old {
			maps.Copy(m.state.Sets[key], elements)
		}
		return err
	}
	return m.state.Restore(from)
}

// A liveSnapshot copies the state only when it is written, so it may hold entries from after its index.
type liveSnapshot struct{ machine *machine }

func (live liveSnapshot) Persist(sink raft.SnapshotSink) error {
	return must(live.machine.copy()).Persist(sink)
}

func (liveSnapshot) Release() {}
