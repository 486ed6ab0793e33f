package multipaxos

import (
	"testing"

	"my-paxos/paxostrace"
)

func TestFailover(t *testing.T) {
	folder := paxostrace.Folder(t.Name())
	ids := []string{"n1", "n2", "n3"}
	n1 := NewNode("n1", paxostrace.Open(folder, "n1", ids))
	n2 := NewNode("n2", paxostrace.Open(folder, "n2", ids))
	n3 := NewNode("n3", paxostrace.Open(folder, "n3", ids))

	n1.Lead(1, n1, n2)
	n1.Propose("x=1", n1) // One vote: not chosen.
	n2.Lead(2, n2, n3)
	n2.Propose("x=2", n2, n3) // Two votes: chosen.
	n3.Lead(3, n1, n3)        // n3 learns of both values and must keep "x=2".
	n3.Propose("y=1", n1, n3)

	paxostrace.Check(t, folder)
}
