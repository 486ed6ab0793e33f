//go:build paxcheck

package paxcheck

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
)

// outsideFolder, within the node's folder, holds what it writes to other places.
const outsideFolder = ".outside"

// files lets a program read the user's files, and keeps all its writes in the node's folder.
type files struct {
	home, working string
	borrowed      map[string]string // the user's files that it has read, by the path of its own
	removed       []string          // paths at which the user's files no longer show
	isBusy        bool              // whether a system call is made here, and not by the program
}

func confineFiles(home string, removed []string) *files {
	f := &files{isBusy: true, borrowed: map[string]string{}, removed: removed}
	syscall.Hosted.PathToOpen = func(path string, flags int) string {
		return f.translate(path, func(own, original string) string { return f.chooseToOpen(own, original, flags) })
	}
	syscall.Hosted.PathToInspect = func(path string) string { return f.translate(path, chooseExisting) }
	syscall.Hosted.PathToChange = func(path string) string { return f.translate(path, f.chooseCopy) }
	syscall.Hosted.PathToRemove = func(path string) string { return f.translate(path, f.chooseToRemove) }
	syscall.Hosted.ChangeDirectory = f.changeDirectory
	panicOnError(os.Chdir(home))
	home, err := syscall.Getwd() // without symbolic links, as the program will see it
	panicOnError(err)
	f.home, f.working, f.isBusy = home, home, false
	return f
}

func exists(path string) bool {
	var status syscall.Stat_t
	return syscall.Lstat(path, &status) == nil
}

func isWithin(folder, path string) bool {
	return path == folder || strings.HasPrefix(path, folder+"/")
}

// translate chooses between the node's own path and the user's.
func (f *files) translate(path string, choose func(own, original string) string) string {
	if f.isBusy || path == "" {
		return path
	}
	freezeIfExited()
	f.isBusy = true
	defer func() { f.isBusy = false }()
	own, original := f.locate(path)
	if slices.ContainsFunc(f.removed, func(removed string) bool { return isWithin(removed, own) }) {
		original = own
	}
	return choose(own, original)
}

func (f *files) locate(path string) (own, original string) {
	own = filepath.Clean(path)
	if !filepath.IsAbs(path) {
		own = filepath.Join(f.working, path)
	} else if isWithin(process.Dir, own) {
		own = f.home + strings.TrimPrefix(own, process.Dir)
	}
	if original, isOutside := strings.CutPrefix(own, filepath.Join(f.home, outsideFolder)+"/"); isOutside {
		return own, "/" + original
	}
	original = own
	if isWithin(f.home, own) || !filepath.IsAbs(path) && isWithin(f.home, f.working) {
		relative, _ := filepath.Rel(f.home, own)
		original = findInSources(relative)
	}
	if !isWithin(f.home, own) {
		own = filepath.Join(f.home, outsideFolder, original)
	}
	return own, original
}

// findInSources prefers the first folder that has the file, and then one that has its parent.
func findInSources(relative string) string {
	for _, wanted := range []string{relative, filepath.Dir(relative)} {
		for _, folder := range sourceFolders {
			if exists(filepath.Join(folder, wanted)) {
				return filepath.Join(folder, relative)
			}
		}
	}
	return filepath.Join(sourceFolders[0], relative)
}

func chooseExisting(own, original string) string {
	if !exists(own) && exists(original) {
		return original
	}
	return own
}

func (f *files) chooseToOpen(own, original string, flags int) string {
	const writes = syscall.O_WRONLY | syscall.O_RDWR | syscall.O_CREAT | syscall.O_TRUNC
	if original == os.DevNull {
		return original
	} else if flags&writes == 0 {
		path := chooseExisting(own, original)
		if info, err := os.Stat(path); path != own && err == nil && !info.IsDir() {
			f.borrowed[own] = original
		}
		return path
	}
	if flags&syscall.O_CREAT != 0 {
		return f.chooseOwn(own, original)
	}
	return f.chooseCopy(own, original)
}

// chooseCopy serves a call that needs the file to exist.
func (f *files) chooseCopy(own, original string) string {
	f.chooseOwn(own, original)
	if info, err := os.Stat(original); err == nil && info.Mode().IsRegular() && !exists(own) {
		if content, err := os.ReadFile(original); err == nil {
			panicOnError(os.WriteFile(own, content, 0o644))
		}
	}
	return own
}

func (f *files) chooseOwn(own, original string) string {
	if borrowed, found := f.borrowed[own]; found {
		f.isBusy = false
		stopAtLimit("reads " + borrowed + " and then changes it, so it is probably state from a real run, " +
			"with which every node would start. Move it away, or let the adapter's Args write the node's own copy.")
	}
	if !exists(filepath.Dir(own)) && exists(filepath.Dir(original)) {
		_ = os.MkdirAll(filepath.Dir(own), 0o755) // The program's own call reports a failure.
	}
	return own
}

// chooseToRemove hides the user's file or folder, and puts one there for the call to remove.
func (f *files) chooseToRemove(own, original string) string {
	f.chooseCopy(own, original)
	if original != own && exists(original) {
		if f.removed = append(f.removed, own); !exists(own) {
			_ = os.WriteFile(own, nil, 0o644)
		}
	}
	return own
}

func (f *files) changeDirectory(path string) (err error) {
	if f.isBusy {
		return syscall.Chdir(path)
	}
	f.translate(path, func(own, original string) string {
		if info, problem := os.Stat(original); problem == nil && info.IsDir() {
			_ = os.MkdirAll(own, 0o755)
		}
		if err = syscall.Chdir(own); err == nil {
			f.working = own
		}
		return own
	})
	return err
}
