package paxosvectors

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

const failuresShown = 3

// TestVectors replays each vector file against the adapters in adapter.go.
// Run it with -v to see the summaries: ended and skipped cases limit what a pass proves.
func TestVectors(t *testing.T) {
	folder := vectorFolder()
	entries, _ := os.ReadDir(folder)
	replayable := 0
	for _, entry := range entries {
		name, isJSON := strings.CutSuffix(entry.Name(), ".json")
		if !isJSON {
			continue
		}
		file, err := Load(filepath.Join(folder, entry.Name()))
		if err != nil {
			t.Fatal(err)
		}
		hasAdapter := adapters[file.Init.Role] != nil && slices.Contains(profiles, file.Init.Profile)
		if hasAdapter {
			replayable++
		}
		t.Run(name, func(t *testing.T) {
			if !hasAdapter {
				t.Skip("no adapter for this role and profile")
			}
			replay(t, file)
		})
	}
	if replayable == 0 {
		t.Fatalf("No vector files for the adapters in %s. %s", folder,
			"Set PAXOS_VECTORS, or run `paxcheck init --vectors`.")
	}
}

// vectorFolder returns $PAXOS_VECTORS, or else the nearest paxos-vectors/ above this package.
func vectorFolder() string {
	if folder := os.Getenv("PAXOS_VECTORS"); folder != "" {
		return folder
	}
	for parent, _ := os.Getwd(); ; parent = filepath.Dir(parent) {
		folder := filepath.Join(parent, "paxos-vectors")
		if info, err := os.Stat(folder); err == nil && info.IsDir() {
			return folder
		}
		if parent == filepath.Dir(parent) {
			return "paxos-vectors"
		}
	}
}

func replay(t *testing.T, file *File) {
	results, err := Run(file, adapters[file.Init.Role], abilities)
	if err != nil {
		t.Fatal(err)
	}
	counts := map[string]int{}
	for _, result := range results {
		counts[result.Status]++
		if result.Status == "failed" && counts["failed"] <= failuresShown {
			t.Error(describe(file, result))
		}
	}
	t.Logf("%s: %d completed, %d ended, %d skipped, %d failed",
		file.ID, counts["completed"], counts["ended"], counts["skipped"], counts["failed"])
	if counts["completed"] == 0 {
		t.Error("No case was completed.")
	}
}

func describe(file *File, failure Result) string {
	text := failure.ID
	if failure.Step > 0 {
		text += fmt.Sprintf("\nstep %d (%s) sent %s", failure.Step, failure.StepName, encode(failure.Message))
	}
	return fmt.Sprintf("%s\n[%s] %s", text, failure.Rule, file.Rules[failure.Rule])
}
