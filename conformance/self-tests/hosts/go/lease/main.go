// The lease node of ../../README.md, on package time. It is built with a copy of the starter's host.go.
package main

import (
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"sync"
	"time"
)

const (
	drift       = 0.2
	grantTime   = 600 * time.Millisecond
	leaseTime   = 400 * time.Millisecond // the most that the drift allows, so no margin hides an error of the host
	renewalTime = 250 * time.Millisecond

	// A timer of package time is never late, so only a patient round can see a very late reply.
	roundTimeout = 5 * grantTime
)

type entry struct {
	Ballot, Slot int
	Value        any
	Op           string
}

type message struct {
	Type   string  `json:"type"`
	Ballot int     `json:"ballot"`
	Slot   int     `json:"slot"`
	Vote   *entry  `json:"vote,omitempty"`
	Log    []entry `json:"log,omitempty"`
}

type round struct {
	ballot, slot int
	start        time.Time
	awaits, op   string
	replies      map[string]*entry
}

type node struct {
	host *Host

	mu                 sync.Mutex
	log                []entry
	writes             []Request
	round              *round
	nextRound          *time.Timer
	promised           int
	grantee            string
	grantEnd, leaseEnd time.Time
}

func newNode(host *Host) Node {
	n := &node{host: host}
	host.Disk.Read("promised", &n.promised)
	n.nextRound = time.AfterFunc(grantTime, n.onTimer)
	n.grant("") // It may have granted a lease just before a crash.
	return Node{OnRequest: n.onRequest, OnMessage: n.onMessage}
}

func (n *node) onTimer() {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.startRound()
}

func (n *node) onRequest(request Request) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if !time.Now().Before(n.leaseEnd) {
		return
	}
	if request.Does == "read" {
		n.host.Report.Read(request.Op, len(n.log))
		return
	}
	n.writes = append(n.writes, request)
	if n.round == nil {
		n.startRound()
	}
}

func (n *node) onMessage(from string, body json.RawMessage) {
	n.mu.Lock()
	defer n.mu.Unlock()
	m := Decode[message](body)
	for _, decided := range m.Log {
		n.learn(decided)
	}
	n.handle(from, m)
}

func (n *node) grant(grantee string) {
	n.round, n.leaseEnd = nil, time.Time{}
	n.grantee, n.grantEnd = grantee, time.Now().Add(grantTime)
	n.nextRound.Reset(grantTime + time.Duration(n.host.Random.Int64N(int64(grantTime))))
}

func (n *node) startRound() {
	ballot := (n.promised/10+1)*10 + slices.Index(n.host.Nodes, n.host.ID)
	slot := len(n.log) + 1
	n.round = &round{ballot: ballot, slot: slot, start: time.Now(), awaits: "promise", replies: map[string]*entry{}}
	n.nextRound.Reset(roundTimeout)
	n.broadcast(message{Type: "prepare", Ballot: ballot, Slot: slot})
}

func (n *node) broadcast(m message) {
	n.send(n.host.ID, m) // Stores the ballot before it leaves.
	for _, peer := range n.host.Nodes {
		if peer != n.host.ID {
			n.send(peer, m)
		}
	}
}

func (n *node) send(to string, m message) {
	if to == n.host.ID {
		n.handle(to, m)
		return
	}
	m.Log = n.log
	n.host.Send(to, m)
}

func (n *node) learn(decided entry) {
	if decided.Slot > len(n.log) {
		n.log = append(n.log, decided)
		n.host.Report.Slot(decided.Slot).Event("decided", Fields{"value": decided.Value, "ops": []string{decided.Op}})
	}
}

func (n *node) handle(from string, m message) {
	if m.Type == "prepare" || m.Type == "accept" {
		n.answer(from, m)
		return
	}
	r := n.round
	if r == nil || r.ballot != m.Ballot || r.awaits != m.Type {
		return
	}
	r.replies[from] = m.Vote
	if 2*len(r.replies) <= len(n.host.Nodes) {
		return
	}
	if m.Type == "promise" {
		n.propose(r)
		return
	}
	n.learn(*m.Vote)
	if r.op != "" {
		n.host.Report.Slot(r.slot).Returned(r.op)
	}
	n.startRound()
}

func (n *node) answer(from string, m message) {
	if m.Ballot < n.promised || from != n.grantee && time.Now().Before(n.grantEnd) {
		return
	}
	if from != n.host.ID {
		n.grant(from)
	}
	disk, key := n.host.Disk, fmt.Sprint("vote ", m.Slot)
	reply := message{Type: "promise", Ballot: m.Ballot, Slot: m.Slot}
	n.promised = m.Ballot
	disk.Write("promised", m.Ballot)
	if m.Type == "accept" {
		reply.Type = "accepted"
		disk.Write(key, m.Vote)
	}
	disk.Sync()
	disk.Read(key, &reply.Vote)
	n.send(from, reply)
}

func (n *node) propose(r *round) {
	var proposal entry
	for _, vote := range r.replies {
		if vote != nil && vote.Ballot > proposal.Ballot {
			proposal = *vote
		}
	}
	if proposal.Ballot == 0 {
		// The log is complete, and only this node can extend it while the grants last.
		n.leaseEnd = r.start.Add(leaseTime)
		if slices.Contains(os.Args, "from-reply") {
			n.leaseEnd = time.Now().Add(leaseTime)
		}
		if len(n.writes) == 0 {
			n.round = nil
			n.nextRound.Reset(renewalTime)
			return
		}
		proposal = entry{Slot: r.slot, Value: n.writes[0].Value, Op: n.writes[0].Op}
		r.op, n.writes = proposal.Op, n.writes[1:]
	}
	proposal.Ballot, r.awaits = r.ballot, "accepted"
	clear(r.replies)
	n.broadcast(message{Type: "accept", Ballot: r.ballot, Slot: r.slot, Vote: &proposal})
}

func main() {
	Serve(Options{
		Name:     "lease",
		Profiles: []string{"multi"},
		Complete: []string{"decided", "returned"},
		Caps:     Fields{"reads": true},
		Clocks:   Fields{"drift": drift},
	}, newNode)
}
