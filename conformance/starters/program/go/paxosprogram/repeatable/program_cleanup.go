//go:build linux || darwin

package main

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"slices"
	"strconv"
	"syscall"
	"time"
)

// withScratch gives a build a folder within builds, and removes it even if the build is interrupted.
// What a killed build has left is removed by the next one that runs alone.
func withScratch(builds string, build func(interruption context.Context, scratch string) error) error {
	signals := slices.DeleteFunc([]os.Signal{syscall.SIGINT, syscall.SIGTERM, syscall.SIGHUP}, signal.Ignored) // as by nohup
	interruption, stop := signal.NotifyContext(context.Background(), signals...)
	defer stop()
	go stopWithParent(interruption, stop)
	if err := os.MkdirAll(builds, 0o755); err != nil {
		return err
	}
	lock, err := os.Open(builds)
	if err != nil {
		return err
	}
	defer lock.Close()
	if syscall.Flock(int(lock.Fd()), syscall.LOCK_EX|syscall.LOCK_NB) == nil {
		abandoned, _ := lock.Readdirnames(0)
		for _, name := range abandoned {
			_ = os.RemoveAll(filepath.Join(builds, name))
		}
	}
	_ = syscall.Flock(int(lock.Fd()), syscall.LOCK_SH) // Where locks fail, no one removes anything.
	scratch, err := os.MkdirTemp(builds, "")
	if err != nil {
		return err
	}
	defer os.RemoveAll(scratch)
	if err = build(interruption, scratch); interruption.Err() != nil {
		return errors.New("The build was interrupted.")
	}
	return err
}

// stopWithParent notices the end of `go run`, which passes no signal on.
func stopWithParent(running context.Context, stop func()) {
	for parent := os.Getppid(); running.Err() == nil; time.Sleep(100 * time.Millisecond) {
		if os.Getppid() != parent {
			stop()
		}
	}
}

// killWithCompilers ends a go command. It stays in our process group, so that it dies with that too.
func killWithCompilers(command *os.Process) error {
	if err := command.Signal(syscall.SIGSTOP); err != nil {
		return err
	}
	_ = exec.Command("pkill", "-KILL", "-P", strconv.Itoa(command.Pid)).Run() // Otherwise each finishes its package.
	return command.Kill()
}
