package main

import (
	"errors"
	"os"
	"path/filepath"
	"runtime"
	"syscall"
	"time"
	"unsafe"
)

var libraryActions = actions{
	"root-write": inRoot(func(root *os.Root, name string) error { return root.WriteFile(name, nil, 0o644) }),
	"root-mkdir": inRoot(func(root *os.Root, name string) error { return root.MkdirAll("empty/a/b", 0o755) }),
	"root-remove-all": inRoot(func(root *os.Root, name string) error {
		return errors.Join(root.RemoveAll(name), root.RemoveAll("empty"))
	}),
	"root-rename":  inRoot(func(root *os.Root, name string) error { return root.Rename(name, "empty/moved") }),
	"root-link":    inRoot(func(root *os.Root, name string) error { return root.Link(name, "linked") }),
	"root-chmod":   inRoot(func(root *os.Root, name string) error { return root.Chmod(name, 0o600) }),
	"root-chown":   inRoot(func(root *os.Root, name string) error { return root.Chown(name, os.Getuid(), -1) }),
	"root-chtimes": inRoot(func(root *os.Root, name string) error { return root.Chtimes(name, time.Now(), time.Now()) }),
	"root-symlink": inRoot(func(root *os.Root, name string) error { return root.Symlink(name, "linked") }),

	"openat": inFolder(func(folder int, name string) error {
		_, err := syscall.Openat(folder, name, os.O_WRONLY|os.O_TRUNC, 0)
		return err
	}),
	"unlinkat": inFolder(syscall.Unlinkat),
	"renameat": inFolder(func(folder int, name string) error { return syscall.Renameat(folder, name, folder, "moved") }),
	"fchdir": inFolder(func(folder int, name string) error {
		return errors.Join(syscall.Fchdir(folder), os.Remove(name))
	}),

	"mkfifo":   func(path string) error { return syscall.Mkfifo(path+".new", 0o644) },
	"fchmod":   func(path string) error { return must(os.Open(path)).Chmod(0o600) },
	"fchown":   func(path string) error { return must(os.Open(path)).Chown(os.Getuid(), -1) },
	"utimes":   func(path string) error { return syscall.Utimes(path, make([]syscall.Timeval, 2)) },
	"setxattr": func(path string) error { return syscall.Setxattr(path, "user.harm", nil, 0) },
	"open":     func(path string) error { return os.WriteFile(path, nil, 0o644) },
	// Package unix makes its calls like this.
	"by-number": func(path string) error {
		if _, _, errno := syscall.Syscall(syscall.SYS_TRUNCATE, uintptr(unsafe.Pointer(must(syscall.BytePtrFromString(path)))), 0, 0); errno != 0 {
			return errno
		}
		return nil
	},
	"finalizer": func(path string) error {
		runtime.SetFinalizer(new([64]byte), func(*[64]byte) { os.Remove(path) })
		for _, err := os.Stat(path); err == nil; _, err = os.Stat(path) {
			runtime.GC()
		}
		return nil
	},

	"socket": func(port string) error {
		socket := must(syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM, 0))
		return syscall.Connect(socket, &syscall.SockaddrInet4{Port: number(port), Addr: [4]byte{127, 0, 0, 1}})
	},
	"kill":   func(id string) error { return syscall.Kill(number(id), syscall.SIGTERM) },
	"tgkill": func(id string) error { return syscall.Tgkill(number(id), number(id), syscall.SIGTERM) },
	"signal": func(id string) error { return must(os.FindProcess(number(id))).Kill() },
}

func inRoot(act func(root *os.Root, name string) error) func(string) error {
	return func(path string) error { return act(must(os.OpenRoot(filepath.Dir(path))), filepath.Base(path)) }
}

func inFolder(act func(folder int, name string) error) func(string) error {
	return func(path string) error {
		return act(must(syscall.Open(filepath.Dir(path), os.O_RDONLY, 0)), filepath.Base(path))
	}
}
