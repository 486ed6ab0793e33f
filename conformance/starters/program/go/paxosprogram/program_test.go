package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

// These paths begin at your project's root, where paxcheck runs.
const (
	adapter = "paxosprogram/sample/adapter.go" // Yours lies in the package that starts a node.
	folder  = "paxosprogram"
)

// TestProgram injects faults into a simulated cluster. To keep a failure as a regression test, move
// paxos-failure.json into the folder paxos-schedules, beside this file.
func TestProgram(t *testing.T) {
	schedules, _ := filepath.Glob("paxos-schedules/[^.]*.json")
	for _, schedule := range schedules {
		t.Run(filepath.Base(schedule), func(t *testing.T) { drive(t, "--replay", filepath.Join(folder, schedule)) })
	}
	t.Run("search", func(t *testing.T) {
		// If your program has a fixed number of nodes, add "--nodes" and that number.
		drive(t, "--random-runs", "600", "--save", filepath.Join(folder, "paxos-failure.json"))
	})
}

func drive(t *testing.T, options ...string) {
	t.Helper()
	command := os.Getenv("PAXCHECK")
	if command == "" {
		command = "npx --no paxcheck"
	}
	arguments := []string{"-c", command + ` drive "$@"`, "sh", "--program", adapter, "--strict"}
	paxcheck := exec.Command("sh", append(arguments, options...)...)
	paxcheck.Dir = ".."
	paxcheck.Stderr = os.Stderr // It shows the progress.
	report, err := paxcheck.Output()
	if err != nil {
		t.Fatalf("paxcheck failed (%v)\n%s", err, report)
	}
	t.Logf("\n%s", report) // A pass names what it left untested. Go shows it with -v.
}
