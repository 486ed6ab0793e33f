package main

// Replace this file with one that connects your own state machine.

import (
	"encoding/json"
	"errors"
	"io"

	"github.com/hashicorp/raft"
)

// newMachine returns an empty state machine. It is called at each start and restart, and each
// machine needs storage of its own. Replicas must agree on what its Apply returns.
func newMachine() raft.FSM { return &table{} }

// commandFor turns a client's value, such as "x" or "v12", into one of your commands.
func commandFor(value string) []byte {
	return encodeJSON(assignment{Key: value[max(0, len(value)-1):], Value: value})
}

// stateOf returns the machine's content, or a hash of it. Replicas must agree on it at each index.
// It is compared as JSON, which leaves out unexported fields.
func stateOf(machine raft.FSM) any { return machine }

// table is a sample key-value store.
type table map[string]string

type assignment struct{ Key, Value string }

func (t *table) Apply(entry *raft.Log) any {
	command := Decode[assignment](entry.Data)
	(*t)[command.Key] = command.Value
	return nil
}

func (t *table) Snapshot() (raft.FSMSnapshot, error) { return tableImage(encodeJSON(t)), nil }

func (t *table) Restore(source io.ReadCloser) error {
	clear(*t)
	return json.NewDecoder(source).Decode(t)
}

type tableImage []byte

func (i tableImage) Persist(sink raft.SnapshotSink) error {
	_, err := sink.Write(i)
	return errors.Join(err, sink.Close())
}

func (tableImage) Release() {}
