// A cluster adapter for go.etcd.io/raft/v3, 3.6 and 3.7, with reads through ReadIndex, and without
// compaction or membership changes. The releases have different Go types, so values pass through JSON.
// Every node starts from a snapshot at index 1, so reported positions are one below the library's.
package main

import (
	cryptorand "crypto/rand"
	"encoding/json"
	"io"
	"log"
	"math/rand"
	"slices"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
)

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
	raft              *raft.RawNode
	disk              *raft.MemoryStorage
	random            *rand.Rand
	state             record
	applied           uint64
	waiting, executed map[string]bool
	reads             []raft.ReadState
}

func start(c command, crashed *node) *node {
	id := number(c.Node)
	n := &node{disk: raft.NewMemoryStorage(), random: rand.New(rand.NewSource(c.Seed*8 + int64(id))),
		applied: 1, waiting: map[string]bool{}, executed: map[string]bool{}}
	if crashed != nil {
		n.disk, n.state = crashed.disk, crashed.state
	} else {
		var voters []uint64
		for _, voter := range c.Nodes {
			voters = append(voters, number(voter))
		}
		must(0, call(n.disk.ApplySnapshot, object{"metadata": object{"index": 1, "term": 1, "conf_state": object{"voters": voters}}}))
		must(0, call(n.disk.SetHardState, object{"term": 1, "commit": 1}))
	}
	cryptorand.Reader = n.random // The library draws its election timeouts from there.
	n.raft = must(raft.NewRawNode(&raft.Config{ID: id, ElectionTick: 5, HeartbeatTick: 1, Storage: n.disk,
		MaxSizePerMsg: 32, MaxInflightMsgs: 8, Logger: &raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)}}))
	return n
}

func (n *node) handle(c command, a *answer) {
	cryptorand.Reader = n.random
	switch c.Command {
	case "propose":
		n.waiting[c.Op] = true
		if c.Does == "read" {
			n.raft.ReadIndex([]byte(c.Op))
		} else {
			_ = n.raft.Propose([]byte(c.Op)) // Without a leader, a proposal is refused.
		}
	case "deliver":
		_ = call(n.raft.Step, convert[envelope](c.Message).Content) // So is a forwarded proposal.
	default:
		n.raft.Tick()
		a.Timers = []object{{"id": "tick", "after": 100}}
	}
	for n.raft.HasReady() {
		ready := n.raft.Ready()
		n.saveAndSend(ready, a)
		n.apply(ready, a)
		n.raft.Advance(ready)
	}
}

func (n *node) saveAndSend(ready raft.Ready, a *answer) {
	if !raft.IsEmptyHardState(ready.HardState) {
		state := convert[record](ready.HardState)
		if state.Vote != 0 && (state.Vote != n.state.Vote || state.Term != n.state.Term) {
			last := []uint64{0, 0}
			if index := must(n.disk.LastIndex()); index > 1 {
				last = []uint64{must(n.disk.Term(index)), index - 1}
			}
			a.report("promise", object{"ballot": state.Term, "to": name(state.Vote), "last": last})
		}
		n.state = must(state, n.disk.SetHardState(ready.HardState))
	}
	must(0, n.disk.Append(ready.Entries))
	length := must(n.disk.LastIndex()) - 1
	if len(ready.Entries) > 0 && n.raft.BasicStatus().RaftState == raft.StateLeader {
		a.report("accept", object{"ballot": n.state.Term, "upto": length})
		a.report("accepted", object{"ballot": n.state.Term, "upto": length})
	}
	for _, message := range ready.Messages {
		m := convert[record](message)
		if m.Type == pb.MsgAppResp && !m.Reject {
			a.report("accepted", object{"ballot": m.Term, "upto": m.Index - 1, "last": length})
		}
		sent := envelope{Type: m.Type.String(), Content: must(json.Marshal(message))}
		a.Out = append(a.Out, object{"to": name(m.To), "message": sent})
	}
}

func (n *node) apply(ready raft.Ready, a *answer) {
	for _, entry := range convert[[]record](ready.CommittedEntries) {
		op, slot := string(entry.Data), entry.Index-1
		n.applied = entry.Index
		a.report("decided", object{"upto": slot})
		if n.executed[op] {
			a.report("skipped", object{"slot": slot, "op": op})
		} else if op != "" {
			n.executed[op] = true
			a.report("executed", object{"slot": slot, "op": op})
			n.reply(a, "returned", op, "slot")
		}
	}
	n.reads = slices.DeleteFunc(append(n.reads, ready.ReadStates...), func(read raft.ReadState) bool {
		if read.Index <= n.applied {
			n.reply(a, "read", string(read.RequestCtx), "upto")
		}
		return read.Index <= n.applied
	})
}

func (n *node) reply(a *answer, kind, op, field string) {
	if n.waiting[op] {
		delete(n.waiting, op)
		a.report(kind, object{"op": op, field: n.applied - 1})
	}
}

func main() {
	serve(object{"version": 1, "implementation": object{"name": "etcd-raft"}, "roles": []string{"node"},
		"profiles": []string{"whole-log"}, "caps": object{"crash": true, "cluster": true, "reads": true},
		"complete": []string{"promise", "accept", "accepted", "decided", "executed", "skipped", "returned"}})
}
