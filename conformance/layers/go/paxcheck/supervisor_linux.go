//go:build paxcheck

package paxcheck

import (
	"io"
	"os"
	"runtime"
	"syscall"
)

// A confined process cannot replace itself with a start that has another folder. The first process
// therefore stays unconfined, and only runs a child for each start.

const (
	supervisedSetting = "PAXCHECK_SUPERVISED"
	handOverPipe      = 3 // on which a child passes the unread input to its successor
	noNewPrivileges   = 38
)

// superviseStarts returns only in a process that is to run a node.
func superviseStarts() {
	if os.Getenv(supervisedSetting) != "" {
		syscall.Hosted.Replace = handOver
		return
	} else if !canRestrict() {
		return
	}
	// The children inherit from this thread, and end with it.
	runtime.LockOSThread()
	_, _, _ = syscall.RawSyscall6(syscall.SYS_PRCTL, noNewPrivileges, 1, 0, 0, 0, 0) // If it fails, so does confine.
	for unread := unreadInputVariable + "="; ; {
		var status syscall.WaitStatus
		if unread, status = runChild(unread); status.Signaled() {
			_ = syscall.Kill(syscall.Getpid(), status.Signal())
			os.Exit(128 + int(status.Signal()))
		} else if unread == "" {
			os.Exit(status.ExitStatus())
		}
	}
}

// runChild takes and returns the unread input as an entry of the environment.
func runChild(unread string) (stillUnread string, status syscall.WaitStatus) {
	var pipe [2]int
	panicOnError(syscall.Pipe2(pipe[:], syscall.O_CLOEXEC))
	// Unlike its path, this still names the program after another build.
	child, err := syscall.ForkExec("/proc/self/exe", ownArguments, &syscall.ProcAttr{
		Env:   append(ownEnvironment, supervisedSetting+"=1", unread),
		Files: []uintptr{0, 1, 2, handOverPipe: uintptr(pipe[1])},
		Sys:   &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL},
	})
	panicOnError(err)
	panicOnError(syscall.Close(pipe[1]))
	reader := os.NewFile(uintptr(pipe[0]), "pipe")
	defer reader.Close()
	handedOver, err := io.ReadAll(reader)
	panicOnError(err)
	_, err = syscall.Wait4(child, &status, 0, nil)
	panicOnError(err)
	return string(handedOver), status
}

// handOver ends this start. The host has put the unread input at the end of the environment.
func handOver(environment []string) error {
	if _, err := os.NewFile(handOverPipe, "pipe").WriteString(environment[len(environment)-1]); err != nil {
		return err
	}
	os.Exit(0)
	return nil
}
