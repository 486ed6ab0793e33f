package main

import "os"

func has(bug string) bool { return os.Getenv("BUG") == bug }

// Message is any message of the protocol. A refusal names the ballot that the acceptor has promised.
type Message struct {
	Type   string `json:"type"`
	From   int    `json:"from"`
	Ballot int    `json:"ballot"`
	Voted  int    `json:"voted,omitempty"`
	Value  string `json:"value,omitempty"`
}

// Stored survives a crash.
type Stored struct {
	Round, Promised, Voted int
	Vote                   string
}

// World is all that a node needs of its machine.
type World interface {
	Send(to int, message Message)
	Save(Stored)
	SetTimeout()
	Decided(value string)
}

// Node is a proposer, an acceptor and a learner. Its methods must not run concurrently.
type Node struct {
	Stored
	world     World
	me, count int
	isDecided bool

	request, value      string
	ballot, highestVote int
	promisers, voters   map[int]bool
	isProposing         bool
	firstProposal       string
}

// A ballot is a round times this, plus the proposer's index.
const ballotsPerRound = 10

func (n *Node) save() {
	stored := n.Stored
	if has("reused-ballot") {
		stored.Round = 0
	}
	n.world.Save(stored)
}

func (n *Node) send(to int, message Message) {
	message.From = n.me
	n.world.Send(to, message)
}

func (n *Node) broadcast(message Message) {
	for to := range n.count {
		n.send(to, message)
	}
}

// Propose starts the first attempt. A node that has a request ignores further ones.
func (n *Node) Propose(value string) {
	if n.request == "" {
		n.request = value
		n.Attempt()
	}
}

// Attempt starts a new ballot, unless the value is known.
func (n *Node) Attempt() {
	if n.isDecided {
		return
	}
	n.Round++
	n.save()
	n.ballot = n.Round*ballotsPerRound + n.me
	n.value, n.isProposing, n.promisers = n.request, false, map[int]bool{}
	if !has("kept-highest") {
		n.highestVote = 0
	}
	if n.voters == nil || !has("kept-voters") {
		n.voters = map[int]bool{}
	}
	n.world.SetTimeout()
	n.broadcast(Message{Type: "prepare", Ballot: n.ballot})
}

// Receive handles one message.
func (n *Node) Receive(m Message) {
	switch m.Type {
	case "prepare", "accept":
		n.send(m.From, n.answer(m))
	case "promise":
		n.onPromise(m)
	case "accepted":
		n.onVote(m)
	case "refusal":
		n.Round = max(n.Round, m.Ballot/ballotsPerRound)
	case "decide":
		n.learn(m.Value)
	}
}

func (n *Node) answer(m Message) Message {
	if m.Ballot < n.Promised {
		return Message{Type: "refusal", Ballot: n.Promised}
	}
	defer n.save()
	n.Promised = m.Ballot
	if m.Type == "prepare" {
		return Message{Type: "promise", Ballot: m.Ballot, Voted: n.Voted, Value: n.Vote}
	}
	n.Voted, n.Vote = m.Ballot, m.Value
	return Message{Type: "accepted", Ballot: m.Ballot}
}

func (n *Node) onPromise(m Message) {
	if n.ballot == 0 || n.isProposing || m.Ballot != n.ballot && !has("late-promise") {
		return
	}
	n.promisers[m.From] = true
	if m.Voted > n.highestVote {
		n.highestVote, n.value = m.Voted, m.Value
	}
	if 2*len(n.promisers) <= n.count {
		return
	}
	if n.firstProposal == "" {
		n.firstProposal = n.value
	} else if has("kept-value") {
		n.value = n.firstProposal
	}
	n.isProposing = true
	n.broadcast(Message{Type: "accept", Ballot: n.ballot, Value: n.value})
}

func (n *Node) onVote(m Message) {
	if !n.isProposing || n.isDecided || m.Ballot != n.ballot && !has("late-vote") {
		return
	}
	n.voters[m.From] = true
	if 2*len(n.voters) > n.count {
		n.learn(n.value)
		n.broadcast(Message{Type: "decide", Value: n.value})
	}
}

func (n *Node) learn(value string) {
	n.isDecided = true
	n.world.Decided(value)
}
