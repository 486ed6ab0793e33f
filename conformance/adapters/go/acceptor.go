// A correct acceptor behind paxos-drive: Go's standard library only.
// Build: go build -o build/acceptor acceptor.go
// Drive: paxcheck drive -- build/acceptor
package main

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
)

type fields map[string]any

type command struct {
	ID      int    `json:"id"`
	Command string `json:"command"`
	Dir     string `json:"dir"`
	Message struct {
		Kind   string          `json:"kind"`
		Ballot int64           `json:"ballot"`
		Value  json.RawMessage `json:"value"`
	} `json:"message"`
}

type vote struct {
	Ballot int64           `json:"ballot"`
	Value  json.RawMessage `json:"value"`
}

var file string
var state struct {
	Promised int64  `json:"promised"`
	Votes    []vote `json:"votes"` // the last one, or none
}

func check(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// Before the answer. Once renamed, the file survives this process; Sync is for the power that fails.
func save() {
	f, err := os.Create(file + ".new")
	check(err)
	check(json.NewEncoder(f).Encode(state))
	// Production must sync. paxcheck sets this variable, and kills only the process.
	if os.Getenv("PAXCHECK_GROUP") == "" {
		check(f.Sync())
	}
	check(f.Close())
	check(os.Rename(file+".new", file))
}

// The folder was used before: this is a restart.
func initialize(dir string) {
	file = filepath.Join(dir, "acceptor.json")
	state.Promised, state.Votes = 0, []vote{}
	if text, err := os.ReadFile(file); err == nil {
		check(json.Unmarshal(text, &state))
	} else if !os.IsNotExist(err) {
		check(err)
	}
}

func deliver(c command) fields {
	kind, ballot := c.Message.Kind, c.Message.Ballot
	switch {
	case kind != "prepare" && kind != "accept":
		return fields{"unsupported": true}
	case ballot < state.Promised || kind == "prepare" && ballot == state.Promised:
		return fields{"out": []fields{{"kind": "nack", "ballot": ballot, "of": kind, "promised": state.Promised}}}
	}
	state.Promised = ballot
	answer := fields{"kind": "promise", "ballot": ballot, "votes": state.Votes}
	if kind == "accept" {
		state.Votes = []vote{{ballot, c.Message.Value}}
		answer = fields{"kind": "accepted", "ballot": ballot, "value": c.Message.Value}
	}
	save()
	return fields{"out": []fields{answer}}
}

func main() {
	in, out := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	for c := (command{}); in.Decode(&c) == nil && c.Command != "stop"; c = (command{}) {
		answer := fields{"unsupported": true}
		switch c.Command {
		case "hello":
			answer = fields{"version": 1, "implementation": fields{"name": "acceptor.go", "language": "Go"}, "roles": []string{"acceptor"}, "caps": fields{"restart": true, "pipelining": true}}
		case "init":
			initialize(c.Dir)
			answer = fields{"ok": true}
		case "deliver":
			answer = deliver(c)
		}
		answer["id"] = c.ID
		check(out.Encode(answer))
	}
}
