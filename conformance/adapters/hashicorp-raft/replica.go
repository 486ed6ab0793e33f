package main

import (
	"bufio"
	"fmt"
	"io"
	"maps"
	"reflect"
	"slices"
	"time"

	"github.com/hashicorp/raft"
)

// A machine may put off a snapshot, since the library asks again, but not in this many states in a row.
const maxRefusals = 5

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
	report   Reporter
	machine  raft.FSM
	host     *Host
	log      raft.LogStore
	refusals map[int]bool // the numbers of commands at which Snapshot has failed since it last worked
}

func newReplica(host *Host, log raft.LogStore) *replica {
	return &replica{
		progress: progress{Executed: map[string]int{}},
		report:   host.Report,
		machine:  newMachine(),
		host:     host,
		log:      log,
		refusals: map[int]bool{},
	}
}

// fail reports a failed assertion, and never returns. The library would only log an error, and a
// panic in one of its goroutines would end the process.
func (r *replica) fail(format string, arguments ...any) {
	r.host.Go(func() { panic(fmt.Sprintf(format, arguments...)) })
	select {}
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
		result := resultContent(r.execute(*entry))
		report.Event("executed", Fields{"op": request.Op, "result": []any{result, r.state()}})
	}
	report.Event("applied", Fields{"value": request.Value, "ops": []string{request.Op}})
	return r.Executed[request.Op]
}

func (r *replica) execute(command raft.Log) any {
	command.Extensions = nil
	return r.machine.Apply(&command)
}

func (r *replica) Snapshot() (raft.FSMSnapshot, error) {
	image, err := r.machine.Snapshot()
	if err != nil {
		r.refusals[len(r.Executed)] = true
		if len(r.refusals) >= maxRefusals {
			r.fail("Snapshot failed in %d states in a row, so the log cannot be compacted: %v", maxRefusals, err)
		}
		return nil, err
	}
	clear(r.refusals)
	r.reportSnapshot(false)
	return taggedImage{image, r, append(encodeJSON(r.progress), '\n')}, nil
}

func (r *replica) Restore(source io.ReadCloser) error {
	reader := bufio.NewReader(source)
	firstLine, err := reader.ReadBytes('\n')
	panicOnError(err)
	restored := Decode[progress](firstLine)
	if r.Index == 0 && len(restored.Executed) > 1 && r.host.Random.IntN(4) > 0 {
		r.lagBehind(restored)
	}
	if err := r.machine.Restore(io.NopCloser(reader)); err != nil {
		r.fail("Restore cannot read what Persist wrote at index %d: %v", restored.Index, err)
	}
	r.progress = restored
	r.reportSnapshot(true)
	return nil
}

// lagBehind gives a new machine the first few commands of a snapshot, so that a restart installs it
// as a lagging follower would. Without -compact, the library restores only into empty machines.
func (r *replica) lagBehind(snapshot progress) {
	indexes := slices.Sorted(maps.Values(snapshot.Executed))
	for _, index := range indexes[:1+r.host.Random.IntN(len(indexes)-1)] {
		var entry raft.Log
		isCommand := r.log.GetLog(uint64(index), &entry) == nil && entry.Type == raft.LogCommand
		if !isCommand || snapshot.Executed[Decode[requestTag](entry.Extensions).Op] != index {
			return // The entry is trimmed or stale.
		}
		r.execute(entry)
	}
}

func (r *replica) reportSnapshot(installed bool) {
	if r.Index > 0 || installed {
		r.report.Event("snapshot", Fields{"upto": r.Index, "value": r.state(), "installed": installed})
	}
}

type taggedImage struct {
	raft.FSMSnapshot
	replica   *replica
	firstLine []byte
}

func (i taggedImage) Persist(sink raft.SnapshotSink) error {
	// Further commands are applied meanwhile, which exposes a snapshot that shares the live state.
	time.Sleep(100 * time.Millisecond)
	if _, err := sink.Write(i.firstLine); err != nil {
		return err
	}
	if err := i.FSMSnapshot.Persist(sink); err != nil {
		i.replica.fail("Persist failed, although the disk works: %v", err)
	}
	if file, isOurs := sink.(*snapshotSink); isOurs && file.isClosed && !file.isStored {
		i.replica.fail("Persist cancelled the snapshot, but returned no error")
	}
	return nil
}
