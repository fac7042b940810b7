// A key-value store on hashicorp/raft, for docs/guide/validate-your-raft-store.md.
// NAME is this node's host name, and PEERS lists the host names of all nodes.
package main

import (
	"encoding/json"
	"errors"
	"log"
	"net/http"

	"github.com/hashicorp/raft"
	bolt "github.com/hashicorp/raft-boltdb/v2"
)

func main() {
	// The log, the term and the vote are all on disk, and bolt syncs each change.
	disk := must(bolt.NewBoltStore("/data/raft.db"))
	node := start(configure(), newState(), disk, disk)

	// Reads go through the log too, so a deposed leader cannot answer one.
	execute := func(o operation) (any, error) {
		future := node.Apply(must(json.Marshal(o)), 0)
		err := future.Error()
		if errors.Is(err, raft.ErrNotLeader) {
			return nil, refusal{err}
		}
		if err != nil {
			// After ErrLeadershipLost the entry is in the log, and the next leader may still commit it.
			return nil, err
		}
		return future.Response(), nil
	}
	http.Handle("/", forwarding(leaderOf(node), api(execute)))
	http.Handle("GET /status", status(node))
	log.Fatal(http.ListenAndServe(httpPort, nil))
}
