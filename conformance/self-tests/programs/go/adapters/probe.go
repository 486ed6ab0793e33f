//go:build paxcheck

package main

import (
	"paxcheck"
	"strings"
)

// Each request is a line for the probe, and each line that it prints is an event.
func paxcheckMain() {
	requests := 0
	paxcheck.ServeProgram(paxcheck.Program{
		Args: func(node *paxcheck.Process) []string {
			node.Copy("copied.txt")
			return nil
		},
		OnRequest: func(node *paxcheck.Process, request string) {
			if request == "never-return" {
				select {}
			}
			line, staysOpen := strings.CutPrefix(request, "undecided ")
			node.Type(line)
			if requests++; !staysOpen {
				node.Decided(requests) // Otherwise the next request waits.
			}
		},
		OnPrint: func(node *paxcheck.Process, line string) {
			node.Report.Event("line", paxcheck.Fields{"text": line})
		},
	})
}
