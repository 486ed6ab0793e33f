// A key-value server on hashicorp/raft, with its TCP transport and BoltDB.
package main

import (
	"encoding/json"
	"flag"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
)

const (
	raftPort = ":7000"
	httpPort = ":8000"
	timeout  = 5 * time.Second
)

var (
	host = flag.String("host", "127.0.0.1", "this node's host")
	join = flag.String("join", "", "the leader's host, unless this is the first node")
	data = flag.String("data", "data", "the folder for the state")
	bug  = os.Getenv("BUG")
)

type command struct{ Method, Key, Value string }

type table struct {
	mu     sync.Mutex
	values map[string]string
}

func (t *table) Apply(entry *raft.Log) any {
	var c command
	check(json.Unmarshal(entry.Data, &c))
	return t.execute(c)
}

func (t *table) execute(c command) string {
	t.mu.Lock()
	defer t.mu.Unlock()
	if c.Method == http.MethodPost {
		t.values[c.Key] = c.Value
	}
	return t.values[c.Key]
}

func (t *table) Snapshot() (raft.FSMSnapshot, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	encoded, err := json.Marshal(t.values)
	return snapshot(encoded), err
}

func (t *table) Restore(source io.ReadCloser) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	clear(t.values)
	return json.NewDecoder(source).Decode(&t.values)
}

type snapshot []byte

func (s snapshot) Release() {}

func (s snapshot) Persist(sink raft.SnapshotSink) error {
	if _, err := sink.Write(s); err != nil {
		_ = sink.Cancel()
		return err
	}
	return sink.Close()
}

type server struct {
	raft  *raft.Raft
	table *table
}

func (s server) serveKey(w http.ResponseWriter, r *http.Request) {
	if s.raft.State() != raft.Leader {
		if _, leader := s.raft.LeaderWithID(); leader != "" {
			http.Redirect(w, r, "http://"+string(leader)+httpPort+r.URL.Path, http.StatusTemporaryRedirect)
		} else {
			http.Error(w, "no leader", http.StatusServiceUnavailable)
		}
		return
	}
	value, err := io.ReadAll(r.Body)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	c := command{r.Method, r.PathValue("key"), string(value)}
	if bug == "local" && r.Method == http.MethodGet {
		io.WriteString(w, s.table.execute(c))
		return
	}
	encoded, _ := json.Marshal(c)
	result := s.raft.Apply(encoded, timeout)
	if err := result.Error(); err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	io.WriteString(w, result.Response().(string))
}

func (s server) serveJoin(w http.ResponseWriter, r *http.Request) {
	peer := r.PathValue("host")
	if err := s.raft.AddVoter(raft.ServerID(peer), raft.ServerAddress(peer+raftPort), 0, timeout).Error(); err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
	}
}

// joinOnce gives the first node time to elect itself.
func joinOnce() {
	time.Sleep(3 * time.Second)
	response, err := http.Post("http://"+*join+httpPort+"/join/"+*host, "", nil)
	check(err)
	defer response.Body.Close()
	if reason, _ := io.ReadAll(response.Body); response.StatusCode != http.StatusOK {
		log.Fatal("cannot join: ", strings.TrimSpace(string(reason)))
	}
}

func main() {
	flag.Parse()
	config := raft.DefaultConfig()
	config.LocalID, config.LogLevel = raft.ServerID(*host), "error"
	address, err := net.ResolveTCPAddr("tcp", *host+raftPort)
	check(err)
	transport, err := raft.NewTCPTransport(*host+raftPort, address, 3, timeout, io.Discard)
	check(err)
	snapshots, err := raft.NewFileSnapshotStore(*data, 1, os.Stderr)
	check(err)
	db, err := raftboltdb.NewBoltStore(filepath.Join(*data, "raft.db"))
	check(err)
	hasState, err := raft.HasExistingState(db, db, snapshots)
	check(err)

	s := server{table: &table{values: map[string]string{}}}
	s.raft, err = raft.NewRaft(config, s.table, db, db, snapshots, transport)
	check(err)
	if !hasState && *join == "" {
		self := raft.Server{ID: config.LocalID, Address: transport.LocalAddr()}
		check(s.raft.BootstrapCluster(raft.Configuration{Servers: []raft.Server{self}}).Error())
	} else if !hasState {
		go joinOnce()
	}
	http.HandleFunc("/keys/{key}", s.serveKey)
	http.HandleFunc("POST /join/{host}", s.serveJoin)
	log.Fatal(http.ListenAndServe(*host+httpPort, nil))
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
