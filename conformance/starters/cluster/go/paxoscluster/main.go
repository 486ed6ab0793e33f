//go:build go1.25

package main

func main() {
	// Replace newNode with a function that connects your own node to the host.
	Serve(Options{Name: "paxos-node"}, newNode)
}
