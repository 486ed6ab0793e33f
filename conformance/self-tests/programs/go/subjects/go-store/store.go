// A key-value store on a Multi-Paxos log. Any node takes a command, and forwards it to the leader.
package main

import (
	"errors"
	"math/rand"
	"os"
	"time"
)

var bug = os.Getenv("BUG")

const attempts = 4

// A Command keeps its ID when it is retried.
type Command struct {
	ID         uint64
	IsPut      bool
	Key, Value string
}

func (s *Store) Put(key, value string) error {
	_, err := s.forward(Command{rand.Uint64(), true, key, value})
	return err
}

func (s *Store) Get(key string) (string, error) {
	if bug == "local" {
		s.mu.Lock()
		defer s.mu.Unlock()
		return s.values[key], nil
	}
	return s.forward(Command{ID: rand.Uint64(), Key: key})
}

func (s *Store) forward(c Command) (result string, err error) {
	for range attempts {
		s.mu.Lock()
		leader := s.disk.Promised % len(s.peers)
		s.mu.Unlock()
		if leader == s.me {
			err = s.Submit(c, &result)
		} else {
			result, err = call[string](s.peers[leader], "Store.Submit", c)
		}
		if err == nil {
			break
		}
		time.Sleep(timeout / 2)
	}
	return result, err
}

// Submit appends a command to the leader's log, and waits until it has been applied.
func (s *Store) Submit(c Command, result *string) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.leads() {
		return errors.New("not the leader")
	}
	if bug == "deposed" && !c.IsPut && s.disk.Chosen >= s.inherited {
		*result = s.values[c.Key]
		return nil
	}
	s.vote(len(s.disk.Votes), c)
	s.replicate()
	if bug == "early" && c.IsPut {
		return nil
	}
	isLate := false
	defer time.AfterFunc(timeout, func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		isLate = true
		s.applied.Broadcast()
	}).Stop()
	for ; !isLate; s.applied.Wait() {
		if value, isDone := s.results[c.ID]; isDone {
			*result = value
			return nil
		}
	}
	return errors.New("not chosen in time")
}

func (s *Store) apply(c Command) {
	if _, isDone := s.results[c.ID]; isDone && bug != "twice" {
		return
	}
	if c.IsPut {
		s.values[c.Key] = c.Value
	}
	s.results[c.ID] = s.values[c.Key]
	s.applied.Broadcast()
}
