package main

// A store with a file for each key, in place of the adapter's sample. VARIANT selects its behaviour.

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/hashicorp/raft"
)

var variant = os.Getenv("VARIANT")

type store struct {
	folder     string
	count      int // a cache, which stateOf does not show
	hasRefused bool
}

type receipt struct {
	Count *int
	err   error
	owner *store
}

func newMachine() raft.FSM {
	folder, err := os.MkdirTemp(".", "store")
	panicOnError(err)
	return &store{folder: folder}
}

func commandFor(value string) []byte { return fmt.Appendf(nil, "key%.20x", value) }

func stateOf(machine raft.FSM) any { return machine.(*store).read() }

func (s *store) read() image {
	files, err := os.ReadDir(s.folder)
	panicOnError(err)
	content := image{}
	for _, file := range files {
		value, err := os.ReadFile(filepath.Join(s.folder, file.Name()))
		panicOnError(err)
		content[file.Name()] = string(value)
	}
	return content
}

func (s *store) put(key, value string) {
	if _, exists := s.read()[key]; !exists {
		s.count++
	}
	panicOnError(os.WriteFile(filepath.Join(s.folder, key), []byte(value), 0o600))
}

func (s *store) remove(key string) {
	panicOnError(os.Remove(filepath.Join(s.folder, key)))
	s.count--
}

func (s *store) Apply(entry *raft.Log) any {
	if keys := slices.Sorted(maps.Keys(s.read())); len(keys) >= 3 {
		s.remove(keys[0])
	}
	s.put(string(entry.Data), fmt.Sprint(entry.Index))
	at := entry.AppendedAt
	if variant == "clock in an error" {
		at = time.Now()
	}
	return &receipt{&s.count, fmt.Errorf("expired at %d", at.UnixNano()), s}
}

func (s *store) Snapshot() (raft.FSMSnapshot, error) {
	s.hasRefused = variant == "Snapshot fails" || (variant == "Snapshot is put off" && !s.hasRefused)
	if s.hasRefused {
		return nil, errors.New("busy")
	}
	return s.read(), nil
}

func (s *store) Restore(source io.ReadCloser) error {
	oldCount := s.count
	if variant == "Restore fails" || (variant == "Restore needs a used machine" && oldCount == 0) {
		return errors.New("not open")
	}
	if variant != "Restore keeps old keys" {
		for key := range s.read() {
			s.remove(key)
		}
	}
	if variant == "Restore keeps a cache" {
		s.count = oldCount
	}
	var stored columns
	err := json.NewDecoder(source).Decode(&stored)
	for index, key := range stored.Keys {
		s.put(key, stored.Values[index])
	}
	return err
}

type image map[string]string

type columns struct{ Keys, Values []string }

func (i image) Persist(sink raft.SnapshotSink) error {
	var stored columns
	for key, value := range i {
		stored.Keys, stored.Values = append(stored.Keys, key), append(stored.Values, value)
	}
	switch variant {
	case "Persist fails":
		return errors.New("cannot encode")
	case "Persist cancels":
		return sink.Cancel()
	case "Persist loops twice":
		stored.Values = slices.Collect(maps.Values(i))
	}
	defer sink.Cancel() // Harmless after Close.
	return errors.Join(json.NewEncoder(sink).Encode(stored), sink.Close())
}

func (image) Release() {}
