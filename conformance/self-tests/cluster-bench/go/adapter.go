// Connects node.go to paxcheck. The arguments are the capabilities to declare.
package main

import (
	"encoding/json"
	"io"
	"log"
	"os"
)

type object = map[string]any

type command struct {
	ID      int
	Command string
	Node    string
	Nodes   []string
	Dir     string
	Seed    int64
	Value   string
	From    string
	Message message
	Timer   string
}

type stepAnswer struct {
	ID int  `json:"id"`
	OK bool `json:"ok,omitempty"`
	effects
}

func hello(id int) object {
	caps := object{}
	for _, name := range os.Args[1:] {
		caps[name] = true
	}
	return object{
		"id":             id,
		"version":        1,
		"implementation": object{"name": "Multi-Paxos", "language": "Go"},
		"roles":          []string{"node"},
		"profiles":       []string{"multi"},
		"noop":           noop,
		"complete":       []string{"prepare", "promise", "accept", "accepted", "decided"},
		"caps":           caps,
	}
}

func answer(c command, nodes map[string]*node) any {
	switch c.Command {
	case "hello":
		return hello(c.ID)
	case "init":
		nodes[c.Node] = newNode(c.Node, c.Nodes, c.Dir, c.Seed)
	case "crash":
		delete(nodes, c.Node)
		return object{"id": c.ID, "ok": true}
	case "propose":
		nodes[c.Node].propose(c.Value, 0)
	case "deliver":
		nodes[c.Node].deliver(c.From, c.Message)
	case "fire":
		nodes[c.Node].fire(c.Timer)
	default:
		return object{"id": c.ID, "unsupported": true}
	}
	return stepAnswer{c.ID, c.Command == "init", nodes[c.Node].takeEffects()}
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	nodes := map[string]*node{}
	input, output := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	for {
		var c command
		err := input.Decode(&c)
		if err == io.EOF || c.Command == "stop" {
			return
		}
		must(err)
		must(output.Encode(answer(c, nodes)))
	}
}
