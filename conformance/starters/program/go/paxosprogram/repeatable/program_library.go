package main

import (
	"fmt"
	"go/build"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

// A prologue is code that runs first in a function of Go's library. $1 is the first parameter.
type prologue struct{ pkg, function, code string }

func refuse(advice string) string {
	return fmt.Sprintf("if IsHosted() { HostedLimit(%q) }", advice)
}

const (
	inspects = "if IsHosted() { $1 = Hosted.PathToInspect($1) }"
	changes  = "if IsHosted() { $1 = Hosted.PathToChange($1) }"
	removes  = "if IsHosted() { $1 = Hosted.PathToRemove($1) }"

	ignoredIfSimulated = "if fd.IsSimulated { return nil }"
	refusedIfSimulated = `if fd.IsSimulated { syscall.HostedLimit("uses a socket's descriptor or control messages, ` +
		`which the host does not simulate. Use the connection's Read and Write.") }`

	noSubprocess = "starts another program, which the host cannot control. Let each node be one process, and start it in the adapter."
	noLink       = "makes a symbolic link, through which it could change your files. Write a plain file instead."
	noRawSocket  = "opens a socket without package net, and the host opens no real one. Use net.Dial and net.Listen."
)

var prologues = []prologue{
	{"runtime", "doInit1", "if isPostponed($1) { return }"},
	{"runtime", "retake", "interruptLongStep($1)"},
	{"runtime", "gwrite", "notePrinted($1)"},
	// A loop that sleeps for nanoseconds would need ages to reach a timeout.
	{"runtime", "timeSleep", "if IsHosted() && $1 > 0 && $1 < 1e6 { $1 += 1e6 }"},
	{"runtime", "GOMAXPROCS", "if IsHosted() { return 1 }"},
	{"os/signal", "Notify", "if syscall.IsHosted() { return }"},
	{"crypto/internal/sysrand", "Read", "if runtime.IsHosted() { for i := range $1 { $1[i] = byte(runtime.SeededNumber()) }; return }"},
	{"crypto/tls", "(c *Conn) handshakeContext", `net.HostedLimit("uses TLS, which the host does not simulate. Turn it off for the test.")`},

	{"os", "Exit", "if syscall.IsHosted() { syscall.Hosted.Exit($1) }"},
	{"os", "Getpid", "if syscall.IsHosted() { return syscall.Hosted.ProcessID }"},
	{"os", "(f *File) read", "if f.pfd.Sysfd == 0 && syscall.IsHosted() { return syscall.Hosted.ReadInput($1) }"},
	{"os", "(f *File) write", "if (f.pfd.Sysfd == 1 || f.pfd.Sysfd == 2) && syscall.IsHosted() { syscall.Hosted.Print($1); return syscall.Write(2, $1) }"},
	{"os", "(file *file) close", "if file != nil && uint(file.pfd.Sysfd) <= 2 { return nil }"},
	{"os", "openFileNolog", `switch $1 { case "/dev/stdin": return Stdin, nil; case "/dev/stdout", "/dev/stderr": return Stderr, nil }`},
	// A crash keeps every write anyway, and an open file may be the user's.
	{"os", "(f *File) Sync", `return f.checkValid("sync")`},
	{"os", "(f *File) chmod", `return f.checkValid("chmod")`},
	{"os", "(f *File) Chown", `return f.checkValid("chown")`},
	{"os", "(f *File) readFrom", "if syscall.IsHosted() { return 0, false, nil }"},
	{"os", "(f *File) writeTo", "if syscall.IsHosted() { return 0, false, nil }"},
	{"os", "startProcess", fmt.Sprintf("if syscall.IsHosted() { syscall.HostedLimit(%q) }", noSubprocess)},
	// These go on from a folder's descriptor, so the folder must be the node's own.
	{"os", "removeAll", `if syscall.IsHosted() && $1 != "" && !endsWithDot($1) { $1 = syscall.Hosted.PathToRemove($1); ` +
		"if _, err := Lstat($1); err != nil { return nil } }"},
	{"os", "rootSymlink", fmt.Sprintf("syscall.HostedLimit(%q)", noLink)},
	{"os", "openRootNolog", "if syscall.IsHosted() { $1 = syscall.Hosted.PathToChange($1) }"},

	{"syscall", "Open", "if IsHosted() { $1, $2 = Hosted.PathToOpen($1, $2), $2&^O_SYNC }"},
	{"syscall", "Read", "if $1 == HostedDescriptor { return Hosted.ReadSocket($2) }"},
	{"syscall", "Stat", inspects},
	{"syscall", "Lstat", inspects},
	{"syscall", "Readlink", inspects},
	{"syscall", "Mkdir", changes},
	{"syscall", "Rmdir", removes},
	{"syscall", "Unlink", removes},
	{"syscall", "Truncate", changes},
	{"syscall", "Chmod", changes},
	{"syscall", "Chown", changes},
	{"syscall", "Lchown", changes},
	{"syscall", "UtimesNano", changes},
	{"syscall", "Rename", "if IsHosted() { $1, $2 = Hosted.PathToRemove($1), Hosted.PathToChange($2) }"},
	{"syscall", "Link", "if IsHosted() { $1, $2 = Hosted.PathToChange($1), Hosted.PathToChange($2) }"},
	{"syscall", "Symlink", refuse(noLink)},
	{"syscall", "forkExec", refuse(noSubprocess)},
	{"syscall", "Exec", refuse(noSubprocess)},
	{"syscall", "Socket", refuse(noRawSocket) + "; return -1, EPERM"},
	{"syscall", "Socketpair", refuse(noRawSocket)},

	{"internal/poll", "(fd *FD) SetsockoptInt", ignoredIfSimulated},
	{"internal/poll", "(fd *FD) RawControl", ignoredIfSimulated},
	{"internal/poll", "(fd *FD) incref", refusedIfSimulated},
	{"internal/poll", "(fd *FD) readLock", refusedIfSimulated},
	{"internal/poll", "(fd *FD) writeLock", refusedIfSimulated},

	{"net", "socket", `if Hosted.Open == nil { return nil, syscall.EPERM }; return openHosted($1, $2, $3, $4, $7, $8)`},
	{"net", "(p *ipStackCapabilities) probe", "p.ipv4Enabled, p.ipv6Enabled, p.ipv4MappedIPv6Enabled = true, true, true; return"},
	{"net", "(sd *sysDialer) dialMPTCP", "return sd.dialTCP($1, $2, $3)"},
	{"net", "(sl *sysListener) listenMPTCP", "return sl.listenTCP($1, $2)"},
	{"net", "(sl *sysListener) listenMulticastUDP", `HostedLimit("joins a multicast group, but the host has none. Send to each peer instead.")`},
	{"net", "(r *Resolver) internetAddrList", "if Hosted.Open != nil { Hosted.NoteSpelling($3) }"},
	{"net", "(r *Resolver) lookupIPAddr", `if $3 != "" && Hosted.Open != nil { return []IPAddr{{IP: Hosted.LookUp($3)}}, nil }`},
	{"net", "(r *Resolver) lookupHost", "if Hosted.Open != nil { return []string{Hosted.LookUp($2).String()}, nil }"},
	{"net", "interfaceTable", `return []Interface{{Index: 1, MTU: 1500, Name: "eth0", Flags: FlagUp | FlagRunning}}, nil`},
	{"net", "(r *Resolver) lookup", `if Hosted.Open != nil { return dnsmessage.Parser{}, "", newDNSError(errNoSuchHost, $2, "") }`},
	{"net", "interfaceAddrTable", "return []Addr{&IPNet{Hosted.LookUp(syscall.Hosted.Name), CIDRMask(8, 32)}}, nil"},
	{"os", "Hostname", "if syscall.IsHosted() { return syscall.Hosted.Name, nil }"},
	{"net", "(fd *netFD) accept", "if fd.hosted != nil { return fd.acceptHosted() }"},
	{"net", "(fd *netFD) Read", "if fd.hosted != nil { n, _, err := fd.receiveHosted($1); return n, err }"},
	{"net", "(c *rawConn) Read", "if c.ok() && c.fd.hosted != nil { return c.fd.readRawHosted($1) }"},
	{"net", "(fd *netFD) Write", "if fd.hosted != nil { return fd.writeHosted($1) }"},
	{"net", "(fd *netFD) writeBuffers", "if fd.hosted != nil { return fd.writeBuffersHosted($1) }"},
	{"net", "(fd *netFD) shutdown", "if fd.hosted != nil { return fd.hosted.Shutdown($1) }"},
	{"net", "(fd *netFD) Close", "if fd.hosted != nil { return fd.hosted.Close() }"},
	{"net", "(fd *netFD) SetDeadline", "if fd.hosted != nil { return fd.hosted.SetDeadline($1, true, true) }"},
	{"net", "(fd *netFD) SetReadDeadline", "if fd.hosted != nil { return fd.hosted.SetDeadline($1, true, false) }"},
	{"net", "(fd *netFD) SetWriteDeadline", "if fd.hosted != nil { return fd.hosted.SetDeadline($1, false, true) }"},
	{"net", "setLinger", "if $1.hosted != nil { return $1.hosted.SetLinger($2) }"},
	{"net", "(c *TCPConn) readFrom", "return genericReadFrom(c, $1)"},
	{"net", "(c *TCPConn) writeTo", "return genericWriteTo(c, $1)"},
	{"net", "(c *UDPConn) readFrom", "return c.readFromHosted($1)"},
	{"net", "(c *UDPConn) readFromAddrPort", "return c.fd.receiveHosted($1)"},
	{"net", "(c *UDPConn) writeTo", "return c.writeToHosted($1, $2.AddrPort())"},
	{"net", "(c *UDPConn) writeToAddrPort", "return c.writeToHosted($1, $2)"},
}

func init() {
	// golang.org/x/sys/unix opens its sockets here.
	if build.Default.GOOS == "linux" && build.Default.GOARCH != "386" {
		prologues = append(prologues, prologue{"syscall", "RawSyscall", "if $1 == SYS_SOCKET { " + refuse(noRawSocket) + " }"})
	}
}

var programEdits = []edit{
	{"runtime/proc.go", "fn := main_main", "fn := Hosted.Main"},
	{"runtime/rand.go", "seeded.active = true", "$0; hosted.stepStart.Store(nanotime())"},
	{"runtime/panic.go", "preprintpanics(&p)", "if IsHosted() { Hosted.Panic(e) }; $0"},
	// A server recovers from a handler's bug, which would then pass for a lost message.
	{"net/http/server.go", "err != nil && err != ErrAbortHandler {", "$0 if _, isBug := err.(runtime.Error); isBug { runtime.Hosted.Panic(err) }"},
	{"crypto/internal/sysrand/rand.go", "import (", `$0 "runtime"`},
	{"os/signal/signal.go", "import (", `$0 "syscall"`},
	{"os/sys.go", "package os", `$0; import "syscall"`},
	{"os/file.go", "syscall.Chdir(dir)", "syscall.HostedChdir(dir)"},
	{"internal/poll/fd_unix.go", "type FD struct {", "$0 IsSimulated bool"},
	{"internal/poll/fd_mutex.go", "package poll", `$0; import "syscall"`},
	{"net/fd_posix.go", "type netFD struct {", "$0 hosted HostedSocket"},
}

// addPrologues edits each function in whichever file has it on this system.
func (t toolchain) addPrologues(texts map[string]string) error {
	system := build.Default
	system.GOROOT, system.CgoEnabled = t.GOROOT, false
	packages := map[string]map[string]string{}
	for _, p := range prologues {
		if packages[p.pkg] == nil {
			sources, err := readPackage(system, filepath.Join(t.GOROOT, "src", p.pkg))
			if err != nil {
				return err
			}
			packages[p.pkg] = sources
		}
		if !p.addTo(texts, packages[p.pkg]) {
			return fmt.Errorf("package %s has no function %s in %s", p.pkg, p.function, t.GOVERSION)
		}
	}
	return nil
}

func readPackage(system build.Context, folder string) (map[string]string, error) {
	found, err := system.ImportDir(folder, 0)
	if err != nil {
		return nil, err
	}
	sources := map[string]string{}
	for _, name := range found.GoFiles {
		text, err := os.ReadFile(filepath.Join(folder, name))
		if err != nil {
			return nil, err
		}
		sources[filepath.Join(folder, name)] = string(text)
	}
	return sources, nil
}

var (
	nestedList = regexp.MustCompile(`func\([^()]*\)`)
	// signature matches what follows a function's name, up to its body.
	signature = regexp.MustCompile(`^((?:func\([^()]*\)|[^()])*)\)[^{\n]*\{`)
)

func (p prologue) addTo(texts, sources map[string]string) bool {
	start := "\nfunc " + p.function + "("
	for path, text := range sources {
		if edited, found := texts[path]; found {
			text = edited
		}
		before, after, found := strings.Cut(text, start)
		match := signature.FindStringSubmatch(after)
		if !found || match == nil {
			continue
		}
		code := p.code
		for index, parameter := range strings.Split(nestedList.ReplaceAllString(match[1], ""), ",") {
			name, _, _ := strings.Cut(strings.TrimSpace(parameter), " ")
			code = strings.ReplaceAll(code, fmt.Sprint("$", index+1), name)
		}
		texts[path] = before + start + match[0] + " " + code + ";" + after[len(match[0]):]
		return true
	}
	return false
}
