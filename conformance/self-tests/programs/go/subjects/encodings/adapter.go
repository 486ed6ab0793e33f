//go:build paxcheck

package encodings

import "paxcheck"

// A node decides a value of its own when its call is answered.
func paxcheckMain() {
	paxcheck.ServeProgram(paxcheck.Program{
		Options: paxcheck.Options{Name: "encodings"},
		Start:   func(node *paxcheck.Process) { go serve(node.Addresses(8100)[node.Index]) },
		OnRequest: func(node *paxcheck.Process, _ string) {
			if call(node.Addresses(8100)[(node.Index+1)%len(node.Nodes)]) == nil {
				node.Decided("unrequested")
			}
		},
	})
}
