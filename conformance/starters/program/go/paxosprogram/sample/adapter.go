//go:build paxcheck

// Move this file into the package that starts your node. It can use whatever that declares.
package sample

import "paxcheck"

// paxcheckMain runs first in each node's process.
func paxcheckMain() {
	var px *Paxos
	paxcheck.ServeProgram(paxcheck.Program{
		Options: paxcheck.Options{Name: "paxos-program"},

		// Without Start, main runs, with the arguments of Args. If your addresses are not n1:8500,
		// n2:8500 and so on, say in NodeOf whose they are.
		Start: func(node *paxcheck.Process) { px = Make(node.Addresses(8500), node.Index) },

		// You can also call the node's server here, or write to its standard input with node.Type.
		OnRequest: func(node *paxcheck.Process, value string) { px.Start(0, value) },

		// If your program prints its decisions, use OnPrint instead.
		OnStep: func(node *paxcheck.Process) {
			if isDecided, value := px.Status(0); isDecided {
				node.Decided(value)
			}
		},
	})
}
