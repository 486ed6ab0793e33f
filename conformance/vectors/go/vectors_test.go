package paxosvectors

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// TestVectors replays each vector file against the adapters in adapter.go.
// Run it with -v to see the summaries: ended and skipped cases limit what a pass proves.
func TestVectors(t *testing.T) {
	folder := vectorFolder()
	var replayable []*File
	for _, name := range vectorFileNames(folder) {
		file, err := Load(filepath.Join(folder, name))
		if err != nil {
			t.Fatal(err)
		}
		hasAdapter := adapters[file.Init.Role] != nil && slices.Contains(profiles, file.Init.Profile)
		if hasAdapter {
			replayable = append(replayable, file)
		}
		t.Run(strings.TrimSuffix(name, ".json"), func(t *testing.T) {
			if !hasAdapter {
				t.Skip("no adapter for this role and profile")
			}
			Replay(t, file, adapters[file.Init.Role], abilities)
		})
	}
	if len(replayable) == 0 {
		t.Fatalf("No vector files for the adapters in %s. %s", folder,
			"Set PAXOS_VECTORS, or run `paxcheck init --vectors`.")
	}
	ReportSkips(t, replayable, abilities)
}

func vectorFileNames(folder string) []string {
	names, _ := fs.Glob(os.DirFS(folder), "[^.]*.json")
	colocated, _ := fs.Glob(os.DirFS(folder), "colocated/[^.]*.json")
	return append(names, colocated...)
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
