//go:build paxcheck

package paxcheck

import (
	"fmt"
	"hash/fnv"
	"net"
	"net/netip"
	"slices"
	"strings"
)

// Nobody is what NodeOf returns for an address at which no node listens.
const Nobody = "(nobody)"

const (
	firstFreePort = 33000
	portsPerNode  = 1000
)

var loopback = netip.AddrFrom4([4]byte{127, 0, 0, 1})

// addressBook resolves names without asking anyone, and finds the node behind an address.
type addressBook struct {
	names     map[netip.Addr]string
	spellings map[netip.AddrPort]string // as the program last wrote them
	senders   map[netip.AddrPort]string // of datagrams
	usedPorts int
}

// lookUp makes up an address for each name, and every node makes up the same.
func (b *addressBook) lookUp(host string) netip.Addr {
	if ip, err := netip.ParseAddr(host); err == nil {
		return ip.Unmap()
	} else if host == "" {
		return netip.IPv4Unspecified()
	} else if host == "localhost" {
		return loopback
	}
	hash := fnv.New32a()
	hash.Write([]byte(host))
	sum := hash.Sum(nil)
	ip := netip.AddrFrom4([4]byte{10, sum[1], sum[2], sum[3]})
	b.names[ip] = host
	return ip
}

func (b *addressBook) noteSpelling(address string) {
	if host, service, err := net.SplitHostPort(address); err == nil {
		// An address that was made up here keeps its name.
		ip := b.lookUp(host)
		if port, err := net.LookupPort("ip", service); err == nil && (b.names[ip] == "" || b.names[ip] == host) {
			b.spellings[netip.AddrPortFrom(ip, uint16(port))] = address
		}
	}
}

// normalize gives each address one form.
func normalize(address netip.AddrPort) netip.AddrPort {
	if ip := address.Addr(); ip.IsValid() && !ip.IsUnspecified() {
		return netip.AddrPortFrom(ip.Unmap(), address.Port())
	}
	return netip.AddrPortFrom(netip.IPv4Unspecified(), address.Port())
}

func isLocal(ip netip.Addr) bool { return ip.IsLoopback() || ip.IsUnspecified() }

// nodeAt returns a node's name, or Nobody.
func (b *addressBook) nodeAt(address endpoint) string {
	ip, spelling := address.IP.Addr(), address.Path
	if address.Network != "unix" {
		if sender, found := b.senders[address.IP]; found && address.Network == "udp" {
			return sender
		}
		if ip.IsMulticast() || ip == netip.AddrFrom4([4]byte{255, 255, 255, 255}) {
			stopAtLimit(fmt.Sprintf("sends to %v, but the host has no multicast or broadcast. Send to each peer instead.", ip))
		}
		if spelling = b.spellings[address.IP]; spelling == "" {
			spelling = address.IP.String()
			if name, found := b.names[ip]; found {
				spelling = fmt.Sprint(name, ":", address.IP.Port())
			}
		}
	}
	host, _, _ := net.SplitHostPort(spelling)
	node := ""
	if process.program.NodeOf != nil {
		node = process.program.NodeOf(process, spelling)
	}
	owner := ownerOfFreePort(address.IP.Port())
	switch {
	case slices.Contains(process.Nodes, node):
		return node
	case owner != "" && isLocal(ip):
		return owner
	case node == Nobody:
		return Nobody
	case node != "":
		stopAtLimit(fmt.Sprintf("uses the address %s, for which NodeOf returns %q, but this run's nodes are %s. "+
			"Return one of those or paxcheck.Nobody. If the program has a fixed number of nodes, give it with --nodes.",
			spelling, node, strings.Join(process.Nodes, ", ")))
	case slices.Contains(process.Nodes, host):
		return host
	case (address.Network == "unix" || isLocal(ip)) && process.network.bound[address.port()] != nil:
		return process.ID
	}
	stopAtLimit(fmt.Sprintf("uses the address %s, and the adapter does not say whose it is. "+
		"Let its NodeOf return one of %s, or paxcheck.Nobody.", spelling, strings.Join(process.Nodes, ", ")))
	return ""
}

// freePort differs between nodes, which may share an IP address, and between a node's starts.
func (b *addressBook) freePort() uint16 {
	b.usedPorts++
	offset := (process.host.incarnation*portsPerNode/7 + b.usedPorts) % portsPerNode
	return uint16(firstFreePort + process.Index*portsPerNode + offset)
}

// ownerOfFreePort returns the node that gets this port if it asks for any, or "".
func ownerOfFreePort(port uint16) string {
	if index := (int(port) - firstFreePort) / portsPerNode; port >= firstFreePort && index < len(process.Nodes) {
		return process.Nodes[index]
	}
	return ""
}

// source returns the address that a peer sees.
func (b *addressBook) source(local, remote endpoint) endpoint {
	if local.Network != "unix" && local.IP.Addr().IsUnspecified() {
		ip := b.lookUp(process.ID)
		if isLocal(remote.IP.Addr()) {
			ip = loopback
		}
		local.IP = netip.AddrPortFrom(ip, local.IP.Port())
	}
	return local
}

// An endpoint is an address in a form that can be sent.
type endpoint struct {
	Network string         `json:"network"` // tcp, udp or unix
	IP      netip.AddrPort `json:"ip,omitzero"`
	Path    string         `json:"path,omitempty"`
}

func endpointOf(network string, address net.Addr) endpoint {
	switch address := address.(type) {
	case *net.TCPAddr:
		return endpoint{Network: network, IP: normalize(address.AddrPort())}
	case *net.UDPAddr:
		return endpoint{Network: network, IP: normalize(address.AddrPort())}
	case *net.UnixAddr:
		return endpoint{Network: network, Path: address.Name}
	}
	return endpoint{Network: network, IP: normalize(netip.AddrPort{})}
}

// port identifies a listener within its node.
func (e endpoint) port() string { return fmt.Sprint(e.Network, " ", e.IP.Port(), e.Path) }

// reached is the address that a dialer ends up at.
func (e endpoint) reached() endpoint {
	if e.IP.Addr().IsUnspecified() {
		e.IP = netip.AddrPortFrom(loopback, e.IP.Port())
	}
	return e
}

func (e endpoint) address() net.Addr {
	switch e.Network {
	case "tcp":
		return net.TCPAddrFromAddrPort(e.IP)
	case "udp":
		return net.UDPAddrFromAddrPort(e.IP)
	case "unix":
		return &net.UnixAddr{Net: "unix", Name: e.Path}
	}
	return nil
}
