// Connects node.go to paxcheck. host.go is a link to the starter's host.
package main

import (
	"encoding/json"
	"log"
)

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	options := Options{Name: "Multi-Paxos", Profiles: []string{"multi"}, Hello: Fields{"noop": noop}}
	Serve(options, func(host *Host) Node {
		n := newNode(host)
		return Node{
			OnRequest: func(request Request) { n.propose(request.Value.(string), 0) },
			OnMessage: func(from string, body json.RawMessage) { n.deliver(from, Decode[message](body)) },
		}
	})
}
