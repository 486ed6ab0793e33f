package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

const callTimeout = 10 * time.Second

// transport is a raft.Transport on the host's network.
type transport struct {
	host        *Host
	inbox       chan raft.RPC
	onHeartbeat func(raft.RPC)
	matches     sync.Map // each peer's latest match
}

// match says how far a peer has acknowledged the log of a term's leader.
type match struct{ term, index uint64 }

type packet struct {
	Type     string          `json:"type"`
	Args     json.RawMessage `json:"args"`
	Snapshot []byte          `json:"snapshot,omitempty"`
	Error    string          `json:"error,omitempty"`
}

func newTransport(host *Host) *transport { return &transport{host: host, inbox: make(chan raft.RPC)} }

func (t *transport) call(to raft.ServerID, call packet, request, response any) error {
	call.Args = encodeJSON(request)
	var reply packet
	if err := t.host.Call(string(to), call, &reply, callTimeout); err != nil {
		return err
	}
	if reply.Error != "" {
		return errors.New(reply.Error)
	}
	return json.Unmarshal(reply.Args, response)
}

func (p packet) request() any {
	switch p.Type {
	case "PreVote":
		return Decode[*raft.RequestPreVoteRequest](p.Args)
	case "Vote":
		return Decode[*raft.RequestVoteRequest](p.Args)
	case "Snapshot":
		return Decode[*raft.InstallSnapshotRequest](p.Args)
	case "TimeoutNow":
		return Decode[*raft.TimeoutNowRequest](p.Args)
	default:
		return Decode[*raft.AppendEntriesRequest](p.Args)
	}
}

func (t *transport) answer(_ string, body json.RawMessage) any {
	call := Decode[packet](body)
	results := make(chan raft.RPCResponse, 1)
	rpc := raft.RPC{Command: call.request(), Reader: bytes.NewReader(call.Snapshot), RespChan: results}
	if *fastHeartbeats && call.Type == "Heartbeat" {
		t.onHeartbeat(rpc)
	} else {
		t.inbox <- rpc
	}
	result := <-results
	reply := packet{Type: call.Type + "Reply", Args: encodeJSON(result.Response)}
	if result.Error != nil {
		reply.Error = result.Error.Error()
	}
	return reply
}

func (t *transport) AppendEntries(
	to raft.ServerID, _ raft.ServerAddress, request *raft.AppendEntriesRequest, response *raft.AppendEntriesResponse,
) error {
	if request.PrevLogEntry == 0 && request.LeaderCommitIndex == 0 && len(request.Entries) == 0 {
		return t.call(to, packet{Type: "Heartbeat"}, request, response)
	}
	err := t.call(to, packet{Type: "Append"}, request, response)
	if err == nil && response.Success {
		t.matches.Store(string(to), match{request.Term, request.PrevLogEntry + uint64(len(request.Entries))})
	}
	return err
}

func (t *transport) hasAcknowledged(peer string, term, index uint64) bool {
	latest, found := t.matches.Load(peer)
	return found && latest.(match).term == term && latest.(match).index >= index
}

func (t *transport) RequestPreVote(
	to raft.ServerID, _ raft.ServerAddress, request *raft.RequestPreVoteRequest, response *raft.RequestPreVoteResponse,
) error {
	return t.call(to, packet{Type: "PreVote"}, request, response)
}

func (t *transport) RequestVote(
	to raft.ServerID, _ raft.ServerAddress, request *raft.RequestVoteRequest, response *raft.RequestVoteResponse,
) error {
	return t.call(to, packet{Type: "Vote"}, request, response)
}

func (t *transport) TimeoutNow(
	to raft.ServerID, _ raft.ServerAddress, request *raft.TimeoutNowRequest, response *raft.TimeoutNowResponse,
) error {
	return t.call(to, packet{Type: "TimeoutNow"}, request, response)
}

func (t *transport) InstallSnapshot(
	to raft.ServerID, _ raft.ServerAddress, request *raft.InstallSnapshotRequest, response *raft.InstallSnapshotResponse,
	source io.Reader,
) error {
	snapshot, err := io.ReadAll(source)
	panicOnError(err)
	return t.call(to, packet{Type: "Snapshot", Snapshot: snapshot}, request, response)
}

func (*transport) AppendEntriesPipeline(raft.ServerID, raft.ServerAddress) (raft.AppendPipeline, error) {
	return nil, raft.ErrPipelineReplicationNotSupported
}

func (t *transport) Consumer() <-chan raft.RPC { return t.inbox }

func (t *transport) SetHeartbeatHandler(handler func(raft.RPC)) { t.onHeartbeat = handler }

func (t *transport) LocalAddr() raft.ServerAddress { return raft.ServerAddress(t.host.ID) }

func (*transport) EncodePeer(_ raft.ServerID, peer raft.ServerAddress) []byte { return []byte(peer) }

func (*transport) DecodePeer(peer []byte) raft.ServerAddress { return raft.ServerAddress(peer) }
