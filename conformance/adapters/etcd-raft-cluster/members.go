package main

import (
	"encoding/json"
	"slices"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/protoadapt"
)

const minVoters = 2

// "joint" adds or removes its target through a joint configuration.
var commands = []string{"add", "remove", "demote", "joint", "transfer"}

func (n *node) onCommand(command, target string) bool {
	isVoter := slices.Contains(n.members.Voters, number(target))
	if n.raft.BasicStatus().RaftState != raft.StateLeader || (command != "joint" && isVoter == (command == "add")) {
		return false
	}
	if command == "transfer" {
		n.handle(func() { n.raft.TransferLeader(number(target)) })
		return true
	}
	if isVoter && len(n.members.Voters) <= minVoters {
		return false
	}
	kind, transition := pb.ConfChangeAddNode, pb.ConfChangeTransitionAuto
	if command == "demote" {
		kind = pb.ConfChangeAddLearnerNode
	} else if isVoter {
		kind = pb.ConfChangeRemoveNode
	}
	if command == "joint" {
		transition = pb.ConfChangeTransitionJointImplicit
	}
	change := object{"transition": transition, "changes": []object{{"type": kind, "node_id": number(target)}}}
	var err error
	n.handle(func() { err = n.raft.ProposeConfChange(convert[*pb.ConfChangeV2](change)) })
	return err == nil
}

func (r record) isChange() bool { return pb.EntryType(r.Type) == pb.EntryConfChangeV2 }

func names(ids []uint64) []string {
	list := []string{}
	for _, id := range ids {
		list = append(list, name(id))
	}
	return list
}

func (n *node) applyChange(entry record) {
	change := &pb.ConfChangeV2{}
	if old, isOld := any(change).(interface{ Unmarshal([]byte) error }); isOld {
		must(0, old.Unmarshal(entry.Data))
	} else {
		must(0, proto.Unmarshal(entry.Data, protoadapt.MessageV2Of(change)))
	}
	n.members = n.raft.ApplyConfChange(change)
	n.host.Report.Event("configure", object{"from": entry.Index - 1,
		"members": names(n.members.Voters), "outgoing": names(n.members.VotersOutgoing)})
}

type snapshot struct {
	Data     []byte
	Metadata struct {
		Index, Term uint64
		Members     object `json:"conf_state"`
	}
}

func (n *node) compact() {
	must(n.disk.CreateSnapshot(n.applied, n.members, encodeJSON(n.executed)))
	_ = n.disk.Compact(n.applied - min(n.applied, n.trailingEntries)) // Those entries may be gone already.
	n.host.Report.Event("snapshot", object{"upto": n.applied - 1})
}

func (n *node) restore(stored snapshot) {
	n.applied, n.members = stored.Metadata.Index, &pb.ConfState{}
	must(0, json.Unmarshal(encodeJSON(stored.Metadata.Members), n.members))
	if stored.Data != nil {
		n.executed = Decode[map[string]bool](stored.Data)
	}
}

func (n *node) install(received snapshot) {
	n.restore(received)
	upto := n.applied - 1
	n.host.Report.Event("snapshot", object{"installed": true, "upto": upto, "ballot": received.Metadata.Term, "last": upto})
	n.host.Report.Event("decided", object{"upto": upto})
}
