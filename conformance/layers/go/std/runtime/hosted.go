//go:build paxcheck

package runtime

import (
	"internal/runtime/atomic"
	"internal/stringslite"
	"unsafe"
)

// Hosted has the functions that package paxcheck supplies.
var Hosted struct {
	Main  func()
	Panic func(cause any, isFatal bool)
	Limit func(advice string)

	ReachLock func() // nil, unless a goroutine is to pause in this step

	IsExplaining bool // whether paxcheck wants the program's lines
	IsOwnCode    func(counter uintptr) bool
}

var hosted struct {
	hasProgram    bool
	mayInitialize bool
	stepStart     atomic.Int64
	printed       [1 << 16]byte // by print and println, which must not allocate
	printedCount  int
	fired         [8][]uintptr // where the latest timers were set
}

// IsHosted reports whether the caller is in the node's bubble.
func IsHosted() bool { return getg().bubble != nil }

// StartProgram makes IsProgram true.
func StartProgram() { hosted.hasProgram = true }

// IsProgram reports whether the layer stands between the caller and the system. It also does so for
// a finalizer, which runs outside the bubble, but not within a system call that it has let through.
//
//go:nosplit
func IsProgram() bool { return hosted.hasProgram && !getg().isLayer && getg().syscallsp == 0 }

// AsLayer runs a task that sees the real files and the bubble's own clock, as the host always does.
func AsLayer(task func()) {
	wasLayer := getg().isLayer
	getg().isLayer = true
	task()
	getg().isLayer = wasLayer
}

//go:nosplit
func StackBounds() (low, high uintptr) { return getg().stack.lo, getg().stack.hi }

// ReachLock precedes each use of a mutex, and each send or receive outside a select.
func ReachLock() {
	if Hosted.ReachLock != nil && IsHosted() && IsProgram() {
		Hosted.ReachLock()
	}
}

// HasFunction reports whether the executable has a function, even if only inlined.
func HasFunction(name string) bool {
	names := firstmoduledata.funcnametab
	return stringslite.Index(unsafe.String(&names[0], len(names)), "\x00"+name+"\x00") >= 0
}

// TextAt copies a string that ends with a zero byte.
func TextAt(start unsafe.Pointer) string { return gostring((*byte)(start)) }

// isPostponed holds back the program's packages, whose channels and timers belong in the bubble.
func isPostponed(task *initTask) bool {
	if hosted.mayInitialize || task.nfns == 0 {
		return false
	}
	path := funcpkgpath(findfunc(*(*uintptr)(add(unsafe.Pointer(task), 8))))
	root, _, _ := stringslite.Cut(path, "/")
	for _, standard := range standardRoots {
		if root == standard {
			return false
		}
	}
	return true
}

// InitializeProgram sets the program's package variables, and runs its init functions.
func InitializeProgram() {
	hosted.mayInitialize = true
	doInit(firstmoduledata.inittasks)
}

// RunMain runs the program's main function.
func RunMain() { main_main() }

// GoroutineID identifies the caller.
func GoroutineID() uint64 { return getg().goid }

// Origin returns the goroutine that started the caller, and the package in which it did so.
func Origin() (parent uint64, creator string) {
	return getg().parentGoid, funcpkgpath(findfunc(getg().gopc))
}

// Trace returns the caller's stack, but only if paxcheck wants the program's lines.
// It continues with a zero, and then the trace of the goroutine's go statement.
func Trace() []uintptr {
	if !Hosted.IsExplaining {
		return nil
	}
	counters := make([]uintptr, 100)
	return append(append(counters[:Callers(2, counters)], 0), getg().startedBy...)
}

// traceStart runs in each go statement. A timer's is on the system stack.
func traceStart() []uintptr {
	if !Hosted.IsExplaining || !IsHosted() || getg() != getg().m.curg {
		return nil
	}
	trace := Trace()
	return trace[:min(len(trace), 200)]
}

// traceTimer runs whenever a timer is set.
func traceTimer() []uintptr {
	if !IsProgram() {
		return nil
	}
	return traceStart()
}

// noteFired runs under the timer's lock, so it must not allocate.
func noteFired(setBy []uintptr) {
	if setBy != nil {
		copy(hosted.fired[:], hosted.fired[1:])
		hosted.fired[len(hosted.fired)-1] = setBy
	}
}

// TakeFired returns the traces of the last few timers that have fired since the previous call.
func TakeFired() (fired [8][]uintptr) {
	fired, hosted.fired = hosted.fired, fired
	return fired
}

// noteReceive forgets the start of a goroutine that may now work for whoever has sent to it.
func noteReceive(counter uintptr) {
	if getg().startedBy != nil && IsProgram() && Hosted.IsOwnCode(counter) {
		getg().startedBy = nil
	}
}

// WriteFor says that the library's next writes in this goroutine are on behalf of that stack.
func WriteFor(stack []uintptr) { getg().writesFor = stack }

// WriteForHandler is like WriteFor, with the first line of the function that begins at entry.
func WriteForHandler(entry uintptr) {
	if Hosted.IsExplaining {
		WriteFor([]uintptr{entry + 1}) // A stack holds the addresses after its calls.
	}
}

// WritesFor returns this goroutine's latest argument of WriteFor.
func WritesFor() []uintptr { return getg().writesFor }

// NextTimer returns the nanoseconds until the bubble's earliest timer, or -1 if it has none.
func NextTimer() int64 {
	bubble, delay := getg().bubble, int64(-1)
	for _, entry := range bubble.timers.heap {
		if timer := entry.timer; timer.state&timerZombie == 0 && timer.when > 0 {
			if left := max(0, timer.when-bubble.now); delay < 0 || left < delay {
				delay = left
			}
		}
	}
	return delay
}

// EndStep says that the node is idle until the host's next call of SeedBubbles.
func EndStep() { hosted.stepStart.Store(0) }

// interruptLongStep gives the host's watchdog a turn, which a busy loop would deny it.
func interruptLongStep(now int64) {
	if start := hosted.stepStart.Load(); start != 0 && now-start > 1e9 {
		preemptall()
	}
}

func notePrinted(text []byte) {
	if gp := getg(); gp != nil && gp.bubble != nil && gp.writebuf == nil {
		hosted.printedCount += copy(hosted.printed[hosted.printedCount:], text)
	}
}

// TakePrinted returns what print and println have written since the last call.
func TakePrinted() string {
	text := string(hosted.printed[:hosted.printedCount])
	hosted.printedCount = 0
	return text
}
