//go:build raft3.4.3

package main

import (
	"math/rand"
	"sync"
	_ "unsafe"
)

// This release seeds a private generator from the clock.
//
//go:linkname libraryRandom go.etcd.io/etcd/raft.globalRand
var libraryRandom *struct {
	sync.Mutex
	source *rand.Rand
}

func init() { useRandom = func(source *rand.Rand) { libraryRandom.source = source } }
