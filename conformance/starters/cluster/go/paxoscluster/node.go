//go:build go1.25

package main

import (
	"encoding/json"
	"slices"
	"sync"
	"time"
)

type message struct {
	Type   string `json:"type"`
	Ballot int    `json:"ballot,omitempty"`
	Value  any    `json:"value,omitempty"`
}

type acceptorState struct {
	Promised    int `json:"promised"`
	VotedBallot int `json:"votedBallot,omitempty"`
	VotedValue  any `json:"votedValue,omitempty"`
}

type reply struct {
	OK bool `json:"ok"`
	acceptorState
}

// node is a single-decree Paxos node: proposer, acceptor and learner in one.
type node struct {
	host *Host

	mu                 sync.Mutex // never held across a call or sleep
	state              acceptorState
	highestBallot      int
	proposing, decided bool
}

func newNode(host *Host) Node {
	n := &node{host: host}
	host.Disk.Read("acceptor", &n.state)
	return Node{
		OnRequest: func(request Request) { n.propose(request.Value) },
		OnMessage: func(_ string, body json.RawMessage) { n.learn(Decode[message](body).Value) },
		OnCall:    func(_ string, body json.RawMessage) any { return n.answer(Decode[message](body)) },
		OnDisplay: func() any { return n.state },
	}
}

// Proposer

func (n *node) propose(value any) {
	n.mu.Lock()
	wasProposing := n.proposing
	n.proposing = true
	n.mu.Unlock()
	if wasProposing {
		return
	}
	for !n.tryBallot(value) {
		n.host.Sleep(time.Duration(100+n.host.Random.IntN(200)) * time.Millisecond)
	}
}

func (n *node) tryBallot(value any) bool {
	ballot := n.nextBallot()
	n.host.Report.Prepare(ballot)
	promises := n.askQuorum(message{Type: "prepare", Ballot: ballot})
	if promises == nil {
		return false
	}
	adopted := 0
	for _, promise := range promises {
		if promise.VotedBallot > adopted {
			adopted, value = promise.VotedBallot, promise.VotedValue
		}
	}
	n.host.Report.Accept(ballot, value)
	if n.askQuorum(message{Type: "accept", Ballot: ballot, Value: value}) == nil {
		return false
	}
	n.learn(value)
	for _, peer := range n.peers() {
		n.host.Send(peer, message{Type: "decided", Value: value})
	}
	return true
}

// nextBallot never repeats a ballot, even after a restart, because the node promises its own first.
func (n *node) nextBallot() int {
	n.mu.Lock()
	defer n.mu.Unlock()
	size := len(n.host.Nodes)
	round := (max(n.state.Promised, n.highestBallot) + size - 1) / size
	return round*size + slices.Index(n.host.Nodes, n.host.ID) + 1
}

// askQuorum asks all acceptors in parallel, and returns the first quorum that agrees, or nil.
func (n *node) askQuorum(request message) []reply {
	// Each run draws one of these. The first is the default.
	timeout := time.Duration(Choose(n.host, "timeout", 100, 400)) * time.Millisecond
	replies := make(chan reply, len(n.host.Nodes))
	replies <- n.answer(request)
	for _, peer := range n.peers() {
		n.host.Go(func() {
			var r reply
			_ = n.host.Call(peer, request, &r, timeout) // A timeout counts as a refusal.
			replies <- r
		})
	}
	quorum := len(n.host.Nodes)/2 + 1
	var agreed []reply
	for range n.host.Nodes {
		r := <-replies
		n.highestBallot = max(n.highestBallot, r.Promised)
		if r.OK {
			agreed = append(agreed, r)
		}
		if len(agreed) >= quorum {
			return agreed
		}
	}
	return nil
}

func (n *node) peers() []string {
	return slices.DeleteFunc(slices.Clone(n.host.Nodes), func(id string) bool { return id == n.host.ID })
}

// Acceptor

func (n *node) answer(request message) reply {
	n.mu.Lock()
	defer n.mu.Unlock()
	if request.Ballot < n.state.Promised {
		return reply{false, n.state}
	}
	n.state.Promised = request.Ballot
	if request.Type == "accept" {
		n.state.VotedBallot, n.state.VotedValue = request.Ballot, request.Value
	}
	n.host.Disk.Write("acceptor", n.state)
	n.host.Disk.Sync()

	switch {
	case request.Type == "accept":
		n.host.Report.Accepted(request.Ballot, request.Value)
	case n.state.VotedBallot == 0:
		n.host.Report.Promise(request.Ballot)
	default:
		n.host.Report.Promise(request.Ballot, Vote{Ballot: n.state.VotedBallot, Value: n.state.VotedValue})
	}
	return reply{true, n.state}
}

// Learner

func (n *node) learn(value any) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if !n.decided {
		n.decided = true
		n.host.Report.Decided(value)
	}
}
