// Package multipaxos is a small Multi-Paxos for three nodes. Method calls stand in for messages.
package multipaxos

import "my-paxos/paxostrace"

const quorum = 2

// Vote is a proposal that an acceptor has accepted.
type Vote struct {
	Slot   int    `json:"slot"`
	Ballot int    `json:"ballot"`
	Value  string `json:"value"`
}

// Node is an acceptor that can also lead.
type Node struct {
	log      *paxostrace.Log
	promised int
	votes    map[int]Vote
	ballot   int
	nextSlot int
}

// NewNode returns a node that writes its events to log.
func NewNode(log *paxostrace.Log) *Node {
	return &Node{log: log, votes: map[int]Vote{}}
}

func (n *Node) onPrepare(ballot int) (votes []Vote, promised bool) {
	if ballot <= n.promised {
		return nil, false
	}
	n.promised = ballot
	votes = []Vote{} // A nil slice would be logged as null instead of [].
	for _, vote := range n.votes {
		votes = append(votes, vote)
	}
	n.log.Event("promise", paxostrace.Fields{"ballot": ballot, "votes": votes})
	return votes, true
}

func (n *Node) onAccept(vote Vote) bool {
	if vote.Ballot < n.promised {
		return false
	}
	n.promised, n.votes[vote.Slot] = vote.Ballot, vote
	n.log.Event("accepted", paxostrace.Fields{"slot": vote.Slot, "ballot": vote.Ballot, "value": vote.Value})
	return true
}

// Lead runs phase 1 with the reachable peers, then proposes the reported values again.
// It reports whether a quorum promised the ballot.
func (n *Node) Lead(ballot int, peers ...*Node) bool {
	n.log.Event("prepare", paxostrace.Fields{"ballot": ballot})
	adopted, promises := map[int]Vote{}, 0
	for _, peer := range peers {
		votes, promised := peer.onPrepare(ballot)
		if promised {
			promises++
		}
		for _, vote := range votes {
			if best, found := adopted[vote.Slot]; !found || vote.Ballot > best.Ballot {
				adopted[vote.Slot] = vote
			}
		}
	}
	if promises < quorum {
		return false
	}
	n.ballot, n.nextSlot = ballot, 1
	for len(adopted) > 0 {
		vote, found := adopted[n.nextSlot]
		if !found {
			vote.Value = "no-op"
		}
		delete(adopted, n.nextSlot)
		n.Propose(vote.Value, peers...)
	}
	return true
}

// Propose runs phase 2 in the next slot with the reachable peers.
func (n *Node) Propose(value string, peers ...*Node) {
	slot, votes := n.nextSlot, 0
	n.nextSlot++
	n.log.Event("accept", paxostrace.Fields{"slot": slot, "ballot": n.ballot, "value": value})
	for _, peer := range peers {
		if peer.onAccept(Vote{slot, n.ballot, value}) {
			votes++
		}
	}
	if votes >= quorum {
		n.log.Event("decided", paxostrace.Fields{"slot": slot, "value": value})
	}
}
