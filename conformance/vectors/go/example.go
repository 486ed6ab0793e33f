package paxosvectors

// A small Multi-Paxos that passes the vectors. Single-decree Paxos uses only slot 1.
// Replace this file by your implementation. It has its own message types, as yours does;
// adapter.go translates them.

import (
	"maps"
	"slices"
)

type (
	proposal struct {
		slot   int
		ballot int64
		value  string
	}
	prepare struct {
		ballot    int64
		firstSlot int
	}
	promise struct {
		prepare
		votes []proposal
	}
	voted    struct{ proposal }
	refusal  struct{ promised int64 }
	decision struct {
		slot  int
		value string
	}
)

// disk is the state that survives a crash.
type disk struct {
	ballot int64 // An acceptor's promise, or the last ballot that a leader opened.
	votes  map[int]proposal
}

type acceptor struct {
	disk      *disk
	promised  int64
	votes     map[int]proposal
	decisions map[int]decision
	replies   []any
}

func newAcceptor(d *disk) *acceptor {
	a := &acceptor{disk: d, promised: d.ballot, votes: map[int]proposal{}}
	a.decisions = map[int]decision{}
	maps.Copy(a.votes, d.votes)
	return a
}

// admit raises the promise to the ballot, or refuses a ballot below the promise.
func (a *acceptor) admit(ballot int64) bool {
	if ballot < a.promised {
		a.replies = append(a.replies, refusal{a.promised})
		return false
	}
	a.promised = ballot
	return true
}

func (a *acceptor) onPrepare(request prepare) {
	if !a.admit(request.ballot) {
		return
	}
	reply := promise{prepare: request}
	for slot, vote := range a.votes {
		if slot >= request.firstSlot {
			reply.votes = append(reply.votes, vote)
		}
	}
	a.replies = append(a.replies, reply)
}

func (a *acceptor) onProposal(request proposal) {
	if known, isDecided := a.decisions[request.slot]; isDecided {
		a.replies = append(a.replies, known)
	} else if a.admit(request.ballot) {
		a.votes[request.slot] = request
		a.replies = append(a.replies, voted{request})
	}
}

// onDecision keeps the slot's vote, because a later leader must still hear of the value in phase 1.
func (a *acceptor) onDecision(learned decision) { a.decisions[learned.slot] = learned }

// flush saves the state, and only then releases the replies that depend on that state.
func (a *acceptor) flush() (replies []any) {
	*a.disk = disk{a.promised, maps.Clone(a.votes)}
	replies, a.replies = a.replies, nil
	return replies
}

type learner struct {
	quorum int
	voters map[proposal][]string
}

func newLearner(quorum int) *learner { return &learner{quorum, map[proposal][]string{}} }

// onVote reports whether the vote's value is chosen in its slot.
func (l *learner) onVote(from string, vote proposal) bool {
	if !slices.Contains(l.voters[vote], from) {
		l.voters[vote] = append(l.voters[vote], from)
	}
	return len(l.voters[vote]) >= l.quorum
}

// leader owns the ballots number, number + count, and so on.
type leader struct {
	disk          *disk
	number, count int64
	quorum        int
	noop          *string // Fills the gaps in the replicated log. If nil, only slot 1 is used.

	ballot         int64 // 0 after a restart, because a leader must not resume its old ballot.
	highestRefusal int64
	requests       []string
	promises       map[string]promise
	proposed       []string // The values of the current ballot, in slot order.
}

func (l *leader) onRequest(value string) []any {
	l.requests = append(l.requests, value)
	if l.ballot == 0 {
		return l.onTimeout()
	}
	return l.propose()
}

func (l *leader) onTimeout() []any {
	l.ballot = max(l.disk.ballot, l.highestRefusal) + 1
	for l.ballot%l.count != l.number%l.count {
		l.ballot++
	}
	l.disk.ballot = l.ballot
	l.promises, l.proposed = map[string]promise{}, nil
	return []any{prepare{l.ballot, 1}}
}

func (l *leader) onRefusal(reply refusal) {
	l.highestRefusal = max(l.highestRefusal, reply.promised)
}

func (l *leader) onPromise(from string, reply promise) []any {
	if reply.ballot != l.ballot || len(l.promises) >= l.quorum {
		return nil
	}
	l.promises[from] = reply
	return l.propose()
}

// propose returns the proposals that a quorum's promises allow and that are not yet sent.
func (l *leader) propose() (proposals []any) {
	if len(l.promises) < l.quorum {
		return nil
	}
	highest, lastSlot := map[int]proposal{}, 0
	for _, reply := range l.promises {
		for _, vote := range reply.votes {
			if vote.ballot > highest[vote.slot].ballot {
				highest[vote.slot], lastSlot = vote, max(lastSlot, vote.slot)
			}
		}
	}
	add := func(value string) {
		l.proposed = append(l.proposed, value)
		proposals = append(proposals, proposal{len(l.proposed), l.ballot, value})
	}
	for slot := len(l.proposed) + 1; slot <= lastSlot; slot++ {
		if vote, isReported := highest[slot]; isReported {
			add(vote.value)
		} else {
			add(*l.noop)
		}
	}
	for _, value := range l.requests {
		if !slices.Contains(l.proposed, value) && (l.noop != nil || len(l.proposed) == 0) {
			add(value)
		}
	}
	return proposals
}

// colocatedNode is leader, acceptor and learner in one.
// Its methods return only the messages for other nodes.
type colocatedNode struct {
	name     string
	leader   *leader
	acceptor *acceptor
	learner  *learner
}

func newColocatedNode(name string, l leader) *colocatedNode {
	// The roles share one disk, so the leader opens its ballots above the acceptor's promise.
	return &colocatedNode{name, &l, newAcceptor(l.disk), newLearner(l.quorum)}
}

func (n *colocatedNode) onRequest(value string) []any {
	return n.broadcast(n.leader.onRequest(value))
}

func (n *colocatedNode) onTimeout() []any { return n.broadcast(n.leader.onTimeout()) }

func (n *colocatedNode) receive(from string, message any) []any {
	switch m := message.(type) {
	case prepare:
		n.acceptor.onPrepare(m)
		return n.acceptor.flush()
	case proposal:
		n.acceptor.onProposal(m)
		return n.acceptor.flush()
	case promise:
		return n.broadcast(n.leader.onPromise(from, m))
	case refusal:
		n.leader.onRefusal(m)
	case voted:
		if n.learner.onVote(from, m.proposal) {
			return []any{decision{m.slot, m.value}}
		}
	}
	return nil
}

// broadcast counts the node's own promise or vote only if its acceptor grants and stores it.
func (n *colocatedNode) broadcast(requests []any) []any {
	sent := slices.Clone(requests)
	for _, request := range requests {
		for _, ownReply := range n.receive(n.name, request) {
			sent = append(sent, n.receive(n.name, ownReply)...)
		}
	}
	return sent
}
