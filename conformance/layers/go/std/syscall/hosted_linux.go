//go:build paxcheck

package syscall

import "internal/strconv"

func (c *HostedCall) Name() string {
	if c.trap >= uintptr(len(HostedCallNames)) {
		return ""
	}
	return HostedCallNames[c.trap]
}

// HostedPathOf returns the present path of an open file, or else something that is no absolute path.
func HostedPathOf(descriptor int) string {
	var path [PathMax]byte
	size, _ := Readlink("/proc/self/fd/"+strconv.Itoa(descriptor), path[:])
	return string(path[:max(size, 0)])
}
