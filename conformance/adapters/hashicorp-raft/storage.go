package main

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"

	"github.com/hashicorp/raft"
)

const keptSnapshots = 2

// storage is the library's three stores on the host's disk. As with BoltDB, each call is one sync.
type storage struct {
	disk      *Disk
	log       map[uint64]raft.Log
	indexes   []uint64
	snapshots []storedSnapshot // newest first
}

type storedSnapshot struct {
	Meta raft.SnapshotMeta
	Data []byte
}

func openStorage(disk *Disk) *storage {
	s := &storage{disk: disk, log: map[uint64]raft.Log{}}
	disk.Read("snapshots", &s.snapshots)
	disk.Read("indexes", &s.indexes)
	for _, index := range s.indexes {
		var entry raft.Log
		disk.Read(entryKey(index), &entry)
		s.log[index] = entry
	}
	return s
}

func entryKey(index uint64) string { return fmt.Sprint("entry ", index) }

func (s *storage) commit(key string, value any) error {
	s.disk.Write(key, value)
	s.disk.Sync()
	return nil
}

// raft.StableStore

func (s *storage) Set(key, value []byte) error { return s.commit(string(key), value) }

func (s *storage) SetUint64(key []byte, value uint64) error { return s.commit(string(key), value) }

func (s *storage) Get(key []byte) (value []byte, _ error) {
	s.disk.Read(string(key), &value)
	return value, nil
}

func (s *storage) GetUint64(key []byte) (value uint64, _ error) {
	s.disk.Read(string(key), &value)
	return value, nil
}

// raft.LogStore

func (s *storage) FirstIndex() (uint64, error) {
	if len(s.indexes) == 0 {
		return 0, nil
	}
	return s.indexes[0], nil
}

func (s *storage) LastIndex() (uint64, error) {
	if len(s.indexes) == 0 {
		return 0, nil
	}
	return s.indexes[len(s.indexes)-1], nil
}

func (s *storage) GetLog(index uint64, entry *raft.Log) error {
	stored, found := s.log[index]
	if !found {
		return raft.ErrLogNotFound
	}
	*entry = stored
	return nil
}

func (s *storage) StoreLog(entry *raft.Log) error { return s.StoreLogs([]*raft.Log{entry}) }

func (s *storage) StoreLogs(entries []*raft.Log) error {
	for _, entry := range entries {
		s.log[entry.Index] = *entry
		s.disk.Write(entryKey(entry.Index), entry)
	}
	return s.commitLog()
}

func (s *storage) DeleteRange(first, last uint64) error {
	maps.DeleteFunc(s.log, func(index uint64, _ raft.Log) bool { return first <= index && index <= last })
	return s.commitLog()
}

func (s *storage) commitLog() error {
	s.indexes = slices.Sorted(maps.Keys(s.log))
	return s.commit("indexes", s.indexes)
}

// raft.SnapshotStore

func (s *storage) Create(
	version raft.SnapshotVersion, index, term uint64, members raft.Configuration, membersIndex uint64, _ raft.Transport,
) (raft.SnapshotSink, error) {
	return &snapshotSink{storage: s, meta: raft.SnapshotMeta{
		Version:            version,
		ID:                 fmt.Sprint(term, "-", index),
		Index:              index,
		Term:               term,
		Configuration:      members,
		ConfigurationIndex: membersIndex,
	}}, nil
}

func (s *storage) List() (list []*raft.SnapshotMeta, _ error) {
	for _, snapshot := range s.snapshots {
		list = append(list, &snapshot.Meta)
	}
	return list, nil
}

func (s *storage) Open(id string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	for _, snapshot := range s.snapshots {
		if snapshot.Meta.ID == id {
			return &snapshot.Meta, io.NopCloser(bytes.NewReader(snapshot.Data)), nil
		}
	}
	return nil, nil, fmt.Errorf("no snapshot %s", id)
}

type snapshotSink struct {
	bytes.Buffer
	storage  *storage
	meta     raft.SnapshotMeta
	isClosed bool
	isStored bool
}

func (k *snapshotSink) ID() string { return k.meta.ID }

func (k *snapshotSink) Cancel() error {
	k.isClosed = true
	return nil
}

// Close orders and discards snapshots as FileSnapshotStore does.
func (k *snapshotSink) Close() error {
	if k.isClosed {
		return nil
	}
	k.isClosed, k.isStored, k.meta.Size = true, true, int64(k.Len())
	snapshots := append(k.storage.snapshots, storedSnapshot{k.meta, k.Bytes()})
	slices.SortStableFunc(snapshots, func(a, b storedSnapshot) int {
		return cmp.Or(cmp.Compare(b.Meta.Term, a.Meta.Term), cmp.Compare(b.Meta.Index, a.Meta.Index))
	})
	k.storage.snapshots = snapshots[:min(keptSnapshots, len(snapshots))]
	return k.storage.commit("snapshots", k.storage.snapshots)
}
