//go:build paxcheck

package paxcheck

import (
	"cmp"
	"runtime"
	"strings"
	"syscall"
	"unicode/utf8"
)

const (
	maxListedOperations = 2000
	maxListedBytes      = 256 << 10
)

// A fileOperation is an entry of an answer's files, as spec/driver-protocol.md defines it.
type fileOperation struct {
	Do     string `json:"do"`
	Path   string `json:"path,omitempty"`
	To     string `json:"to,omitempty"`
	Offset *int64 `json:"offset,omitempty"`
	Data   []byte `json:"data,omitempty"`
	At     string `json:"at,omitempty"`
	Out    int    `json:"out"`
	Events int    `json:"events"`
}

var unlisted = fileOperation{Do: "unlisted"}

// A journal lists a step's operations on the node's files, from which paxcheck learns what a crash keeps.
type journal struct {
	home                         string
	hasSearchedSyncs, hidesSyncs bool // see mayHideSyncs

	operations   []fileOperation
	dataBytes    int
	isIncomplete bool // whether the whole step counts as unlisted
}

// mayHideSyncs reports whether the program may sync without the layer's knowledge. On Linux, package
// unix makes one sync in assembly, where nothing intercepts it. The search for it is slow.
func (j *journal) mayHideSyncs() bool {
	if !j.hasSearchedSyncs {
		j.hasSearchedSyncs = true
		j.hidesSyncs = runtime.GOOS == "linux" && runtime.HasFunction("golang.org/x/sys/unix.Sync")
	}
	return j.hidesSyncs
}

func isKind(status syscall.Stat_t, kind uint32) bool {
	return uint32(status.Mode)&syscall.S_IFMT == kind
}

// covers reports whether a file or folder with this real path and status is the node's own.
func (j *journal) covers(realPath string, status syscall.Stat_t) bool {
	return isWithin(j.home, realPath) && status.Nlink > 0 && (isKind(status, syscall.S_IFREG) || isKind(status, syscall.S_IFDIR))
}

// addOn takes real paths, also in To. A file that has further names, or has lost the one under which
// it was opened, has no single path to list.
func (j *journal) addOn(realPath string, status syscall.Stat_t, operation fileOperation) {
	switch {
	case !j.covers(realPath, status):
	case isKind(status, syscall.S_IFREG) && status.Nlink > 1, strings.HasSuffix(realPath, " (deleted)"), !utf8.ValidString(realPath + operation.To):
		j.add(unlisted)
	default:
		operation.Path = cmp.Or(j.relative(realPath), ".")
		operation.To = j.relative(operation.To)
		j.add(operation)
	}
}

func (j *journal) relative(realPath string) string {
	return strings.TrimPrefix(strings.TrimPrefix(realPath, j.home), "/")
}

func (j *journal) add(operation fileOperation) {
	j.dataBytes += len(operation.Data)
	if j.mayHideSyncs() || len(j.operations) == maxListedOperations || j.dataBytes > maxListedBytes {
		j.isIncomplete = true
	}
	if !j.isIncomplete {
		operation.At, operation.Events = programLine(), len(process.host.events)
		j.operations = append(j.operations, operation)
	}
}

// position is the number of operations that precede whatever the program does next.
func (j *journal) position() int { return len(j.operations) }

// excuse covers a task that gives the node files, which no crash may take away.
func (j *journal) excuse(task func()) {
	before := j.position()
	if task(); j.position() > before {
		j.isIncomplete = true
	}
}

// appendFiles ends the step. The host has sorted its messages by recipient, so one counts as sent
// before an operation only if all before it in the answer do too. A crash merely loses the others.
func (j *journal) appendFiles(answer []byte, outbox []outgoingMessage) []byte {
	defer func() { j.operations, j.dataBytes, j.isIncomplete = nil, 0, false }()
	if len(j.operations) == 0 && !j.isIncomplete {
		return answer
	}
	sent := 0
	for index := range j.operations {
		for sent < len(outbox) && outbox[sent].fileOperations <= index {
			sent++
		}
		j.operations[index].Out = sent
	}
	const field = `,"files":`
	list := encodeJSON(j.operations)
	if j.isIncomplete || len(answer)+len(field)+len(list)+len("}\n") >= maxAnswerBytes {
		list = encodeJSON([]fileOperation{unlisted})
	}
	return append(append(answer, field...), list...)
}
