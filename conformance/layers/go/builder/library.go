//go:build linux || darwin

package main

import (
	"fmt"
	"go/build"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// A prologue is code that runs first in a function of Go's library. $1 is the first parameter.
type prologue struct{ pkg, function, code string }

func refuse(advice string) string {
	return fmt.Sprintf("if IsHosted() { HostedLimit(%q) }", advice)
}

const (
	ignoredIfSimulated = "if fd.IsSimulated { return nil }"
	refusedIfSimulated = `if fd.IsSimulated { syscall.HostedLimit("uses a socket's descriptor or control messages, ` +
		`which the host does not simulate. Use the connection's Read and Write.") }`

	noSubprocess = "starts another program, which the host cannot control. Let each node be one process, and start it in the adapter."
)

var prologues = []prologue{
	{"runtime", "doInit1", "if isPostponed($1) { return }"},
	{"runtime", "retake", "interruptLongStep($1)"},
	{"runtime", "gwrite", "notePrinted($1)"},
	// A loop that sleeps for nanoseconds would need ages to reach a timeout.
	{"runtime", "timeSleep", "if IsHosted() && $1 > 0 && $1 < 1e6 { $1 += 1e6 }"},
	{"runtime", "(t *timer) modify", "if t.isFake { t.setBy = traceTimer() }"},
	{"runtime", "(t *timer) unlockAndRun", "noteFired(t.setBy)"},
	{"runtime", "GOMAXPROCS", "if IsHosted() { return 1 }"},
	{"runtime", "defaultGOMAXPROCSInit", "return"},
	{"runtime", "gcComputeStartingStackSize", "return"},
	{"runtime", "chansend1", "ReachLock()"},
	{"runtime", "chanrecv1", "ReachLock(); if $2 != nil { noteReceive(sys.GetCallerPC()) }"},
	{"runtime", "chanrecv2", "ReachLock(); noteReceive(sys.GetCallerPC())"},
	{"runtime", "selectgo", "noteReceive(sys.GetCallerPC())"},
	{"sync", "(m *Mutex) Lock", "runtime.ReachLock()"},
	{"sync", "(rw *RWMutex) RLock", "runtime.ReachLock()"},
	{"time", "Now", "if isLeading() { return readHosted() }"},
	{"time", "Until", "if isLeading() { return untilHosted($1) }"},
	{"os/signal", "enableSignal", "if isHosted() { return }"},
	{"os/signal", "disableSignal", "if isHosted() { return }"},
	{"crypto/internal/sysrand", "Read", "if runtime.IsHosted() { for i := range $1 { $1[i] = byte(runtime.SeededNumber()) }; return }"},
	{"crypto/tls", "(c *Conn) handshakeContext", `net.HostedLimit("uses TLS, which the host does not simulate. Turn it off for the test.")`},

	// These libraries write on the program's behalf, with none of its frames on the stack.
	{"runtime", "gdestroy", "$1.writesFor, $1.startedBy = nil, nil"},
	{"net/rpc", "(s *service) call", "runtime.WriteForHandler($4.method.Func.Pointer())"},
	{"net/http", "(c *conn) readRequest", "runtime.WriteFor(nil)"},
	{"net/http", "(f HandlerFunc) ServeHTTP", "runtime.WriteForHandler(reflect.ValueOf(f).Pointer())"},
	{"net/http", "(w *response) WriteHeader", "if !w.handlerDone.Load() && !w.wroteHeader { runtime.WriteFor(runtime.Trace()) }"},
	{"net/http", "(pc *persistConn) roundTrip", "$1.stack = runtime.Trace()"},

	{"os", "Exit", "if syscall.IsHosted() { syscall.Hosted.Exit($1) }"},
	{"os", "(f *File) read", "if f.pfd.Sysfd == 0 && syscall.IsHosted() { return syscall.Hosted.ReadInput($1) }"},
	{"os", "(f *File) write", "if (f.pfd.Sysfd == 1 || f.pfd.Sysfd == 2) && syscall.IsHosted() { syscall.Hosted.Print($1); return syscall.Write(2, $1) }"},
	{"os", "(file *file) close", "if file != nil && uint(file.pfd.Sysfd) <= 2 { return nil }"},
	{"os", "openFileNolog", `if $1 == "/dev/stdin" { return Stdin, nil }; if syscall.IsScreen($1) { return Stderr, nil }`},
	{"os", "(f *File) readdir", "if runtime.IsProgram() { return f.readdirHosted($1, $2) }"},
	{"os", "(f *File) seek", "f.unlisted = nil"},
	{"os", "(f *File) readFrom", "return 0, false, nil"},
	{"os", "(f *File) writeTo", "return 0, false, nil"},
	{"os", "startProcess", fmt.Sprintf("if syscall.IsHosted() { syscall.HostedLimit(%q) }", noSubprocess)},

	{"syscall", "Read", "if $1 == HostedDescriptor { return Hosted.ReadSocket($2) }"},
	{"syscall", "forkExec", refuse(noSubprocess)},
	{"syscall", "Exec", refuse(noSubprocess) + "; if Hosted.Replace != nil { return Hosted.Replace($3) }"},
	{"syscall", "Getpid", "if isIntercepted() { return Hosted.ProcessID }"},

	// On macOS, this would take a way to the system that is not intercepted.
	{"internal/poll", "(fd *FD) Fsync", "if err := fd.incref(); err != nil { return err }; defer fd.decref(); return syscall.Fsync(fd.Sysfd)"},
	{"internal/poll", "(fd *FD) SetsockoptInt", ignoredIfSimulated},
	{"internal/poll", "(fd *FD) RawControl", ignoredIfSimulated},
	{"internal/poll", "(fd *FD) incref", refusedIfSimulated},
	{"internal/poll", "(fd *FD) readLock", refusedIfSimulated},
	{"internal/poll", "(fd *FD) writeLock", refusedIfSimulated},

	{"net", "socket", `if Hosted.Open == nil { return nil, syscall.EPERM }; return openHosted($1, $2, $3, $4, $7, $8, $9)`},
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

// callPrologues edit the functions through which both syscall and golang.org/x/sys/unix reach the system.
var callPrologues = map[string][]prologue{
	"linux":  {intercept("Syscall", 3), intercept("Syscall6", 6), intercept("RawSyscall6", 6)},
	"darwin": {intercept("syscall", 3), intercept("syscall6", 6), intercept("rawSyscall", 3), intercept("rawSyscall6", 6)},
}

func intercept(function string, argumentCount int) prologue {
	var given, passed string
	for index := range argumentCount {
		given += fmt.Sprintf("$%d, ", index+2)
		passed += fmt.Sprintf(", c.Argument(%d)", index)
	}
	perform := fmt.Sprintf("func(c *HostedCall) (uintptr, uintptr, Errno) { return %s(c.trap%s) }", function, passed)
	return prologue{"syscall", function, fmt.Sprintf("if isIntercepted() { return intercept($1, [6]uintptr{%s}, %s) }", given, perform)}
}

var callNumber = regexp.MustCompile(`SYS_(\w+) += (\d+)`)

// addCallNames takes the system calls of Linux from the toolchain's package unix, since package
// syscall lacks the newer ones.
func (t toolchain) addCallNames(texts map[string]string) error {
	if build.Default.GOOS != "linux" {
		return nil
	}
	table, err := os.ReadFile(filepath.Join(t.GOROOT, "src/cmd/vendor/golang.org/x/sys/unix", "zsysnum_linux_"+build.Default.GOARCH+".go"))
	var names []string
	for _, match := range callNumber.FindAllStringSubmatch(string(table), -1) {
		number, _ := strconv.Atoi(match[2])
		for len(names) <= number {
			names = append(names, "")
		}
		names[number] = strings.ToLower(match[1])
	}
	texts[filepath.Join(t.GOROOT, "src/syscall/hosted_names.go")] = fmt.Sprintf("package syscall\nvar HostedCallNames = %#v\n", names)
	return err
}

var programEdits = []edit{
	{"runtime/proc.go", "fn := main_main", "fn := Hosted.Main"},
	// Each start is a short process, which needs one processor and no frequent preemption.
	{"runtime/proc.go", "procs = defaultGOMAXPROCS(numCPUStartup)", "procs, sched.customGOMAXPROCS = 1, true"},
	{"runtime/proc.go", "usleep(delay)", "usleep(100 * 1000)"},
	// Copying stacks as they grow would cost more than the pages that a larger one never touches.
	{"runtime/proc.go", "newg = malg(stackMin)", "newg = malg(int32(startingStackSize))"},
	{"runtime/stack.go", "var startingStackSize uint32 = fixedStack", "var startingStackSize uint32 = 16 << 10"},
	// A start seldom lives to reuse memory, so with small pages it would spend a tenth of its time on faults.
	{"runtime/mheap.go", `sysMap(unsafe.Pointer(v), nBase-v, &gcController.heapReleased, "heap")`, "$0; sysHugePage(unsafe.Pointer(v), nBase-v)"},
	{"runtime/rand.go", "seeded.active = true", "$0; hosted.stepStart.Store(nanotime()); getg().isLayer = true"},
	{"runtime/runtime2.go", "coroarg *coro", "isLayer bool; writesFor, startedBy []uintptr; $0"},
	{"runtime/time.go", "sendLock mutex", "$0; setBy []uintptr"},
	{"runtime/proc.go", "func newproc(fn *funcval) {", "$0 startedBy := traceStart()"},
	{"runtime/proc.go", "newg := newproc1(fn, gp, pc, false, waitReasonZero)", "$0; newg.startedBy = startedBy"},
	{"runtime/panic.go", "preprintpanics(&p)", "if IsHosted() { Hosted.Panic(e, true) }; $0"},
	// A server recovers from a handler's bug, which would then pass for a lost message.
	{"net/http/server.go", "err != nil && err != ErrAbortHandler {", "$0 runtime.Hosted.Panic(err, false)"},
	{"net/http/server.go", "import (", `$0 "reflect"`},
	{"net/http/transport.go", "import (", `$0 "runtime"`},
	{"net/http/transport.go", "type transportRequest struct {", "$0 stack []uintptr"},
	// The adapter's requests have their own connections in a pool that they share with the program.
	{"net/http/transport.go", "type connectMethod struct {", "$0 isForAdapter bool"},
	{"net/http/transport.go", "type connectMethodKey struct {", "$0 isForAdapter bool"},
	{"net/http/transport.go", "cm.targetScheme = treq.URL.Scheme", "$0; cm.isForAdapter = net.Hosted.NeedsOwnConnection()"},
	{"net/http/transport.go", "return connectMethodKey{", "$0 isForAdapter: cm.isForAdapter,"},
	{"net/http/transport.go", "case wr := <-pc.writech:", "$0 runtime.WriteFor(wr.req.stack)"},
	{"net/rpc/server.go", "import (", `$0 "runtime"`},
	{"crypto/internal/sysrand/rand.go", "import (", `$0 "runtime"`},
	{"os/signal/signal.go", "if watchSignalLoop != nil {", "if watchSignalLoop != nil && !isHosted() {"},
	{"os/signal/signal.go", "\tsignalWaitUntilIdle()", "if !isHosted() { $0 }"},
	{"os/file_unix.go", "type file struct {", "$0 unlisted *[]string"},
	{"os/sys.go", "package os", `$0; import "syscall"`},
	{"internal/poll/fd_unix.go", "type FD struct {", "$0 IsSimulated bool"},
	{"internal/poll/fd_mutex.go", "package poll", `$0; import "syscall"`},
	{"net/fd_posix.go", "type netFD struct {", "$0 hosted HostedSocket"},
}

// addPrologues edits each function in whichever file has it on this system.
func (t toolchain) addPrologues(texts map[string]string) error {
	system := build.Default
	system.GOROOT, system.CgoEnabled = t.GOROOT, false
	packages := map[string]map[string]string{}
	for _, p := range slices.Concat(prologues, callPrologues[system.GOOS]) {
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
