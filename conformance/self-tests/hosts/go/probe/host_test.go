package main

// What only the Go host has to handle: package time, mutexes and frozen goroutines.

import (
	"bytes"
	"encoding/json"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"
)

func TestMain(m *testing.M) {
	if os.Args[len(os.Args)-1] == "serve" {
		main()
	}
	m.Run()
}

var newRun = Fields{"command": "init"}

func propose(steps ...step) Fields { return Fields{"command": "propose", "value": steps} }
func fire(timer string) Fields     { return Fields{"command": "fire", "timer": timer} }

type outcome struct {
	notes  []int64
	timers []string
	stderr string
	limit  string
}

func play(commands ...Fields) (result outcome) {
	var input, stderr bytes.Buffer
	for _, command := range commands {
		command["node"] = "n1"
		panicOnError(json.NewEncoder(&input).Encode(command))
	}
	process := exec.Command(os.Args[0], "serve")
	process.Stdin, process.Stderr = &input, &stderr
	output, _ := process.Output()
	for line := range bytes.Lines(output) {
		answer := Decode[struct {
			Out    []struct{ Message any }
			Timers []timerRequest
			Error  struct {
				Message   string
				HostLimit bool
			}
		}](line)
		if answer.Error.HostLimit {
			result.limit = answer.Error.Message
		}
		for _, sent := range answer.Out {
			number, _ := sent.Message.(float64)
			result.notes = append(result.notes, int64(number))
		}
		for _, timer := range answer.Timers {
			result.timers = append(result.timers, timer.ID)
		}
	}
	result.stderr = stderr.String()
	return result
}

func TestPackageTimeFollowsTheVirtualClock(t *testing.T) {
	now := step{Do: "now"}
	sleep := step{Do: "go", Steps: []step{{Do: "time.Sleep", Ms: 30}, now}}
	for _, c := range []struct {
		wait  step
		timer string
	}{
		{sleep, tickTimer},
		{sleep, leapTimer},
		{step{Do: "time.AfterFunc", Ms: 30, Steps: []step{now}}, leapTimer},
	} {
		got := play(newRun, propose(now, c.wait), fire(c.timer), fire(c.timer))
		if !slices.Contains(got.timers, c.timer) || len(got.notes) != 2 || got.notes[1]-got.notes[0] != 30 {
			t.Errorf("%s must wake %s after 30 ms: %+v", c.timer, c.wait.Do, got)
		}
	}
}

func TestSkipReachesATimerBehindOutputs(t *testing.T) {
	backOff := step{Do: "setTimer", Name: "a", Ms: 1050, Steps: []step{{Do: "send", To: "n3", Body: encodeJSON(1)}}}
	skip := Fields{"command": "fire", "timer": "a", "elapsed": 1050}
	if got := play(newRun, propose(backOff, step{Do: "beat", Ms: 100}), skip); !slices.Contains(got.notes, 1) {
		t.Errorf("the timer must run: %+v", got)
	}
}

func TestMutexHeldAcrossAWaitIsExplained(t *testing.T) {
	lock := step{Do: "lock"}
	got := play(newRun, propose(lock, step{Do: "sleep", Ms: 100}), propose(lock))
	if !strings.Contains(got.limit, "n1 waits for a mutex at") || !strings.Contains(got.limit, "main.go:") {
		t.Errorf("expected the node and line, got %+v", got)
	}
}

func TestWaitForAPackageChannelIsExplained(t *testing.T) {
	got := play(newRun, propose(step{Do: "awaitPackageChannel"}))
	if !strings.Contains(got.limit, "main.go:") || !strings.Contains(got.limit, `"cluster": false`) {
		t.Errorf("expected the line and the option, got %+v", got)
	}
}

func TestAdviceOnAHeldMutexWorks(t *testing.T) {
	now, sleep := step{Do: "now"}, step{Do: "sleep", Ms: 100}
	for _, c := range []struct {
		advice  string
		request Fields
		delayMs int64
	}{
		{"unlock first", propose(step{Do: "lock"}, now, step{Do: "unlock"}, sleep), 0},
		{"use a channel", propose(step{Do: "withChannelLock", Steps: []step{now, sleep}}), 100},
	} {
		got := play(newRun, c.request, c.request, fire("sleep:1"))
		if len(got.notes) != 2 || got.notes[1]-got.notes[0] != c.delayMs {
			t.Errorf("%s: the second request must get the lock after %d ms: %+v", c.advice, c.delayMs, got)
		}
	}
}

func TestFrozenGoroutinesDoNotPileUp(t *testing.T) {
	const runs = 5000
	run := []Fields{newRun, propose(step{Do: "countGoroutines"}, step{Do: "time.Sleep", Ms: 1})}
	got := play(slices.Repeat(run, runs)...)
	if len(got.notes) != runs {
		t.Fatalf("%d of %d runs were answered: %s", len(got.notes), runs, got.stderr)
	}
	if most := slices.Max(got.notes); most > runs/2 {
		t.Errorf("%d goroutines exist at once", most)
	}
}

var (
	bubbleStartMs = time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC).UnixMilli()
	noteTime      = step{Do: "now"}
)

func initAt(nowMs int) Fields { return Fields{"command": "init", "now": nowMs, "elapsed": 1} }

func after(elapsed time.Duration, command Fields) Fields {
	command["elapsed"] = elapsed.Milliseconds()
	return command
}

func every100Ms(steps ...step) Fields {
	return after(0, propose(step{Do: "time.Tick", Ms: 100, Steps: steps}))
}

func TestDriftingClockIsExactAndNamedTimersAreLate(t *testing.T) {
	got := play(initAt(5000), every100Ms(noteTime),
		after(0, propose(step{Do: "setTimer", Name: "a", Ms: 50, Steps: []step{noteTime}})),
		after(250*time.Millisecond, propose(noteTime)),
		after(0, fire(leapTimer)),
		after(7*time.Millisecond, fire("a")),
		Fields{"command": "crash"}, initAt(9000), after(0, propose(noteTime)))
	for index := range got.notes {
		got.notes[index] -= bubbleStartMs
	}
	if want := []int64{5100, 5200, 5250, 5257, 9000}; !slices.Equal(got.notes, want) {
		t.Errorf("expected the times %v, got %+v", want, got)
	}
}

func TestLongJumpLosesMessages(t *testing.T) {
	const jump = 10 * time.Minute
	for _, work := range []step{noteTime, {Do: "call", To: "n2", Ms: 50}} {
		got := play(initAt(0), every100Ms(work), after(jump, propose(noteTime)))
		if !slices.Contains(got.notes, bubbleStartMs+jump.Milliseconds()) || len(got.notes)+len(got.timers) > 2*maxBacklog {
			t.Errorf("%s: %d messages and %d timers. %s", work.Do, len(got.notes), len(got.timers), got.limit)
		}
	}
}

func TestImpossibleJumpIsExplained(t *testing.T) {
	for jump, work := range map[time.Duration][]step{
		100_000 * time.Hour: nil,
		time.Minute:         {{Do: "event", Kind: strings.Repeat("long", 500)}},
	} {
		got := play(initAt(0), every100Ms(work...), after(jump, propose()))
		if !strings.Contains(got.limit, "n1 cannot follow a jump of its clock by "+jump.String()) {
			t.Errorf("expected advice on a jump by %v, got %+v", jump, got)
		}
	}
}
