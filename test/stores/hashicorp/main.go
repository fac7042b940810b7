// The store of docs/examples/raft with switches, which ../hashicorp-definition.ts describes. This file replaces the example's main.go.
package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"net/http"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"
	bolt "github.com/hashicorp/raft-boltdb/v2"
)

var mistake = os.Getenv("MISTAKE")

type store struct {
	node        *raft.Raft
	machine     *machine
	barrier     sync.Mutex
	barrierTerm uint64
}

func open() *store {
	config := configure()
	// With so few entries kept, even a short absence makes a follower need a snapshot.
	if os.Getenv("SNAPSHOTS") == "often" {
		config.TrailingLogs = 10
	}
	config.PreVoteDisabled = os.Getenv("PREVOTE") == "off"
	if timeout, err := time.ParseDuration(os.Getenv("ELECTION")); err == nil {
		config.HeartbeatTimeout, config.ElectionTimeout, config.LeaderLeaseTimeout = timeout, timeout, timeout/2
	}
	disk := must(bolt.New(bolt.Options{Path: "/data/raft.db", NoSync: mistake == "no-sync"}))
	entries, votes := raft.LogStore(disk), raft.StableStore(disk)
	switch mistake {
	case "memory-log":
		entries, votes = raft.NewInmemStore(), raft.NewInmemStore()
	case "memory-vote":
		votes = raft.NewInmemStore()
	}
	m := &machine{state: newState()}
	return &store{node: start(config, m, entries, votes), machine: m}
}

func (s *store) execute(o operation) (any, error) {
	result, err := s.asLeader(o)
	if errors.Is(err, raft.ErrNotLeader) || err != nil && mistake == "lost-is-failure" {
		return nil, refusal{err}
	}
	return result, err
}

func (s *store) asLeader(o operation) (any, error) {
	if s.node.State() != raft.Leader {
		return nil, raft.ErrNotLeader
	}
	if o.F == "read" {
		if err := s.confirmRead(); err != nil {
			return nil, err
		}
		return s.machine.do(o), nil
	}
	if mistake == "apply-first" && o.F == "write" {
		s.machine.do(o)
	}
	future := s.node.Apply(must(json.Marshal(o)), 0)
	if mistake == "early-ack" && o.F == "write" {
		return nil, nil
	}
	if err := future.Error(); err != nil {
		return nil, err
	}
	return future.Response(), nil
}

func (s *store) confirmRead() error {
	switch {
	case mistake == "state-read":
		return nil
	case mistake == "no-barrier":
		return s.node.VerifyLeader().Error()
	case os.Getenv("READS") == "verify":
		return s.verify()
	}
	return s.node.Barrier(0).Error()
}

// verify is the usual recipe for reads outside the log: one barrier in each term, and VerifyLeader for each read.
func (s *store) verify() error {
	term := s.node.CurrentTerm()
	if err := s.barrierOnceIn(term); err != nil {
		return err
	}
	if err := s.node.VerifyLeader().Error(); err != nil {
		return err
	}
	if s.node.CurrentTerm() != term {
		return raft.ErrLeadershipLost
	}
	return nil
}

func (s *store) barrierOnceIn(term uint64) error {
	s.barrier.Lock()
	defer s.barrier.Unlock()
	if s.barrierTerm != term {
		if err := s.node.Barrier(0).Error(); err != nil {
			return err
		}
		s.barrierTerm = term
	}
	return nil
}

func redirecting(leader func() string, local http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if host := leader(); host != "" && host != self {
			http.Redirect(w, r, "http://"+host+httpPort+r.RequestURI, http.StatusTemporaryRedirect)
			return
		}
		local.ServeHTTP(w, r)
	})
}

func main() {
	s := open()
	leader, local := leaderOf(s.node), api(s.execute)
	switch os.Getenv("FOLLOWERS") {
	case "refuse":
		http.Handle("/", local)
	case "redirect":
		http.Handle("/", redirecting(leader, local))
	default:
		http.Handle("/", forwarding(leader, local))
	}
	// Ordeal calls the nodes n1, n2 and so on, in the order of PEERS.
	http.HandleFunc("/leader", func(w http.ResponseWriter, _ *http.Request) {
		if i := slices.Index(peers, leader()); i >= 0 {
			fmt.Fprintf(w, "n%d", i+1)
		}
	})
	log.Fatal(http.ListenAndServe(httpPort, nil))
}
