//go:build paxcheck

package paxcheck

import (
	"fmt"
	"path/filepath"
	"runtime"
	"strings"
)

const maxCallers = 100

// A caller is a frame of a goroutine's stack.
type caller struct {
	function  string
	isLibrary bool // whether it belongs to Go's library, and so perhaps to the layer
	isAdapter bool
	ownLine   string // such as node.go:41, unless it belongs to the library or a dependency
}

var knownCallers = map[uintptr]caller{}

// callers yields the frames of this goroutine, beginning with the innermost.
func callers(yield func(caller) bool) {
	var counters [maxCallers]uintptr
	for _, counter := range counters[:runtime.Callers(1, counters[:])] {
		if !yield(callerAt(counter)) {
			return
		}
	}
}

func callerAt(counter uintptr) caller {
	if known, found := knownCallers[counter]; found {
		return known
	}
	frame, _ := runtime.CallersFrames([]uintptr{counter}).Next()
	found := caller{function: frame.Function, isLibrary: strings.HasPrefix(frame.File, libraryFolder), isAdapter: frame.File == adapterFile}
	isDependency := strings.HasPrefix(frame.File, moduleCacheFolder) ||
		strings.Contains(strings.TrimPrefix(frame.File, project.path), "/vendor/")
	if !found.isLibrary && !isDependency && filepath.Ext(frame.File) == ".go" {
		found.ownLine = fmt.Sprint(filepath.Base(frame.File), ":", frame.Line)
	}
	knownCallers[counter] = found
	return found
}

// programLine returns the innermost line of the user's own code that this goroutine is in, or "".
func programLine() string {
	for frame := range callers {
		if frame.ownLine != "" {
			return frame.ownLine
		}
	}
	return ""
}
