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
	id       string
	log      *paxostrace.Log
	promised int
	votes    map[int]Vote
	ballot   int
	electors []string // The acceptors that promised ballot.
	nextSlot int
}

// NewNode returns a node that writes its events to log.
func NewNode(id string, log *paxostrace.Log) *Node {
	return &Node{id: id, log: log, votes: map[int]Vote{}}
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
	adopted, electors := map[int]Vote{}, []string{}
	for _, peer := range peers {
		votes, promised := peer.onPrepare(ballot)
		if promised {
			electors = append(electors, peer.id)
		}
		for _, vote := range votes {
			if best, found := adopted[vote.Slot]; !found || vote.Ballot > best.Ballot {
				adopted[vote.Slot] = vote
			}
		}
	}
	if len(electors) < quorum {
		return false
	}
	n.ballot, n.electors, n.nextSlot = ballot, electors, 1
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
	slot, voters := n.nextSlot, []string{}
	n.nextSlot++
	n.log.Event("accept", paxostrace.Fields{"slot": slot, "ballot": n.ballot, "value": value, "quorum": n.electors})
	for _, peer := range peers {
		if peer.onAccept(Vote{slot, n.ballot, value}) {
			voters = append(voters, peer.id)
		}
	}
	if len(voters) >= quorum {
		n.log.Event("decided", paxostrace.Fields{"slot": slot, "ballot": n.ballot, "value": value, "quorum": voters})
	}
}
