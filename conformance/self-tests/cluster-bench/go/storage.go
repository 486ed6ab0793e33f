package main

import (
	"encoding/json"
	"os"
	"path/filepath"
)

type vote struct {
	Ballot int    `json:"ballot"`
	Slot   int    `json:"slot"`
	Value  string `json:"value"`
}

// storage keeps an acceptor's state in a journal of votes. A record without a slot is a promise.
type storage struct {
	path     string
	promised int
	votes    map[int]vote
	lastSlot int
}

func openStorage(folder string) *storage {
	s := &storage{path: filepath.Join(folder, "journal.ndjson"), votes: map[int]vote{}}
	journal, err := os.Open(s.path)
	if os.IsNotExist(err) {
		return s
	}
	must(err)
	defer journal.Close()
	for records := json.NewDecoder(journal); records.More(); {
		var record vote
		must(records.Decode(&record))
		s.apply(record)
	}
	return s
}

func (s *storage) persist(record vote) {
	journal, err := os.OpenFile(s.path, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600)
	must(err)
	must(json.NewEncoder(journal).Encode(record))
	must(journal.Close())
	s.apply(record)
}

func (s *storage) apply(record vote) {
	s.promised = record.Ballot
	if record.Slot > 0 {
		s.votes[record.Slot] = record
		s.lastSlot = max(s.lastSlot, record.Slot)
	}
}

func (s *storage) votesFrom(first int) []vote {
	votes := []vote{}
	for slot := first; slot <= s.lastSlot; slot++ {
		if v, ok := s.votes[slot]; ok {
			votes = append(votes, v)
		}
	}
	return votes
}
