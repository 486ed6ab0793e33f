//go:build paxcheck

package main

import "paxcheck"

func paxcheckMain() {
	var server *Server
	paxcheck.ServeProgram(paxcheck.Program{
		Options: paxcheck.Options{Name: "go-retries"},
		Start: func(node *paxcheck.Process) {
			server = start(node.Index, node.Addresses(8500), func(value string) { node.Decided(value) })
		},
		OnRequest: func(_ *paxcheck.Process, value string) { server.Propose(value) },
	})
}
