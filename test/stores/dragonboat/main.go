// A store of registers and lists on lni/dragonboat, which is built with http.go of docs/examples/raft. Reads use the library's ReadIndex.
package main

import (
	"context"
	"encoding/json"
	"io"
	"log"
	"net/http"
	"slices"
	"time"

	"github.com/lni/dragonboat/v4"
	"github.com/lni/dragonboat/v4/config"
	"github.com/lni/dragonboat/v4/statemachine"
)

const shard = 1

// state needs no lock, because the library never runs an update beside another call.
type state struct {
	Values map[string]json.RawMessage
	Lists  map[string][]json.RawMessage
}

func newState() *state {
	return &state{map[string]json.RawMessage{}, map[string][]json.RawMessage{}}
}

func (s *state) Update(entry statemachine.Entry) (statemachine.Result, error) {
	var o operation
	err := json.Unmarshal(entry.Cmd, &o)
	if o.F == "append" {
		s.Lists[o.Key] = append(s.Lists[o.Key], o.Value)
	} else {
		s.Values[o.Key] = o.Value
	}
	return statemachine.Result{}, err
}

func (s *state) Lookup(key any) (any, error) {
	if list, found := s.Lists[key.(string)]; found {
		return slices.Clone(list), nil
	}
	return s.Values[key.(string)], nil
}

func (s *state) SaveSnapshot(to io.Writer, _ statemachine.ISnapshotFileCollection, _ <-chan struct{}) error {
	return json.NewEncoder(to).Encode(s)
}

func (s *state) RecoverFromSnapshot(from io.Reader, _ []statemachine.SnapshotFile, _ <-chan struct{}) error {
	*s = *newState()
	return json.NewDecoder(from).Decode(s)
}

func (*state) Close() error { return nil }

func start(id uint64) *dragonboat.NodeHost {
	members := map[uint64]string{}
	for i, peer := range peers {
		members[uint64(i+1)] = peer + raftPort
	}
	hostConfig := config.NodeHostConfig{NodeHostDir: "/data/raft", RTTMillisecond: 100, RaftAddress: self + raftPort}
	hostConfig.Expert.LogDB = config.GetTinyMemLogDBConfig()
	host := must(dragonboat.NewNodeHost(hostConfig))
	replica := config.Config{
		ShardID: shard, ReplicaID: id, ElectionRTT: 10, HeartbeatRTT: 1, CheckQuorum: true, PreVote: true,
		SnapshotEntries: 1000, CompactionOverhead: 100,
	}
	create := func(_, _ uint64) statemachine.IStateMachine { return newState() }
	if err := host.StartReplica(members, false, create, replica); err != nil {
		log.Fatal(err)
	}
	return host
}

func main() {
	id := uint64(slices.Index(peers, self) + 1)
	host := start(id)
	http.Handle("/", api(func(o operation) (any, error) {
		limited, cancel := context.WithTimeout(context.Background(), 3*time.Second)
		defer cancel()
		if o.F == "read" {
			return host.SyncRead(limited, shard, o.Key)
		}
		_, err := host.SyncPropose(limited, host.GetNoOPSession(shard), must(json.Marshal(o)))
		return nil, err
	}))
	http.HandleFunc("GET /status", func(w http.ResponseWriter, _ *http.Request) {
		leader, term, _, _ := host.GetLeaderID(shard)
		role := "follower"
		if leader == id {
			role = "leader"
		}
		json.NewEncoder(w).Encode(map[string]any{"term": term, "role": role})
	})
	log.Fatal(http.ListenAndServe(httpPort, nil))
}
