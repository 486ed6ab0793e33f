//go:build paxcheck

package paxos

import "paxcheck"

func paxcheckMain() {
	var px *Paxos
	paxcheck.ServeProgram(paxcheck.Program{
		Options:   paxcheck.Options{Name: "go-rpc"},
		Start:     func(node *paxcheck.Process) { px = Make(node.Addresses(8500), node.Index) },
		OnRequest: func(node *paxcheck.Process, value string) { px.Start(0, value) },
		OnStep: func(node *paxcheck.Process) {
			if isDecided, value := px.Status(0); isDecided {
				node.Decided(value)
			}
		},
	})
}
