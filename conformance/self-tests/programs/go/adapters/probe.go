//go:build paxcheck

package main

import (
	"net"
	"net/http"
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
			if kind, isClient := strings.CutPrefix(request, "client "); isClient {
				callOwnNode(kind, node.ID+":8500")
				return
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

func callOwnNode(kind, address string) {
	if kind == "http" {
		_, _ = http.Get("http://" + address)
	} else {
		write(must(net.Dial("tcp", address)), "GET")
	}
}
