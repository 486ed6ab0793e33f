//go:build paxcheck

package syscall

import (
	"runtime"
	"unsafe"
)

// HostedDescriptor stands for the simulated socket that ReadSocket reads.
const HostedDescriptor = 1 << 30

// Hosted has the functions that package paxcheck supplies.
var Hosted struct {
	Call       func(call *HostedCall) Errno
	List       func(folder int) (names []string, err error)
	ReadInput  func(buffer []byte) (int, error)
	ReadSocket func(buffer []byte) (int, error)
	Print      func(text []byte)
	Exit       func(status int)
	Replace    func(environment []string) error // in place of the host's Exec, unless it is nil

	Name      string
	ProcessID int
}

// IsHosted and HostedLimit serve the files that do not import package runtime.
func IsHosted() bool { return runtime.IsHosted() }

func HostedLimit(advice string) { runtime.Hosted.Limit(advice) }

// IsScreen reports whether a path names standard output or error.
func IsScreen(path string) bool {
	switch path {
	case "/dev/stdout", "/dev/stderr", "/dev/tty", "/dev/fd/1", "/dev/fd/2", "/proc/self/fd/1", "/proc/self/fd/2":
		return true
	}
	return false
}

// A HostedCall is a system call that the program wants to make, through whichever package.
type HostedCall struct {
	Result, secondResult uintptr

	trap      uintptr
	arguments [6]uintptr
	texts     [6]*byte // replace the arguments, unless they are nil
	perform   func(*HostedCall) (uintptr, uintptr, Errno)

	stackLow, stackHigh uintptr // when the arguments were given
}

//go:nosplit
func isIntercepted() bool { return runtime.IsProgram() }

// intercept must not move the stack before it has noted where that is.
//
//go:nosplit
func intercept(trap uintptr, arguments [6]uintptr, perform func(*HostedCall) (uintptr, uintptr, Errno)) (uintptr, uintptr, Errno) {
	low, high := runtime.StackBounds()
	call := &HostedCall{trap: trap, arguments: arguments, perform: perform, stackLow: low, stackHigh: high}
	if err := Hosted.Call(call); err != 0 {
		return ^uintptr(0), 0, err
	}
	return call.Result, call.secondResult, 0
}

// Argument follows an address on the goroutine's stack, which moves when it grows.
//
//go:nosplit
func (c *HostedCall) Argument(index int) uintptr {
	if c.texts[index] != nil {
		return uintptr(unsafe.Pointer(c.texts[index]))
	}
	argument := c.arguments[index]
	if c.stackLow <= argument && argument < c.stackHigh {
		_, high := runtime.StackBounds()
		return argument + high - c.stackHigh
	}
	return argument
}

// Pointer may point into the stack, so it must not be stored.
//
//go:nosplit
func (c *HostedCall) Pointer(index int) unsafe.Pointer {
	argument := c.Argument(index)
	return *(*unsafe.Pointer)(unsafe.Pointer(&argument))
}

func (c *HostedCall) SetArgument(index int, value uintptr) { c.arguments[index] = value }

func (c *HostedCall) SetText(index int, text string) { c.texts[index] = StringBytePtr(text) }

// Perform passes the call on to the system.
func (c *HostedCall) Perform() error {
	var err Errno
	if c.Result, c.secondResult, err = c.perform(c); err != 0 {
		return err
	}
	return nil
}
