package paxostrace

import "testing"

const majority = 2

type vote struct {
	Slot   int    `json:"slot"`
	Ballot int    `json:"ballot"`
	Value  string `json:"value"`
}

// node stands in for a node of yours. What matters are its calls of Event: put the same ones into your code.
type node struct {
	*Log
	id       string
	promised int
	votes    map[int]vote
	electors []string // whose promises it counted as leader
}

func (n *node) prepare(ballot, first int) []vote {
	votes := []vote{} // [] says that there is none; null is an error
	if ballot <= n.promised {
		return votes
	}
	n.promised = ballot
	for slot, vote := range n.votes {
		if slot >= first {
			votes = append(votes, vote)
		}
	}
	n.Event("promise", Fields{"ballot": ballot, "from": first, "votes": votes}) // and "floor", if slots below it were trimmed
	return votes
}

func (n *node) accept(ballot, slot int, value string) bool {
	if ballot < n.promised {
		return false
	}
	n.promised, n.votes[slot] = ballot, vote{slot, ballot, value}
	n.Event("accepted", Fields{"slot": slot, "ballot": ballot, "value": value})
	return true
}

// lead is phase 1 for all slots from first on. It returns what is to be proposed in them: the highest votes, and no-ops between them.
func lead(leader *node, ballot, first int, quorum ...*node) []string {
	leader.Event("prepare", Fields{"ballot": ballot, "from": first})
	values, highest := []string{}, map[int]int{}
	leader.electors = nil
	for _, n := range quorum {
		leader.electors = append(leader.electors, n.id)
		for _, vote := range n.prepare(ballot, first) {
			for len(values) <= vote.Slot-first {
				values = append(values, "no-op")
			}
			if vote.Ballot > highest[vote.Slot] {
				highest[vote.Slot], values[vote.Slot-first] = vote.Ballot, vote.Value
			}
		}
	}
	return values
}

func propose(leader *node, ballot, slot int, value string, reached ...*node) {
	leader.Event("accept", Fields{"slot": slot, "ballot": ballot, "value": value, "quorum": leader.electors})
	voters := []string{}
	for _, n := range reached {
		if n.accept(ballot, slot, value) {
			voters = append(voters, n.id)
		}
	}
	if len(voters) >= majority {
		leader.Event("decided", Fields{"slot": slot, "ballot": ballot, "value": value, "quorum": voters})
	}
}

// Three nodes log a change of leader, and paxcheck judges the logs. Put your own nodes in the place of node and lead.
func TestNewLeaderKeepsWhatWasChosen(t *testing.T) {
	folder := Folder("init-sample") // CI ignores this name: use another one for your own nodes
	ids, nodes := []string{"n1", "n2", "n3"}, []*node{}
	for _, id := range ids {
		nodes = append(nodes, &node{Log: Open(folder, id, ids), id: id, votes: map[int]vote{}})
	}
	n1, n2, n3 := nodes[0], nodes[1], nodes[2]

	lead(n1, 1, 1, n1, n2)
	propose(n1, 1, 1, "x", n1, n2)
	propose(n1, 1, 2, "y") // nobody hears of it
	propose(n1, 1, 3, "z", n1, n2)

	chosen := lead(n3, 2, 1, n2, n3) // n1 is gone
	for index, value := range chosen {
		propose(n3, 2, index+1, value, n2, n3)
	}
	for _, n := range nodes {
		for index, value := range chosen {
			n.Event("applied", Fields{"slot": index + 1, "value": value})
		}
	}
	Check(t, folder)
}
