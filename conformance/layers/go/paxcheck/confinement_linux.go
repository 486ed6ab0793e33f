//go:build paxcheck

package paxcheck

import (
	"errors"
	"os"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"unsafe"
)

// The kernel keeps code that bypasses the layer from doing harm. Landlock guards the content of files
// and folders, and a seccomp filter their attributes, the network and other processes.

// isConfined reports whether the kernel can enforce all of that.
func isConfined() bool { return landlockVersion() >= landlockWithTruncation && hasSeccomp() }

// canRestrict reports whether it can enforce a part.
func canRestrict() bool { return landlockVersion() >= landlockWithMoves || hasSeccomp() }

// confine restricts all threads for good, as far as the kernel can.
func confine(folder string) (err error) {
	if version := landlockVersion(); version >= landlockWithMoves {
		err = os.NewSyscallError("Landlock", restrictFiles(folder, version))
	}
	if hasSeccomp() {
		err = errors.Join(err, os.NewSyscallError("seccomp", filterCalls()))
	}
	return err
}

// numberOf returns a number that no call has, if this architecture lacks the call.
func numberOf(name string) uintptr { return uintptr(slices.Index(syscall.HostedCallNames, name)) }

func errorOf(errno syscall.Errno) error {
	if errno == 0 {
		return nil
	}
	return errno
}

// Landlock

const (
	landlockWithMoves      = 2 // Earlier versions refuse to move a file to another folder.
	landlockWithTruncation = 3

	mayWrite           = 1 << 1
	mayRemove          = 1<<4 | 1<<5
	mayCreate          = 1<<7 | 1<<8 | 1<<9 | 1<<10 // folders, files, sockets and pipes
	mayCreateWayOut    = 1<<6 | 1<<11 | 1<<12       // devices and symbolic links
	mayMove            = 1 << 13
	mayTruncate        = 1 << 14
	askForVersion      = 1
	ruleForPathBeneath = 1
)

func landlockVersion() int {
	version, _, errno := syscall.RawSyscall(numberOf("landlock_create_ruleset"), 0, 0, askForVersion)
	if errno != 0 || architecture == 0 {
		return 0
	}
	return int(version)
}

func restrictFiles(folder string, version int) error {
	changes := uint64(mayWrite | mayRemove | mayCreate | mayMove)
	if version >= landlockWithTruncation {
		changes |= mayTruncate
	}
	guarded := changes | mayCreateWayOut
	rules, _, errno := syscall.RawSyscall(numberOf("landlock_create_ruleset"), uintptr(unsafe.Pointer(&guarded)), unsafe.Sizeof(guarded), 0)
	if errno != 0 {
		return errno
	}
	defer syscall.Close(int(rules))
	if err := allow(rules, folder, changes); err != nil {
		return err
	}
	for _, device := range harmlessDevices {
		_ = allow(rules, device, mayWrite) // A container may lack it.
	}
	_, _, errno = syscall.AllThreadsSyscall(numberOf("landlock_restrict_self"), rules, 0, 0)
	return errorOf(errno)
}

func allow(rules uintptr, path string, rights uint64) error {
	descriptor, err := syscall.Open(path, syscall.O_RDONLY, 0)
	if err != nil {
		return err
	}
	defer syscall.Close(descriptor)
	rule := struct {
		rights     uint64
		descriptor int32
	}{rights, int32(descriptor)}
	_, _, errno := syscall.RawSyscall6(numberOf("landlock_add_rule"), rules, ruleForPathBeneath, uintptr(unsafe.Pointer(&rule)), 0, 0, 0)
	return errorOf(errno)
}

// seccomp

const (
	refusedCalls = "socket socketpair io_uring_setup tkill pidfd_send_signal " +
		"chmod fchmod fchmodat2 chown fchown lchown utime utimes futimesat " +
		"setxattr lsetxattr fsetxattr setxattrat removexattr lremovexattr fremovexattr removexattrat"
	callsForOwnProcess = "kill tgkill rt_sigqueueinfo rt_tgsigqueueinfo"
	callsForLayer      = "fchmodat fchownat utimensat"

	setFilter        = 1
	onAllThreads     = 1 << 0
	allowSpeculation = 1 << 2 // Some kernels would otherwise slow the process down.
	firstX32Call     = 1 << 30

	// Offsets in the kernel's description of a call.
	numberOffset, architectureOffset, firstArgumentOffset = 0, 4, 16
)

// architecture is the kernel's name for this one, or 0 if nodes are not confined on it.
var architecture = map[string]uint32{"amd64": 0xc000003e, "arm64": 0xc00000b7}[runtime.GOARCH]

func installFilter(filter *syscall.SockFprog) error {
	failedThread, _, errno := syscall.RawSyscall(numberOf("seccomp"), setFilter, onAllThreads|allowSpeculation, uintptr(unsafe.Pointer(filter)))
	if errno == 0 && failedThread != 0 {
		return syscall.ESRCH
	}
	return errorOf(errno)
}

// hasSeccomp relies on the kernel's checking the flags before it misses the filter.
func hasSeccomp() bool { return architecture != 0 && installFilter(nil) == syscall.EFAULT }

func load(offset uint32) syscall.SockFilter {
	return syscall.SockFilter{Code: syscall.BPF_LD | syscall.BPF_W | syscall.BPF_ABS, K: offset}
}

// skipUnless compares the loaded number with a value.
func skipUnless(comparison uint16, value uint32, instructions uint8) syscall.SockFilter {
	return syscall.SockFilter{Code: syscall.BPF_JMP | comparison, K: value, Jf: instructions}
}

func filterCalls() error {
	permit := syscall.SockFilter{Code: syscall.BPF_RET, K: 0x7fff0000}
	refuse := syscall.SockFilter{Code: syscall.BPF_RET, K: 0x00050000 | uint32(syscall.EACCES)}
	filter := []syscall.SockFilter{
		load(architectureOffset), {Code: syscall.BPF_JMP | syscall.BPF_JEQ, K: architecture, Jt: 1}, refuse,
		load(numberOffset), skipUnless(syscall.BPF_JGE, firstX32Call, 1), refuse,
	}
	decide := func(names string, decision ...syscall.SockFilter) {
		for name := range strings.FieldsSeq(names) {
			filter = append(filter, skipUnless(syscall.BPF_JEQ, uint32(numberOf(name)), uint8(len(decision))))
			filter = append(filter, decision...)
		}
	}
	decide(refusedCalls, refuse)
	decide(callsForOwnProcess, load(firstArgumentOffset), skipUnless(syscall.BPF_JEQ, uint32(syscall.Getpid()), 1), permit, refuse)
	decide(callsForLayer, load(firstArgumentOffset), skipUnless(syscall.BPF_JEQ, layerDescriptor, 1), permit, refuse)
	filter = append(filter, permit)
	return installFilter(&syscall.SockFprog{Len: uint16(len(filter)), Filter: &filter[0]})
}
