// A cluster adapter for etcd's raft 3.4, 3.6 and 3.7, with reads through ReadIndex. The releases have
// different Go types, so values pass through JSON.
// Every node starts from a snapshot at index 1, so reported positions are one below the library's.
// host.json adds the starter's host to this package: build with `-overlay host.json`.
package main

import (
	cryptorand "crypto/rand"
	"encoding/json"
	"flag"
	"fmt"
	"math/rand"
	"slices"
	"time"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
)

var (
	operated = flag.Bool("commands", false, "change members, transfer leadership, compact the log, and apply entries late")
	advised  = flag.Bool("advised", false, "set StepDownOnRemoval, and by default PreVote and CheckQuorum")
	leased   = flag.Bool("lease-reads", false, "set ReadOnlyLeaseBased and CheckQuorum, and declare a clock drift of 1%")
)

type object = map[string]any

func name(id uint64) string     { return fmt.Sprint("n", id) }
func number(name string) uint64 { return uint64(name[1] - '0') }

// record has the fields that the adapter reads from a message, entry or hard state.
type record struct {
	Type                          pb.MessageType
	To, Term, Index, Vote, Commit uint64
	Reject                        bool
	Data                          []byte
}

// envelope names a message's type, which the library writes as a number.
type envelope struct {
	Type    string          `json:"type"`
	Content json.RawMessage `json:"content"`
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func convert[T any](value any) (result T) {
	err := json.Unmarshal(must(json.Marshal(value)), &result)
	return must(result, err)
}

func call[T any](method func(T) error, value any) error { return method(convert[T](value)) }

type node struct {
	host              *Host
	raft              *raft.RawNode
	disk              *raft.MemoryStorage
	random            *rand.Rand
	state             record
	applied           uint64
	members           *pb.ConfState
	waiting, executed map[string]bool
	askedReads        map[string]bool // also before a crash
	reads             []raft.ReadState
	snapshotsSent     []uint64
	snapshotInterval  uint64
	trailingEntries   uint64
}

// useRandom sets the source of the library's election timeouts.
var useRandom = func(source *rand.Rand) { cryptorand.Reader = source }

// latest keeps each node's storage, which the library holds in memory, across a crash.
var latest = map[string]*node{}

func start(host *Host) Node {
	n := &node{host: host, disk: raft.NewMemoryStorage(), random: rand.New(rand.NewSource(host.Random.Int64())),
		waiting: map[string]bool{}, executed: map[string]bool{}, askedReads: map[string]bool{}}
	// Only the data folder tells a new run from a restart.
	if crashed := latest[host.ID]; crashed != nil && crashed.host.Dir == host.Dir {
		n.disk, n.state, n.askedReads = crashed.disk, crashed.state, crashed.askedReads
	} else if slices.Contains(host.Members, host.ID) {
		var voters []uint64
		for _, voter := range host.Members {
			voters = append(voters, number(voter))
		}
		must(0, call(n.disk.ApplySnapshot, object{"metadata": object{"index": 1, "term": 1, "conf_state": object{"voters": voters}}}))
		must(0, call(n.disk.SetHardState, object{"term": 1, "commit": 1}))
		n.state = record{Term: 1, Commit: 1}
	}
	n.restore(convert[snapshot](must(n.disk.Snapshot())))
	useRandom(n.random)
	config := configFor(host)
	config.Storage, config.Applied = n.disk, n.applied
	n.raft = must(raft.NewRawNode(config))
	if *operated {
		n.snapshotInterval = Choose[uint64](host, "snapshot interval", 6, 1, 3)
		n.trailingEntries = Choose[uint64](host, "trailing entries", 8, 0, 2)
	}
	latest[host.ID] = n
	n.tick()
	return Node{OnRequest: n.onRequest, OnMessage: n.onMessage, OnCommand: n.onCommand, OnDisplay: n.onDisplay}
}

// onDisplay has the library's own indexes, as do the messages.
func (n *node) onDisplay() any {
	status := n.raft.BasicStatus()
	state := convert[record](status.HardState)
	return object{"role": status.RaftState.String(), "term": state.Term, "vote": state.Vote,
		"lastIndex": must(n.disk.LastIndex()), "commit": state.Commit, "voters": n.members.Voters}
}

func (n *node) onRequest(request Request) {
	n.waiting[request.Op] = true
	n.handle(func() {
		if request.Does == "read" {
			n.askedReads[request.Op] = true
			n.raft.ReadIndex([]byte(request.Op))
		} else {
			_ = n.raft.Propose([]byte(request.Op)) // Without a leader, a proposal is refused.
		}
	})
}

func (n *node) onMessage(_ string, body json.RawMessage) {
	n.handle(func() { _ = call(n.raft.Step, Decode[envelope](body).Content) }) // So is a forwarded proposal.
}

func (n *node) tick() {
	n.host.SetTimer("tick", 100*time.Millisecond, n.tick)
	n.handle(n.raft.Tick)
}

func (n *node) handle(input func()) {
	useRandom(n.random)
	input()
	for count := 0; n.raft.HasReady(); count++ {
		// A real application takes further inputs while it applies entries.
		if *operated && count > 0 && n.raft.BasicStatus().RaftState != raft.StateLeader {
			n.host.SetTimer("apply", 5*time.Millisecond, func() { n.handle(func() {}) })
			return
		}
		ready := n.raft.Ready()
		n.assertContract(ready)
		n.saveAndSend(ready)
		n.apply(ready)
		n.raft.Advance(ready)
		for _, to := range n.snapshotsSent {
			n.raft.ReportSnapshot(to, raft.SnapshotFinish)
		}
		n.snapshotsSent = nil
	}
}

// assertContract checks what no event would show, because every write survives a crash and a
// stray answer finds no client.
func (n *node) assertContract(ready raft.Ready) {
	if !ready.MustSync && (len(ready.Entries) > 0 || n.changesTermOrVote(ready)) {
		panic("MustSync is false for new entries, a new term or a vote")
	}
	for _, read := range ready.ReadStates {
		if !n.askedReads[string(read.RequestCtx)] {
			panic("received the answer to another node's read")
		}
	}
}

func (n *node) changesTermOrVote(ready raft.Ready) bool {
	if raft.IsEmptyHardState(ready.HardState) {
		return false
	}
	state := convert[record](ready.HardState)
	return state.Vote != n.state.Vote || state.Term != n.state.Term
}

func (n *node) saveAndSend(ready raft.Ready) {
	if !raft.IsEmptyHardState(ready.HardState) {
		state := convert[record](ready.HardState)
		if state.Vote != 0 && n.changesTermOrVote(ready) {
			last := []uint64{0, 0}
			if index := must(n.disk.LastIndex()); index > 1 {
				last = []uint64{must(n.disk.Term(index)), index - 1}
			}
			n.host.Report.Event("promise", object{"ballot": state.Term, "to": name(state.Vote), "last": last})
		}
		n.state = must(state, n.disk.SetHardState(ready.HardState))
	}
	if !raft.IsEmptySnap(ready.Snapshot) {
		must(0, n.disk.ApplySnapshot(ready.Snapshot))
		n.install(convert[snapshot](ready.Snapshot))
	}
	must(0, n.disk.Append(ready.Entries))
	length := must(n.disk.LastIndex()) - 1
	if len(ready.Entries) > 0 && n.raft.BasicStatus().RaftState == raft.StateLeader {
		for _, entry := range convert[[]record](ready.Entries) {
			n.host.Report.Event("accept", object{"ballot": n.state.Term, "upto": entry.Index - 1})
			if entry.isChange() {
				n.host.Report.Event("configure", object{"pending": true, "from": entry.Index - 1})
			}
		}
		n.host.Report.Event("accepted", object{"ballot": n.state.Term, "upto": length})
	}
	for _, message := range ready.Messages {
		m := convert[record](message)
		if m.Type == pb.MsgSnap {
			n.snapshotsSent = append(n.snapshotsSent, m.To)
		}
		if m.Type == pb.MsgAppResp && !m.Reject && m.Index > 0 {
			n.host.Report.Event("accepted", object{"ballot": m.Term, "upto": m.Index - 1, "last": length})
		}
		sent := envelope{Type: m.Type.String(), Content: must(json.Marshal(message))}
		n.host.Send(name(m.To), sent)
	}
}

func (n *node) apply(ready raft.Ready) {
	for _, entry := range convert[[]record](ready.CommittedEntries) {
		op, slot := string(entry.Data), entry.Index-1
		n.applied = entry.Index
		n.host.Report.Event("decided", object{"upto": slot})
		if entry.isChange() {
			n.applyChange(entry)
		} else if n.executed[op] {
			n.host.Report.Event("skipped", object{"slot": slot, "op": op})
		} else if op != "" {
			n.executed[op] = true
			n.host.Report.Event("executed", object{"slot": slot, "op": op})
			n.reply("returned", op, "slot")
		}
		// A new member accepts only a snapshot that lists it.
		if *operated && (entry.isChange() || entry.Index%n.snapshotInterval == 0) {
			n.compact()
		}
	}
	n.reads = slices.DeleteFunc(append(n.reads, ready.ReadStates...), func(read raft.ReadState) bool {
		if read.Index <= n.applied {
			n.reply("read", string(read.RequestCtx), "upto")
		}
		return read.Index <= n.applied
	})
}

func (n *node) reply(kind, op, field string) {
	if n.waiting[op] {
		delete(n.waiting, op)
		n.host.Report.Event(kind, object{"op": op, field: n.applied - 1})
	}
}

func main() {
	flag.Parse()
	options := Options{Name: "etcd-raft", Profiles: []string{"whole-log"}, Caps: object{"reads": true},
		Complete: []string{"promise", "accept", "accepted", "decided", "executed", "skipped", "returned"}}
	if *operated {
		options.Complete = append(options.Complete, "snapshot", "configure")
		options.Hello = object{"activation": "commit", "commands": commands, "spares": 1}
	}
	if *leased {
		options.Clocks = object{"drift": 0.01}
	}
	Serve(options, start)
}
