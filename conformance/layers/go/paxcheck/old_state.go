//go:build paxcheck

package paxcheck

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
)

// oldState has the files that still hold content from before the test, by their place's path. One
// that the program both reads and changes is probably its state from a real run.
type oldState map[string]*oldFile

type oldFile struct {
	original          string
	isRead, isChanged bool
}

func (s oldState) add(path, original string) {
	if info, err := os.Stat(original); s[path] == nil && err == nil && info.Mode().IsRegular() && info.Size() > 0 {
		s[path] = &oldFile{original: original}
	}
}

func (s oldState) noteUse(path string, reads, changes bool) {
	file := s[path]
	if file == nil {
		return
	}
	file.isRead, file.isChanged = file.isRead || reads, file.isChanged || changes
	if file.isRead && file.isChanged {
		pattern := regexp.MustCompile(`\d+`).ReplaceAllString(spell(path), "*") // The nodes' files differ by a number.
		stopAtLimit(fmt.Sprintf("reads and changes %s, so that is probably state from a real run, with which every node "+
			"would start. Call node.Hide(%q) at the top of the adapter's Args or Start, and add any other files of that run. "+
			"If the nodes need it, call node.Copy(%q) instead.", file.original, pattern, spell(path)))
	}
}

// spell prefers a relative path, since only that is also looked for in the package's folder.
func spell(path string) string {
	relative, _ := filepath.Rel(project.path, path)
	return relative
}

func (s oldState) noteReplacement(path string) {
	s.noteUse(path, false, true)
	delete(s, path)
}
