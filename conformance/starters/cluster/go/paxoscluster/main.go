//go:build go1.25

package main

func main() {
	// Replace newNode with a function that connects your own node to the host.
	// If it keeps state in package variables, reset them there, and give each node its own process
	// with the option Caps: Fields{"cluster": false}.
	Serve(Options{Name: "paxos-node"}, newNode)
}
