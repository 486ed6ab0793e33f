//go:build paxcheck

package signal

import (
	"runtime"
	"syscall"
)

func isHosted() bool { return runtime.IsHosted() }

// DeliverHosted reports whether the program catches or ignores the signal.
func DeliverHosted(number syscall.Signal) bool {
	process(number)
	return handlers.ref[number] > 0 || Ignored(number)
}
