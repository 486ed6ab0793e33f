package main

// The driver protocol for a process that hosts all nodes. Nothing here depends on the library.

import (
	"encoding/json"
	"fmt"
	"os"
)

type object = map[string]any

type command struct {
	ID, Seed                     int64
	Command, Node, Dir, Op, Does string
	Nodes                        []string
	Message                      json.RawMessage
}

type answer struct {
	ID     int64    `json:"id"`
	OK     bool     `json:"ok,omitempty"`
	Out    []object `json:"out"`
	Events []object `json:"events,omitempty"`
	Timers []object `json:"timers,omitempty"`
}

func (a *answer) report(kind string, fields object) {
	fields["kind"] = kind
	a.Events = append(a.Events, fields)
}

func name(id uint64) string     { return fmt.Sprint("n", id) }
func number(name string) uint64 { return uint64(name[1] - '0') }

// step lets a node handle the command. A panic becomes an error answer.
func step(nodes map[string]*node, c command) (result any) {
	defer func() {
		if failure := recover(); failure != nil {
			result = object{"id": c.ID, "error": object{"message": fmt.Sprint(failure)}}
		}
	}()
	a := answer{ID: c.ID, Out: []object{}}
	if c.Command == "init" {
		// Only the data folder tells a new run from a restart.
		if os.Mkdir(c.Dir+"/used", 0o700) == nil {
			delete(nodes, c.Node)
		}
		nodes[c.Node] = start(c, nodes[c.Node])
		a.OK = true
	}
	nodes[c.Node].handle(c, &a)
	return a
}

func serve(hello object) {
	nodes := map[string]*node{}
	in, out := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	for {
		var c command
		if in.Decode(&c) != nil || c.Command == "stop" {
			return
		}
		var result any
		switch c.Command {
		case "hello":
			hello["id"] = c.ID
			result = hello
		case "crash":
			result = object{"id": c.ID, "ok": true}
		case "init", "propose", "deliver", "fire":
			result = step(nodes, c)
		default:
			result = object{"id": c.ID, "unsupported": true}
		}
		if out.Encode(result) != nil {
			return
		}
	}
}
