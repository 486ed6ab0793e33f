// A correct acceptor of a log behind paxos-drive: one promise for all slots, a vote in each. Go's standard library only.
// Build: go build -o build/log-acceptor log-acceptor.go
// Drive: paxcheck drive -- build/log-acceptor
package main

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
)

type fields map[string]any

type vote struct {
	Slot   int64           `json:"slot"`
	Ballot int64           `json:"ballot"`
	Value  json.RawMessage `json:"value"`
}

type command struct {
	ID      int    `json:"id"`
	Command string `json:"command"`
	Dir     string `json:"dir"`
	Slot    int64  `json:"slot"`
	Message struct {
		Kind string `json:"kind"`
		vote
	} `json:"message"`
}

var file string
var state struct {
	Promised int64  `json:"promised"`
	Votes    []vote `json:"votes"` // the last one in each slot
	Floor    int64  `json:"floor"` // slots below it are decided and trimmed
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
	state.Promised, state.Votes, state.Floor = 0, []vote{}, 1
	if text, err := os.ReadFile(file); err == nil {
		check(json.Unmarshal(text, &state))
	} else if !os.IsNotExist(err) {
		check(err)
	}
}

// The votes in all other slots.
func without(slot int64) []vote {
	others := []vote{}
	for _, v := range state.Votes {
		if v.Slot != slot {
			others = append(others, v)
		}
	}
	return others
}

func deliver(kind string, asked vote) fields {
	prepare, ballot := kind == "prepare", asked.Ballot
	switch {
	case !prepare && kind != "accept":
		return fields{"unsupported": true}
	case ballot < state.Promised || prepare && ballot == state.Promised || !prepare && asked.Slot < state.Floor:
		return fields{"out": []fields{{"kind": "nack", "ballot": ballot, "of": kind, "promised": state.Promised}}}
	}
	state.Promised = ballot
	answer := fields{"kind": "promise", "ballot": ballot, "votes": state.Votes, "floor": state.Floor}
	if !prepare {
		state.Votes = append(without(asked.Slot), asked)
		answer = fields{"kind": "accepted", "slot": asked.Slot, "ballot": ballot, "value": asked.Value}
	}
	save()
	return fields{"out": []fields{answer}}
}

// Trims the log as far as it is decided without a gap.
func decided(slot int64) fields {
	if slot == state.Floor {
		state.Floor, state.Votes = slot+1, without(slot)
		save()
	}
	return fields{"out": []fields{}}
}

func main() {
	in, out := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	for c := (command{}); in.Decode(&c) == nil && c.Command != "stop"; c = (command{}) {
		answer := fields{"unsupported": true}
		switch c.Command {
		case "hello":
			answer = fields{"version": 1, "implementation": fields{"name": "log-acceptor.go", "language": "Go"}, "roles": []string{"acceptor"}, "profiles": []string{"multi"}}
			answer["caps"] = fields{"restart": true, "pipelining": true, "decided": true}
		case "init":
			initialize(c.Dir)
			answer = fields{"ok": true}
		case "deliver":
			answer = deliver(c.Message.Kind, c.Message.vote)
		case "decided":
			answer = decided(c.Slot)
		}
		answer["id"] = c.ID
		check(out.Encode(answer))
	}
}
