//go:build paxcheck

package main

import "paxcheck"

func paxcheckMain() {
	var store *Store
	paxcheck.ServeProgram(paxcheck.Program{
		Options: paxcheck.Options{Name: "go-store"},
		Start:   func(node *paxcheck.Process) { store = Start(node.Addresses(8500), node.Index) },
		Put:     func(node *paxcheck.Process, value string) error { return store.Put("k", value) },
		Get:     func(node *paxcheck.Process) (string, error) { return store.Get("k") },
	})
}
