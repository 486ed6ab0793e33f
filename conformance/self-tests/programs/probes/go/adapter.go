//go:build paxcheck

package main

import (
	"os"
	"paxcheck"
	"slices"
	"strings"
)

// paxcheckMain types each request into the probe, and reports each result as the next decision.
func paxcheckMain() {
	ports := strings.Fields(os.Getenv("PROBE_PORTS"))
	printed := 0
	paxcheck.ServeProgram(paxcheck.Program{
		Options: paxcheck.Options{Name: "probe", Profiles: []string{"multi"}},
		Args: func(node *paxcheck.Process) []string {
			return []string{ports[node.Index], ports[1-node.Index]}
		},
		NodeOf: func(node *paxcheck.Process, address string) string {
			return node.Nodes[slices.IndexFunc(ports, func(port string) bool { return strings.Contains(address, port) })]
		},
		OnRequest: func(node *paxcheck.Process, value string) { node.Type(value) },
		OnPrint: func(node *paxcheck.Process, line string) {
			printed++
			node.Decided(line, printed)
		},
	})
}
