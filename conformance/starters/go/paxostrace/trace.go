// Package paxostrace logs what the nodes of a Paxos do, for `paxcheck check`: a file for each node, a line for each thing that it did.
package paxostrace

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"sync"
)

// Fields of a line, named as in the format paxos-trace.
type Fields map[string]any

// Log is the log of one node.
type Log struct {
	node  string
	file  *os.File
	mutex sync.Mutex
	count int
}

// Open begins the log of a node, or goes on with it after a restart. It panics if it cannot be written, as Event does.
func Open(folder, node string, nodes []string) *Log {
	path := filepath.Join(folder, node+".ndjson")
	before, _ := os.ReadFile(path)
	file, err := os.OpenFile(path, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o644)
	if err != nil {
		panic(err)
	}
	log := &Log{node: node, file: file, count: bytes.Count(before, []byte("\n")) - 1}
	if log.count >= 0 {
		return log
	}
	all := []Fields{}
	for _, id := range nodes {
		all = append(all, Fields{"id": id, "roles": []string{"acceptor", "leader", "learner"}}) // each "acceptor" counts in majorities
	}
	log.write(Fields{
		"format": "paxos-trace", "version": "1.6", "profile": "multi",
		"since":    0,      // logging begins with the run; if a node ran before, give the first new slot
		"id":       folder, // of the run: logs of several tests can be checked together
		"nodes":    all,
		"quorums":  Fields{"kind": "majority"},
		"ballots":  Fields{"kind": "integer"}, // or "pair": [counter, node]
		"order":    "per-node",
		"complete": []string{"prepare", "promise", "accept", "accepted", "applied", "snapshot"}, // without the kinds that you do not log
		"durable":  "before-send",
		"noop":     "no-op",
		"source":   Fields{"implementation": "my-paxos"},
		// "exceptions": []string{}, // enable for textbook Paxos, with version 1.10
	})
	return log
}

// Event logs one thing that the node did. Call it with each promise and each vote once that is saved, before it is sent.
func (log *Log) Event(kind string, fields Fields) {
	log.mutex.Lock()
	defer log.mutex.Unlock()
	line := Fields{"at": log.node, "i": log.count, "kind": kind}
	for name, value := range fields {
		line[name] = value
	}
	log.write(line)
}

func (log *Log) write(line Fields) {
	text, err := json.Marshal(line)
	if err == nil {
		_, err = log.file.Write(append(text, '\n'))
	}
	if err != nil {
		panic(err)
	}
	log.count++
}

// Folder creates an empty folder for one test's trace, under $PAXCHECK_TRACES or in a temporary folder. A repeated name gets a number.
func Folder(name string) string {
	root := os.Getenv("PAXCHECK_TRACES")
	var err error
	if root == "" {
		root, err = os.MkdirTemp("", "paxos-")
	} else {
		err = os.MkdirAll(root, 0o755)
	}
	if err != nil {
		panic(err)
	}
	base := filepath.Join(root, regexp.MustCompile(`[^\w-]`).ReplaceAllString(name, "_"))
	for folder, number := base, 2; ; number++ {
		if err := os.Mkdir(folder, 0o755); err == nil {
			return folder
		} else if !os.IsExist(err) {
			panic(err)
		}
		folder = fmt.Sprintf("%s-%d", base, number)
	}
}

// T is the part of *testing.T that Check needs, so that production code does not import testing.
type T interface {
	Helper()
	Logf(format string, args ...any)
	Fatalf(format string, args ...any)
}

// Check fails the test with paxcheck's report unless the trace conforms. --strict assumes that every event was logged.
func Check(t T, folder string) {
	t.Helper()
	command := os.Getenv("PAXCHECK")
	if command == "" {
		command = "npx --no paxcheck"
	}
	process := exec.Command("sh", "-c", command+` check --strict "$0"`, folder)
	if runtime.GOOS == "windows" {
		// Only cmd finds npx.cmd. The variable keeps the quotes from being escaped.
		process = exec.Command("cmd", "/C", "%PAXCHECK_LINE%")
		process.Env = append(os.Environ(), "PAXCHECK_LINE="+command+` check --strict "`+folder+`"`)
	}
	report, err := process.CombinedOutput()
	if err != nil {
		t.Fatalf("paxcheck failed (%v)\n%s", err, report)
	}
	t.Logf("\n%s", report) // A pass names what it left untested. Go shows it with -v.
}
