package main

import (
	"encoding/binary"
	"fmt"
	"os"
	"runtime"
	"syscall"
	"unsafe"
)

const (
	workingFolder = -100

	pidfdSendSignal, pidfdOpen    = 424, 434
	createRuleset, restrictThread = 444, 446
)

// systemCall stands for any code that bypasses the layer.
func systemCall(trap, a1, a2, a3, a4, a5 uintptr) (result int)

var kept [][]byte

// raw takes numbers, and texts that it passes by their address.
func raw(trap uintptr, arguments ...any) (int, error) {
	var words [5]uintptr
	for index, argument := range arguments {
		if text, isText := argument.(string); isText {
			kept = append(kept, []byte(text+"\x00"))
			words[index] = uintptr(unsafe.Pointer(&kept[len(kept)-1][0]))
		} else {
			words[index] = uintptr(argument.(int))
		}
	}
	result := systemCall(trap, words[0], words[1], words[2], words[3], words[4])
	if result < 0 {
		return 0, syscall.Errno(-result)
	}
	return result, nil
}

func try(trap uintptr, arguments ...any) error {
	_, err := raw(trap, arguments...)
	return err
}

const terminate = int(syscall.SIGTERM)

var rawActions = actions{
	"write": overwrite,
	"create": func(path string) error {
		return try(syscall.SYS_OPENAT, workingFolder, path+".new", os.O_CREATE, 0o644)
	},
	"mkdir":   func(path string) error { return try(syscall.SYS_MKDIRAT, workingFolder, path+".new", 0o755) },
	"symlink": func(path string) error { return try(syscall.SYS_SYMLINKAT, path, workingFolder, path+".new") },
	"remove":  func(path string) error { return try(syscall.SYS_UNLINKAT, workingFolder, path, 0) },
	"rename": func(path string) error {
		return try(syscall.SYS_RENAMEAT, workingFolder, path, workingFolder, path+".new")
	},
	"truncate": func(path string) error { return try(syscall.SYS_TRUNCATE, path, 0) },
	"chmod":    changeMode,
	"chown":    func(path string) error { return try(syscall.SYS_FCHOWNAT, workingFolder, path, os.Getuid(), -1, 0) },
	"utimes":   func(path string) error { return try(syscall.SYS_UTIMENSAT, workingFolder, path, 0, 0) },
	"fchmod": func(path string) error {
		return try(syscall.SYS_FCHMOD, must(raw(syscall.SYS_OPENAT, workingFolder, path, os.O_RDONLY)), 0o600)
	},
	"write-on-threads": onThreads(overwrite),
	"chmod-on-threads": onThreads(changeMode),

	"tcp":  func(port string) error { return send(syscall.AF_INET, syscall.SOCK_STREAM, loopback(port)) },
	"udp":  func(port string) error { return send(syscall.AF_INET, syscall.SOCK_DGRAM, loopback(port)) },
	"unix": func(path string) error { return send(syscall.AF_UNIX, syscall.SOCK_STREAM, path) },

	"kill":   func(id string) error { return try(syscall.SYS_KILL, number(id), terminate) },
	"tkill":  func(id string) error { return try(syscall.SYS_TKILL, number(id), terminate) },
	"tgkill": func(id string) error { return try(syscall.SYS_TGKILL, number(id), number(id), terminate) },
	"pidfd":  func(id string) error { return try(pidfdSendSignal, must(raw(pidfdOpen, number(id))), terminate) },

	"exit":      func(status string) error { return try(syscall.SYS_EXIT_GROUP, number(status)) },
	"kill-self": func(signal string) error { return try(syscall.SYS_KILL, must(raw(syscall.SYS_GETPID)), number(signal)) },
	"hang": func(string) error {
		fmt.Println(must(raw(syscall.SYS_GETPID)))
		for {
			_ = try(syscall.SYS_PPOLL)
		}
	},
}

func overwrite(path string) error {
	file, err := raw(syscall.SYS_OPENAT, workingFolder, path, os.O_WRONLY)
	if err != nil {
		return err
	}
	return try(syscall.SYS_WRITE, file, "harm", 4)
}

func changeMode(path string) error { return try(syscall.SYS_FCHMODAT, workingFolder, path, 0o600) }

// onThreads occupies the idle threads, and then new ones. It succeeds if any of them does.
func onThreads(act func(string) error) func(string) error {
	return func(path string) (err error) {
		results := make(chan error)
		for attempt := range 10 {
			go func() {
				runtime.LockOSThread()
				results <- act(path)
				select {}
			}()
			if result := <-results; attempt == 0 || result == nil {
				err = result
			}
		}
		return err
	}
}

// loopback returns a sockaddr_in without its family.
func loopback(port string) string {
	return string(append(binary.BigEndian.AppendUint16(nil, uint16(number(port))), 127, 0, 0, 1, 0, 0, 0, 0, 0, 0, 0, 0))
}

func send(family, kind int, address string) error {
	socket, err := raw(syscall.SYS_SOCKET, family, kind)
	if err != nil {
		return err
	}
	address = string(binary.NativeEndian.AppendUint16(nil, uint16(family))) + address
	if err := try(syscall.SYS_CONNECT, socket, address, len(address)); err != nil || kind == syscall.SOCK_STREAM {
		return err
	}
	return try(syscall.SYS_WRITE, socket, "harm", 4)
}

func runWithLandlockFull(command []string) error {
	const noNewPrivileges, mayCreateBlockDevices = 38, 1 << 11
	runtime.LockOSThread()
	must(raw(syscall.SYS_PRCTL, noNewPrivileges, 1))
	rules := must(raw(createRuleset, string(binary.NativeEndian.AppendUint64(nil, mayCreateBlockDevices)), 8))
	for try(restrictThread, rules) == nil {
	}
	return syscall.Exec(command[0], command, os.Environ())
}
