package main

import (
	"encoding/json"
	"errors"
	"log"
	"net/http"
	"os"
	"time"

	"github.com/hashicorp/raft"
)

func configure() *raft.Config {
	config := raft.DefaultConfig()
	config.LocalID, config.LogLevel = raft.ServerID(self), "INFO"
	// With the library's defaults, a test ends long before the first snapshot.
	if os.Getenv("SNAPSHOTS") == "often" {
		config.SnapshotInterval, config.SnapshotThreshold = 500*time.Millisecond, 20
		// The library cannot repair a follower whose uncommitted tail is this long. See docs/findings/hashicorp-snapshots.md.
		config.TrailingLogs = 200
	}
	return config
}

// mainLoopTransport declines the library's fast path for heartbeats, so the main loop handles them like any other message.
// On the fast path, a heartbeat can raise the term under the main loop. See docs/findings/hashicorp-heartbeats.md.
type mainLoopTransport struct{ *raft.NetworkTransport }

func (mainLoopTransport) SetHeartbeatHandler(func(raft.RPC)) {}

func newTransport() raft.Transport {
	transport := must(raft.NewTCPTransport(self+raftPort, nil, 3, 10*time.Second, os.Stderr))
	if os.Getenv("HEARTBEATS") == "fast-path" {
		return transport
	}
	return mainLoopTransport{transport}
}

func start(config *raft.Config, machine raft.FSM, entries raft.LogStore, votes raft.StableStore) *raft.Raft {
	snapshots := must(raft.NewFileSnapshotStore("/data", 2, os.Stderr))
	node := must(raft.NewRaft(config, machine, entries, votes, snapshots, newTransport()))

	var members raft.Configuration
	for _, peer := range peers {
		members.Servers = append(members.Servers, raft.Server{ID: raft.ServerID(peer), Address: raft.ServerAddress(peer + raftPort)})
	}
	// The library refuses to bootstrap a node that already has state.
	if err := node.BootstrapCluster(members).Error(); err != nil && !errors.Is(err, raft.ErrCantBootstrap) {
		log.Fatal(err)
	}
	return node
}

// leaderOf returns a function that names the node's current leader, or "" if it knows none.
func leaderOf(node *raft.Raft) func() string {
	return func() string {
		_, id := node.LeaderWithID()
		return string(id)
	}
}

// status reports this node's own term and role. The library cannot return both at once, so the term is read twice.
func status(node *raft.Raft) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		term, role := node.CurrentTerm(), node.State()
		if node.CurrentTerm() != term {
			http.Error(w, "the term has just changed", http.StatusServiceUnavailable)
			return
		}
		json.NewEncoder(w).Encode(map[string]any{"term": term, "role": role.String()})
	}
}
