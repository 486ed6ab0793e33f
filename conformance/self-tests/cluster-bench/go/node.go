package main

import (
	"slices"
	"time"
)

const (
	noop                = "noop"
	heartbeatMs         = 50
	minElectionMs       = 150
	maxForwardHops      = 2
	resendsPerHeartbeat = 2
)

type role int

const (
	follower role = iota
	candidate
	leader
)

type message struct {
	Type   string   `json:"type"`
	Ballot int      `json:"ballot,omitempty"`
	Slot   int      `json:"slot,omitempty"`
	Value  string   `json:"value,omitempty"`
	Hops   int      `json:"hops,omitempty"`
	Votes  []vote   `json:"votes,omitempty"`
	Values []string `json:"values,omitempty"`
}

type proposal struct {
	value  string
	voters map[string]bool
}

// node is a Multi-Paxos node with a stable leader, heartbeats, forwarding and catch-up.
type node struct {
	name    string
	nodes   []string
	quorum  int
	host    *Host
	storage *storage

	role           role
	leaderName     string
	ballot         int
	highestRefusal int
	promises       map[string][]vote
	proposals      map[int]proposal
	nextSlot       int
	waiting        []string

	decided map[int]string
	commit  int
}

func newNode(host *Host) *node {
	n := &node{
		name:    host.ID,
		nodes:   host.Nodes,
		quorum:  len(host.Nodes)/2 + 1,
		host:    host,
		storage: openStorage(host.Dir),
		decided: map[int]string{},
	}
	n.follow("")
	return n
}

// Inputs and effects

func (n *node) propose(value string, hops int) {
	switch {
	case n.role == leader:
		n.replicate(value)
	case n.leaderName != "" && hops < maxForwardHops:
		n.send(n.leaderName, message{Type: "forward", Value: value, Hops: hops + 1})
	case !slices.Contains(n.waiting, value):
		n.waiting = append(n.waiting, value)
	}
}

func (n *node) deliver(sender string, m message) {
	switch m.Type {
	case "forward":
		n.propose(m.Value, m.Hops)
	case "prepare":
		n.onPrepare(sender, m)
	case "promise":
		n.onPromise(sender, m)
	case "accept":
		n.onAccept(sender, m)
	case "accepted":
		n.onAccepted(sender, m)
	case "nack":
		n.onNack(m)
	case "heartbeat":
		n.onHeartbeat(sender, m)
	case "fetch":
		n.onFetch(sender, m)
	case "learn":
		for offset, value := range m.Values {
			n.decide(m.Slot+offset, value)
		}
	}
}

func (n *node) fire(timerID string) {
	if timerID == "heartbeat" && n.role == leader {
		n.sendHeartbeats()
		n.resendOldestProposals()
	} else if timerID == "election" && n.role != leader {
		n.campaign()
	}
}

func (n *node) send(to string, m message) {
	if to == n.name {
		n.deliver(to, m)
	} else {
		n.host.Send(to, m)
	}
}

func (n *node) setTimer(id string, afterMs int) {
	n.host.SetTimer(id, time.Duration(afterMs)*time.Millisecond, func() { n.fire(id) })
}

// Leader

func (n *node) campaign() {
	size := len(n.nodes)
	nextRound := max(n.storage.promised, n.highestRefusal)/size + 1
	n.ballot = nextRound*size + slices.Index(n.nodes, n.name) + 1
	n.follow("")
	n.role = candidate
	n.promises = map[string][]vote{}
	first := n.commit + 1
	n.host.Report.From(first).Prepare(n.ballot)
	for _, to := range n.nodes {
		n.send(to, message{Type: "prepare", Ballot: n.ballot, Slot: first})
	}
}

func (n *node) onPromise(sender string, m message) {
	if n.role != candidate || m.Ballot != n.ballot {
		return
	}
	n.promises[sender] = m.Votes
	if len(n.promises) >= n.quorum {
		n.lead()
	}
}

func (n *node) lead() {
	n.role = leader
	n.proposals = map[int]proposal{}
	highest := map[int]vote{}
	lastSlot := 0
	for _, votes := range n.promises {
		for _, v := range votes {
			if v.Ballot > highest[v.Slot].Ballot {
				highest[v.Slot] = v
			}
			lastSlot = max(lastSlot, v.Slot)
		}
	}
	n.nextSlot = n.commit + 1
	for slot := n.nextSlot; slot <= lastSlot; slot++ {
		if v, ok := highest[slot]; ok {
			n.replicate(v.Value)
		} else {
			n.replicate(noop)
		}
	}
	n.proposeWaiting()
	n.sendHeartbeats()
}

func (n *node) replicate(value string) {
	slot := n.nextSlot
	n.nextSlot++
	n.proposals[slot] = proposal{value, map[string]bool{}}
	n.host.Report.Slot(slot).Accept(n.ballot, value)
	n.requestVotes(slot)
}

func (n *node) requestVotes(slot int) {
	p := n.proposals[slot]
	for _, to := range n.nodes {
		if !p.voters[to] {
			n.send(to, message{Type: "accept", Ballot: n.ballot, Slot: slot, Value: p.value})
		}
	}
}

func (n *node) resendOldestProposals() {
	var slots []int
	for slot := range n.proposals {
		slots = append(slots, slot)
	}
	slices.Sort(slots)
	for _, slot := range slots[:min(len(slots), resendsPerHeartbeat)] {
		n.requestVotes(slot)
	}
}

func (n *node) onAccepted(sender string, m message) {
	p, ok := n.proposals[m.Slot]
	if n.role != leader || m.Ballot != n.ballot || !ok {
		return
	}
	p.voters[sender] = true
	if len(p.voters) >= n.quorum {
		delete(n.proposals, m.Slot)
		n.decide(m.Slot, p.value)
	}
}

func (n *node) sendHeartbeats() {
	for _, to := range n.nodes {
		if to != n.name {
			n.send(to, message{Type: "heartbeat", Ballot: n.ballot, Slot: n.commit})
		}
	}
	n.setTimer("heartbeat", heartbeatMs)
}

func (n *node) onNack(m message) {
	n.highestRefusal = max(n.highestRefusal, m.Ballot)
	if n.role != follower && m.Ballot > n.ballot {
		n.follow("")
	}
}

func (n *node) follow(leaderName string) {
	n.role = follower
	n.leaderName = leaderName
	n.setTimer("election", minElectionMs+n.host.Random.IntN(minElectionMs))
	n.proposeWaiting()
}

func (n *node) proposeWaiting() {
	waiting := n.waiting
	n.waiting = nil
	for _, value := range waiting {
		n.propose(value, 0)
	}
}

// Acceptor

// admit follows the sender, or refuses its ballot and returns false.
func (n *node) admit(sender string, ballot int) bool {
	if ballot < n.storage.promised {
		n.send(sender, message{Type: "nack", Ballot: n.storage.promised})
		return false
	}
	if sender != n.name {
		n.follow(sender)
	}
	return true
}

func (n *node) onPrepare(sender string, m message) {
	if m.Ballot == n.storage.promised || !n.admit(sender, m.Ballot) {
		return
	}
	n.storage.persist(vote{Ballot: m.Ballot})
	votes := n.storage.votesFrom(m.Slot)
	n.host.Report.Event("promise", Fields{"ballot": m.Ballot, "from": m.Slot, "votes": votes})
	n.send(sender, message{Type: "promise", Ballot: m.Ballot, Votes: votes})
}

func (n *node) onAccept(sender string, m message) {
	if !n.admit(sender, m.Ballot) {
		return
	}
	n.storage.persist(vote{m.Ballot, m.Slot, m.Value})
	n.host.Report.Slot(m.Slot).Accepted(m.Ballot, m.Value)
	n.send(sender, message{Type: "accepted", Ballot: m.Ballot, Slot: m.Slot})
}

// Learner

func (n *node) onHeartbeat(sender string, m message) {
	if n.admit(sender, m.Ballot) && n.commit < m.Slot {
		n.send(sender, message{Type: "fetch", Slot: n.commit + 1})
	}
}

func (n *node) onFetch(sender string, m message) {
	var values []string
	for slot := m.Slot; slot <= n.commit; slot++ {
		values = append(values, n.decided[slot])
	}
	n.send(sender, message{Type: "learn", Slot: m.Slot, Values: values})
}

func (n *node) decide(slot int, value string) {
	if n.isDecided(slot) {
		return
	}
	n.decided[slot] = value
	n.host.Report.Slot(slot).Decided(value)
	for n.isDecided(n.commit + 1) {
		n.commit++
	}
}

func (n *node) isDecided(slot int) bool {
	_, ok := n.decided[slot]
	return ok
}
