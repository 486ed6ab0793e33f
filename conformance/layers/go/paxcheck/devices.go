//go:build paxcheck

package paxcheck

import (
	"os"
	"runtime"
	"slices"
	"syscall"
	"unsafe"
)

// Devices are no files, so a node has no copy of one, and stores nothing by writing to it.

var harmlessDevices = []string{os.DevNull, "/dev/zero", "/dev/random", "/dev/urandom"}

func isDevice(path string) bool {
	return slices.Contains(harmlessDevices, path) || syscall.IsScreen(path)
}

func isRandomDevice(path string) bool { return path == "/dev/random" || path == "/dev/urandom" }

// openDevice gets a screen only if the program bypasses package os, which passes on its lines.
func (f *files) openDevice(c *call, t target) error {
	realPath := t.path
	if syscall.IsScreen(realPath) {
		realPath = os.DevNull // Standard output carries the answers.
	}
	t.redirect(c, realPath)
	if err := c.Perform(); err != nil {
		return err
	}
	f.opened[int(c.Result)] = openFile{place: t.place, realPath: realPath}
	return nil
}

// read draws the bytes of a random device from the seed.
func (f *files) read(c *call) error {
	descriptor := c.takeNumber()
	if err := c.Perform(); err != nil {
		return err
	}
	// The descriptor may have been closed, and now belong to a pipe.
	if isRandomDevice(f.opened[descriptor].realPath) && isRandomDevice(syscall.HostedPathOf(descriptor)) {
		for index := range c.Result {
			drawn := byte(runtime.SeededNumber())
			*(*byte)(unsafe.Add(c.Pointer(1), index)) = drawn
		}
	}
	return nil
}
