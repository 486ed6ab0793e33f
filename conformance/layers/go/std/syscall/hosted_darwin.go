//go:build paxcheck

package syscall

import (
	"internal/stringslite"
	"runtime"
	"unsafe"
)

// Name relies on the wrappers of the C library, which have names such as libc_open_trampoline.
func (c *HostedCall) Name() string {
	_, name, _ := stringslite.Cut(runtime.FuncForPC(c.trap).Name(), "libc_")
	return stringslite.TrimSuffix(name, "_trampoline")
}

// HostedPathOf returns the present path of an open file, or else something that is no absolute path.
func HostedPathOf(descriptor int) string {
	var path [pathMax]byte
	_, _ = fcntlPtr(descriptor, F_GETPATH, unsafe.Pointer(&path))
	return string(path[:clen(path[:])])
}
