//go:build paxcheck

package paxcheck

import (
	"internal/syscall/unix"
	"path/filepath"
	"syscall"
	"time"
)

// fileTimes has the node's time at which it has changed each of its own paths, as long as that still
// bears the system's time.
type fileTimes map[string]time.Time

func (t fileTimes) noteChange(own string) { t[own] = time.HostedPeek() }

// noteEntry follows the creation or removal of a file, which also changes its folder.
func (t fileTimes) noteEntry(own string) {
	t.noteChange(own)
	t.noteChange(filepath.Dir(own))
}

func (t fileTimes) stamp() {
	for own, changed := range t {
		at := syscall.NsecToTimespec(changed.UnixNano())
		_ = unix.Utimensat(layerDescriptor, own, &[2]syscall.Timespec{at, at}, 0) // It may be gone.
	}
	clear(t)
}
