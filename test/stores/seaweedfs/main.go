// A key-value store on seaweedfs/raft, which is built with http.go of docs/examples/raft. Reads go through the log too.
package main

import (
	"encoding/json"
	"errors"
	"log"
	"net"
	"net/http"
	"os"
	"sync"
	"time"

	"github.com/seaweedfs/raft"
	"github.com/seaweedfs/raft/protobuf"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
)

type state struct {
	sync.Mutex
	values map[string]json.RawMessage
}

var store = &state{values: map[string]json.RawMessage{}}

func (s *state) Save() ([]byte, error) {
	s.Lock()
	defer s.Unlock()
	return json.Marshal(s.values)
}

func (s *state) Recovery(saved []byte) error {
	s.Lock()
	defer s.Unlock()
	clear(s.values)
	return json.Unmarshal(saved, &s.values)
}

func (*operation) CommandName() string { return "operation" }

// Apply has only reads and blind writes, because the library may replay entries over a snapshot that already holds them.
func (o *operation) Apply(raft.Context) (any, error) {
	store.Lock()
	defer store.Unlock()
	if o.F == "write" {
		store.values[o.Key] = o.Value
	}
	return store.values[o.Key], nil
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func start() raft.Server {
	raft.RegisterCommand(&operation{})
	transport := raft.NewGrpcTransporter(grpc.WithTransportCredentials(insecure.NewCredentials()))
	node := must(raft.NewServer(self, "/data", transport, store, nil, self+raftPort))
	node.SetHeartbeatInterval(100 * time.Millisecond)
	node.SetElectionTimeout(time.Second)
	node.AddEventListener(raft.StateChangeEventType, func(event raft.Event) { log.Println("state:", event.Value()) })
	check(os.MkdirAll("/data/snapshot", 0o700))
	check(node.LoadSnapshot())
	check(node.Start())
	for _, peer := range peers {
		check(node.AddPeer(peer, peer+raftPort))
	}
	server := grpc.NewServer()
	protobuf.RegisterRaftServer(server, raft.NewGrpcServer(node))
	go server.Serve(must(net.Listen("tcp", raftPort)))
	if self == peers[0] && node.IsLogEmpty() {
		go node.Do(&raft.DefaultJoinCommand{Name: self, ConnectionString: self + raftPort})
	}
	return node
}

// snapshotOften takes a snapshot whenever the log has grown by 20 entries beyond those that the library always keeps.
// The library's own rule is the same, with 200 entries.
func snapshotOften(node raft.Server) {
	taken := node.CommitIndex()
	for range time.Tick(500 * time.Millisecond) {
		committed := node.CommitIndex()
		if committed == taken || len(node.LogEntries()) <= raft.NumberOfLogEntriesAfterSnapshot+20 {
			continue
		}
		taken = committed
		if err := node.TakeSnapshot(); err != nil {
			log.Println("snapshot:", err)
		}
	}
}

func main() {
	node := start()
	if os.Getenv("SNAPSHOTS") == "often" {
		go snapshotOften(node)
	}
	execute := func(o operation) (any, error) {
		result, err := node.Do(&o)
		if errors.Is(err, raft.NotLeaderError) {
			return nil, refusal{err}
		}
		return result, err
	}
	log.Fatal(http.ListenAndServe(httpPort, forwarding(node.Leader, api(execute))))
}
