//go:build paxcheck

package paxcheck

import (
	"cmp"
	"fmt"
	"internal/syscall/unix"
	"maps"
	"os"
	"path/filepath"
	"runtime"
	"syscall"
)

// layerDescriptor marks the layer's own changes of modes, owners and times, since the kernel refuses
// all others. It is never open, and an absolute path needs no folder.
const layerDescriptor = syscall.HostedDescriptor + 1

// exchangesNames is a flag of renameat2.
const exchangesNames = 0x2

// files answers the program's system calls on files, and keeps every change in the node's folder.
type files struct {
	overlay
	working place
	opened  map[int]openFile // by descriptor, even if that has been closed since
	journal *journal
}

type openFile struct {
	place
	realPath string
	flags    int
}

func newFiles(home string, removed map[string]bool) *files {
	panicOnError(os.Chdir(home))
	home, err := syscall.Getwd() // without symbolic links, as the system will report it
	panicOnError(err)
	f := &files{overlay{home, map[string]bool{}, oldState{}, fileTimes{}}, project, map[int]openFile{}, &journal{home: home}}
	maps.Copy(f.removed, removed)
	syscall.Hosted.List = func(folder int) (names []string, err error) {
		runtime.AsLayer(func() { names, err = f.list(f.placeOf(folder)) })
		return names, err
	}
	return f
}

// Copy gives the node its own copy of files or folders from before the test, which it may then read
// and change. After a restart, it leaves them as they are.
func (p *Process) Copy(paths ...string) {
	f := p.files
	for _, path := range paths {
		copied := f.locate(project, path)
		runtime.AsLayer(func() { panicOnError(f.copy(copied, needsTree)) })
		maps.DeleteFunc(f.oldState, func(path string, _ *oldFile) bool { return isWithin(copied.path, path) })
	}
	f.journal.add(unlisted)
}

// Hide hides the files and folders from before the test that match a pattern of filepath.Glob, such
// as the state of a real run. The node still sees those that it has written itself.
func (p *Process) Hide(patterns ...string) {
	for _, pattern := range patterns {
		hidden := p.files.locate(project, pattern)
		for index, original := range hidden.originals {
			var matches []string
			runtime.AsLayer(func() { matches, _ = filepath.Glob(original) })
			for _, match := range matches {
				if !filepath.IsAbs(pattern) {
					relative, _ := filepath.Rel(project.originals[index], match)
					match = project.join(relative).path
				}
				p.files.removed[match] = true
			}
		}
	}
}

// placeOf returns no path for something that is no file, such as a pipe.
func (f *files) placeOf(descriptor int) place {
	switch realPath := syscall.HostedPathOf(descriptor); {
	case realPath == f.opened[descriptor].realPath:
		return f.opened[descriptor].place
	case filepath.IsAbs(realPath):
		return f.locate(project, realPath)
	}
	return place{}
}

// A target is a place that a call names.
type target struct {
	place
	argument int // which has the path, or -1 if a descriptor alone names it
}

func (f *files) takeTarget(c *call) target {
	freezeIfExited()
	descriptor, path := unix.AT_FDCWD, ""
	if c.form != byPath {
		descriptor = c.takeNumber()
	}
	if c.form != byDescriptor {
		path = c.takeText()
	}
	start := f.working
	if descriptor != unix.AT_FDCWD && !filepath.IsAbs(path) {
		start = f.placeOf(descriptor)
	}
	switch {
	case path != "" && start.path != "":
		return target{f.locate(start, path), c.taken - 1}
	case path == "" && descriptor != unix.AT_FDCWD:
		return target{start, -1}
	}
	return target{argument: -1}
}

func (t target) redirect(c *call, realPath string) {
	if t.argument >= 0 {
		c.SetText(t.argument, realPath)
	}
}

// redirectToCopy prepares a call that changes the target.
func (f *files) redirectToCopy(c *call, t target, needed need) error {
	if t.argument < 0 {
		return syscall.ENOENT
	}
	t.redirect(c, f.own(t.place))
	return f.copy(t.place, needed)
}

func (f *files) inspect(c *call) error {
	f.times.stamp()
	if c.form != byDescriptor {
		t := f.takeTarget(c)
		t.redirect(c, f.find(t.place))
	}
	return c.Perform()
}

func (f *files) open(c *call) error {
	t, flags := f.takeTarget(c), c.takeNumber()
	c.SetArgument(c.taken-1, uintptr(flags&^synchronousFlags))
	if t.argument < 0 {
		return syscall.ENOENT
	} else if isDevice(t.path) {
		return f.openDevice(c, t)
	}
	reads, writes := flags&syscall.O_ACCMODE != syscall.O_WRONLY, flags&syscall.O_ACCMODE != syscall.O_RDONLY
	creates, truncates := flags&syscall.O_CREAT != 0, flags&syscall.O_TRUNC != 0

	realPath, own := f.find(t.place), f.own(t.place)
	info, missing := os.Stat(realPath)
	if missing == nil && realPath != own && !info.IsDir() && !info.Mode().IsRegular() {
		stopAtLimit(fmt.Sprintf("opens %s, a device, pipe or socket that is not its own. Give it a plain file for the test.", realPath))
	}
	// Nodes that lock a folder must not meet each other.
	if writes || creates || truncates || missing == nil && info.IsDir() {
		needed := needsContent
		if truncates && flags&syscall.O_EXCL == 0 {
			needed = needsName
		}
		if err := f.copy(t.place, needed); err != nil {
			return err
		}
		realPath = own
	} else if realPath != own {
		f.oldState.add(t.path, realPath)
	}
	t.redirect(c, realPath)
	if err := c.Perform(); err != nil {
		return err
	}

	f.opened[int(c.Result)] = openFile{t.place, realPath, flags}
	if missing != nil {
		f.times.noteEntry(own)
		f.listChange(int(c.Result), own, fileOperation{Do: "create"})
	} else if truncates {
		f.oldState.noteReplacement(t.path)
		f.times.noteChange(own)
		f.listChange(int(c.Result), own, fileOperation{Do: "truncate", Offset: new(int64)})
	}
	f.oldState.noteUse(t.path, reads, writes)
	return nil
}

func (f *files) create(c *call) error {
	t := f.takeTarget(c)
	if err := f.redirectToCopy(c, t, needsContent); err != nil {
		return err
	}
	if err := c.Perform(); err != nil {
		return err
	}
	own := f.own(t.place)
	f.times.noteEntry(own)
	if status := statusAt(own); isKind(status, syscall.S_IFDIR) {
		f.journal.addOn(own, status, fileOperation{Do: "mkdir"})
	} else {
		f.journal.addOn(own, status, fileOperation{Do: "create"})
	}
	return nil
}

func (f *files) link(c *call) error {
	if err := f.redirectToCopy(c, f.takeTarget(c), needsContent); err != nil {
		return err
	}
	return f.create(c)
}

func (f *files) rename(c *call) error {
	from, to := f.takeTarget(c), f.takeTarget(c)
	if err := cmp.Or(f.redirectToCopy(c, from, needsTree), f.redirectToCopy(c, to, needsTree)); err != nil {
		return err
	}
	f.times.stamp()
	status := statusAt(f.own(from.place))
	if err := c.Perform(); err != nil {
		return err
	}
	if isExchange := c.name == "renameat2" && c.takeNumber()&exchangesNames != 0; isExchange || f.showsOriginal(from.place) || f.showsOriginal(to.place) {
		f.journal.add(unlisted)
	} else if from.path != to.path {
		f.journal.addOn(f.own(from.place), status, fileOperation{Do: "rename", To: f.own(to.place)})
	}
	f.hide(from.place)
	f.hide(to.place)
	delete(f.times, f.own(to.place)) // The file itself is as old as it was.
	return nil
}

func (f *files) unlink(c *call) error {
	t := f.takeTarget(c)
	return f.remove(c, t, c.form == fromFolder && c.takeNumber()&unix.AT_REMOVEDIR != 0)
}

func (f *files) removeFolder(c *call) error { return f.remove(c, f.takeTarget(c), true) }

func (f *files) remove(c *call, t target, expectsFolder bool) error {
	needed := needsName
	if expectsFolder {
		if names, _ := f.list(t.place); len(names) > 0 && t.argument >= 0 {
			return syscall.ENOTEMPTY
		}
		needed = needsContent // A file stays.
	}
	if err := f.redirectToCopy(c, t, needed); err != nil {
		return err
	}
	status := statusAt(f.own(t.place))
	if err := c.Perform(); err != nil {
		return err
	}
	if f.showsOriginal(t.place) {
		f.journal.add(unlisted)
	} else {
		f.journal.addOn(f.own(t.place), status, fileOperation{Do: "remove"})
	}
	f.hide(t.place)
	return nil
}

func (f *files) truncate(c *call) error {
	t := f.takeTarget(c)
	if err := f.redirectToCopy(c, t, needsContent); err != nil {
		return err
	}
	if err := c.Perform(); err != nil {
		return err
	}
	if size := c.takeNumber(); size == 0 {
		f.oldState.noteReplacement(t.path)
	}
	f.oldState.noteUse(t.path, false, true)
	own := f.own(t.place)
	f.times.noteChange(own)
	status := statusAt(own)
	f.journal.addOn(own, status, fileOperation{Do: "truncate", Offset: &status.Size})
	return nil
}

// changeAttribute changes the node's copy, also if the program has opened the user's file.
func (f *files) changeAttribute(c *call, change func(own string) error) error {
	t := f.takeTarget(c)
	if isDevice(t.path) || c.form == byDescriptor && (t.path == "" || !exists(f.find(t.place))) {
		return nil // No one could see the change.
	} else if t.path == "" {
		return syscall.ENOENT
	}
	if err := f.copy(t.place, needsContent); err != nil {
		return err
	}
	f.times.stamp()
	return change(f.own(t.place))
}

func (f *files) changeMode(c *call) error {
	return f.changeAttribute(c, func(own string) error {
		return unix.Fchmodat(layerDescriptor, own, uint32(c.takeNumber()), 0)
	})
}

func (f *files) changeOwner(c *call) error {
	return f.changeAttribute(c, func(own string) error {
		user, group := c.takeNumber(), c.takeNumber()
		return unix.Fchownat(layerDescriptor, own, user, group, 0)
	})
}

func (f *files) changeTimes(c *call) error {
	return f.changeAttribute(c, func(own string) error {
		if c.Pointer(c.taken) == nil {
			f.times.noteChange(own)
		}
		return unix.Utimensat(layerDescriptor, own, (*[2]syscall.Timespec)(c.Pointer(c.taken)), 0)
	})
}

func (f *files) refuseChange(c *call) error {
	stopAtLimit(fmt.Sprintf("changes %s with the system call %s, which the host does not simulate. "+
		"Use a function of package os instead, or leave that out of the test.", f.takeTarget(c).path, c.name))
	return nil
}

func (f *files) changeWorkingFolder(c *call) error {
	t := f.takeTarget(c)
	if t.path == "" {
		return syscall.ENOENT
	}
	if err := f.enter(t.place); err != nil {
		return err
	}
	f.working = t.place
	return nil
}

// getWorkingFolder makes that folder, which most programs never need.
func (f *files) getWorkingFolder(c *call) error {
	if err := f.enter(f.working); err != nil {
		return err
	}
	return c.Perform()
}

func (f *files) enter(p place) error {
	if err := f.copy(p, needsContent); err != nil {
		return err
	}
	return syscall.Chdir(f.own(p))
}
