package main

import (
	"bufio"
	"io"
	"reflect"
	"slices"
	"time"

	"github.com/hashicorp/raft"
)

// requestTag travels in an entry's Extensions, so that the command itself stays as it is.
type requestTag struct{ Op, Value string }

// progress is the first line of a snapshot, because the library does not tell Restore its index.
type progress struct {
	Index    int
	Executed map[string]int // each request's index
}

// replica wraps the state machine, and reports what it applies. It also skips retried requests.
type replica struct {
	progress
	report  Reporter
	machine raft.FSM
}

func newReplica(host *Host) *replica {
	return &replica{progress{Executed: map[string]int{}}, host.Report, newMachine()}
}

func (r *replica) state() any {
	state := stateOf(r.machine)
	if value := reflect.Indirect(reflect.ValueOf(state)); value.Kind() == reflect.Struct {
		isExported := func(field reflect.StructField) bool { return field.IsExported() && !field.Anonymous }
		if !slices.ContainsFunc(reflect.VisibleFields(value.Type()), isExported) && string(encodeJSON(state)) == "{}" {
			panic("stateOf in machine.go returns a struct without exported fields. Return its content instead.")
		}
	}
	return state
}

// Apply returns the index at which the request took effect.
func (r *replica) Apply(entry *raft.Log) any {
	request := Decode[requestTag](entry.Extensions)
	r.Index = int(entry.Index)
	report := r.report.Slot(r.Index)
	if _, isRetry := r.Executed[request.Op]; isRetry {
		report.Skipped(request.Op)
	} else {
		r.Executed[request.Op] = r.Index
		command := *entry
		command.Extensions = nil
		r.machine.Apply(&command)
		report.Event("executed", Fields{"op": request.Op, "result": r.state()})
	}
	report.Event("applied", Fields{"value": request.Value, "ops": []string{request.Op}})
	return r.Executed[request.Op]
}

func (r *replica) Snapshot() (raft.FSMSnapshot, error) {
	image, err := r.machine.Snapshot()
	if err != nil {
		return nil, err
	}
	r.reportSnapshot(false)
	return taggedImage{image, append(encodeJSON(r.progress), '\n')}, nil
}

func (r *replica) Restore(source io.ReadCloser) error {
	reader := bufio.NewReader(source)
	firstLine, err := reader.ReadBytes('\n')
	panicOnError(err)
	if err := r.machine.Restore(io.NopCloser(reader)); err != nil {
		return err
	}
	r.progress = Decode[progress](firstLine)
	r.reportSnapshot(true)
	return nil
}

func (r *replica) reportSnapshot(installed bool) {
	if r.Index > 0 || installed {
		r.report.Event("snapshot", Fields{"upto": r.Index, "value": r.state(), "installed": installed})
	}
}

type taggedImage struct {
	raft.FSMSnapshot
	firstLine []byte
}

func (i taggedImage) Persist(sink raft.SnapshotSink) error {
	// Further commands are applied meanwhile, which exposes a snapshot that shares the live state.
	time.Sleep(100 * time.Millisecond)
	if _, err := sink.Write(i.firstLine); err != nil {
		return err
	}
	return i.FSMSnapshot.Persist(sink)
}
