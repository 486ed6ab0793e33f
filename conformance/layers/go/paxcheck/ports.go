//go:build paxcheck

package paxcheck

import (
	"fmt"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
)

// ports has a node's listeners and datagram sockets, by their port.
type ports map[string][]binding

type binding struct {
	socket   net.HostedSocket
	ip       netip.Addr
	version  string // "4" or "6", if it serves only that version of IP
	mayShare bool
}

func (b binding) overlaps(other binding) bool {
	if b.version != "" && other.version != "" && b.version != other.version {
		return false
	}
	return b.ip == other.ip || b.ip.IsUnspecified() || other.ip.IsUnspecified()
}

func (p ports) bind(local endpoint, added binding) error {
	for _, other := range p[local.port()] {
		if overlaps := added.overlaps(other); overlaps && !(added.mayShare && other.mayShare) {
			return os.NewSyscallError("bind", syscall.EADDRINUSE)
		} else if !overlaps && local.Network == "udp" {
			stopAtLimit(fmt.Sprintf("binds two addresses to the UDP port %d, but the host tells datagrams apart only by their port. "+
				"Bind one address for the test.", local.IP.Port()))
		}
	}
	p[local.port()] = append(p[local.port()], added)
	if local.Path != "" && !strings.HasPrefix(local.Path, "@") {
		makeSocketFile(local.Path)
	}
	return nil
}

// makeSocketFile cannot fail, since another node or a script may have prepared the folder for real.
func makeSocketFile(path string) {
	_ = os.MkdirAll(filepath.Dir(path), 0o755)
	if syscall.Mknod(path, syscall.S_IFSOCK|0o755, 0) == syscall.EPERM { // on macOS
		_ = os.WriteFile(path, nil, 0o755)
	}
}

func (p ports) unbind(local endpoint, socket net.HostedSocket) {
	port := local.port()
	if p[port] = slices.DeleteFunc(p[port], func(b binding) bool { return b.socket == socket }); len(p[port]) == 0 {
		delete(p, port)
	}
}

// listenerAt falls back on any listener of the port, because NodeOf may give a node further addresses.
func (p ports) listenerAt(address endpoint) *listener {
	bindings := p[address.port()]
	if len(bindings) == 0 {
		return nil
	}
	exact := slices.IndexFunc(bindings, func(b binding) bool { return b.ip == address.IP.Addr() })
	return bindings[max(exact, 0)].socket.(*listener)
}
