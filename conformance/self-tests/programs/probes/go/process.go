package main

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"strconv"
	"syscall"
	"time"
)

const arrivalTime = 100 * time.Millisecond

var (
	signalsByName = map[string]syscall.Signal{"0": 0, "TERM": syscall.SIGTERM, "USR1": syscall.SIGUSR1}
	caught        = make(chan os.Signal, 1)
)

// processOperations concern the probe's clock, and the signals that it sends to itself.
var processOperations = map[string]func(argument string) string{
	"sleep": func(ms string) string {
		duration, _ := time.ParseDuration(ms + "ms")
		time.Sleep(duration)
		return "ok"
	},
	"measure": func(string) string {
		start := time.Now()
		_, _ = os.Stat(strconv.Itoa(os.Getpid()))
		return fmt.Sprint(time.Since(start).Microseconds() > 0 && time.Now().UnixNano() > start.UnixNano())
	},
	"waits_in_full": func(string) string {
		return fmt.Sprint(waitsInFull(time.Sleep), waitsInFull(waitForContext))
	},
	"catch": func(name string) string {
		signal.Notify(caught, signalsByName[name])
		return "ok"
	},
	"stop_catching": func(string) string {
		signal.Stop(caught)
		return "ok"
	},
	"ignore": func(name string) string {
		signal.Ignore(signalsByName[name])
		return "ok"
	},
	"raise": func(name string) string {
		raise(name)
		select {
		case number := <-caught:
			return number.String()
		case <-time.After(arrivalTime):
			return "nothing"
		}
	},
	"raise_in_context": func(name string) string {
		signalled, stop := signal.NotifyContext(context.Background(), signalsByName[name])
		defer stop()
		raise(name)
		<-signalled.Done()
		return "ok"
	},
}

func raise(name string) {
	self, err := os.FindProcess(os.Getpid())
	if err == nil {
		err = self.Signal(signalsByName[name])
	}
	if err != nil {
		panic(err)
	}
}

func waitForContext(timeout time.Duration) {
	waiting, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	<-waiting.Done()
}

// waitsInFull reads the clock often before the wait, as a program that logs does.
func waitsInFull(wait func(time.Duration)) bool {
	const timeout = 5 * time.Millisecond
	var start time.Time
	for range 100 {
		start = time.Now()
	}
	wait(timeout)
	return time.Since(start) >= timeout && time.Since(start.Round(0)) >= timeout
}
