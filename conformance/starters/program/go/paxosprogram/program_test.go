package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

// programFolder holds the package to which adapter.go is added. Yours may be "..", or "../cmd/server".
const programFolder = "./sample"

// TestProgram injects faults into a simulated cluster. To keep a failure as a regression test, move
// paxos-failure.json into the folder paxos-schedules, beside this file.
func TestProgram(t *testing.T) {
	folder, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	// A report repeats this command, so it must work after the test, and from any folder.
	program := []string{"go", "run", "-C", folder, "./repeatable", "program", programFolder}
	// Without input the node exits at once, and Go's cache keeps the build.
	output, err := exec.Command(program[0], program[1:]...).CombinedOutput()
	if err != nil {
		t.Fatalf("cannot build and start the program (%v)\n%s", err, output)
	}
	if len(output) > 0 {
		t.Logf("%s", output)
	}
	schedules, _ := filepath.Glob("paxos-schedules/[^.]*.json")
	for _, schedule := range schedules {
		t.Run(filepath.Base(schedule), func(t *testing.T) { drive(t, program, "--replay", filepath.Join(folder, schedule)) })
	}
	t.Run("search", func(t *testing.T) {
		// If your program has a fixed number of nodes, add "--nodes" and that number.
		failure := filepath.Join(folder, "paxos-failure.json")
		drive(t, program, "--random-runs", "600", "--max-schedules", "120", "--save", failure)
	})
}

func drive(t *testing.T, program []string, options ...string) {
	t.Helper()
	command := os.Getenv("PAXCHECK")
	if command == "" {
		command = "npx --no paxcheck"
	}
	arguments := append([]string{"-c", command + ` drive --role cluster --strict "$@"`, "sh"}, options...)
	paxcheck := exec.Command("sh", append(append(arguments, "--"), program...)...)
	paxcheck.Stderr = os.Stderr // It shows the progress.
	report, err := paxcheck.Output()
	if err != nil {
		t.Fatalf("paxcheck failed (%v)\n%s", err, report)
	}
	t.Logf("\n%s", report) // A pass names what it left untested. Go shows it with -v.
}
