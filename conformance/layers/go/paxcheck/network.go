//go:build paxcheck

package paxcheck

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net"
	"net/netip"
	"os"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// A message is what paxcheck carries. Type and Text only describe it.
type message struct {
	Type     string    `json:"type"`
	Text     string    `json:"text"`
	Segment  *segment  `json:"wire,omitempty"`
	Datagram *datagram `json:"datagram,omitempty"`
}

// network stands in for the sockets of one node's system.
type network struct {
	addressBook
	host        *Host
	bound       ports
	connections map[connectionKey]*connection
	opened      []*connection
	touched     []*connection              // those that have changed in this step
	sentBytes   int                        // in this step
	dialCounts  map[string]int             // by peer
	listening   map[string]map[string]bool // the ports at which each peer has answered since it last failed

	silent       map[string]bool // the peers that count as dead, until they are heard again
	quickRefusal time.Duration   // the latest, or 0 if any peer has been heard since

	// The highest connection from each start of each peer that any start of this node has accepted,
	// and that an earlier start has. A copy of such a connection's first segment must not reopen it.
	accepted, acceptedEarlier map[string]int
}

func newNetwork(host *Host, acceptedEarlier map[string]int) *network {
	n := &network{
		addressBook: addressBook{
			names:     map[netip.Addr]string{},
			spellings: map[netip.AddrPort]string{},
			senders:   map[netip.AddrPort]string{},
		},
		host:        host,
		bound:       ports{},
		connections: map[connectionKey]*connection{},
		dialCounts:  map[string]int{},
		listening:   map[string]map[string]bool{},
		silent:      map[string]bool{},
		accepted:    map[string]int{},

		acceptedEarlier: acceptedEarlier,
	}
	maps.Copy(n.accepted, acceptedEarlier)
	for _, node := range host.Nodes {
		n.lookUp(node)
	}
	net.Hosted.Open, net.Hosted.NoteSpelling = n.open, n.noteSpelling
	net.Hosted.NeedsOwnConnection = needsOwnConnection
	net.Hosted.LookUp = func(host string) net.IP { return net.IP(n.lookUp(host).AsSlice()).To16() }
	return n
}

func (n *network) open(ctx context.Context, name string, localAddress, remoteAddress net.Addr, mayShare bool) (net.HostedSocket, error) {
	freezeIfExited()
	kind := strings.TrimRight(name, "46")
	if !slices.Contains([]string{"tcp", "udp", "unix"}, kind) {
		stopAtLimit(fmt.Sprintf("opens a socket of the kind %q, but the host has only tcp, udp and unix. Use one of those.", name))
	}
	local, remote := endpointOf(kind, localAddress), endpointOf(kind, remoteAddress)
	isDialing := remote.IP.Port() != 0 || remote.Path != "" || localAddress == nil
	if isDialing {
		process.pause.reach()
	}
	for kind != "unix" && local.IP.Port() == 0 {
		free := endpoint{Network: kind, IP: netip.AddrPortFrom(local.IP.Addr(), n.freePort())}
		if n.bound[free.port()] == nil {
			local = free
		} else if len(n.bound) >= portsPerNode {
			stopAtLimit(fmt.Sprintf("has %d sockets open. Close each one after use.", len(n.bound)))
		}
	}
	if isDialing && kind != "udp" {
		return n.dial(ctx, n.source(local, remote), remote)
	}
	var opened net.HostedSocket = &listener{socket: socket{local: local}}
	if isDialing {
		opened = &datagramSocket{socket: socket{local: n.source(local, remote), remote: remote.reached()}, peer: n.nodeAt(remote)}
	} else if kind == "udp" {
		opened = &datagramSocket{socket: socket{local: local}}
	}
	return opened, n.bound.bind(local, binding{opened, local.IP.Addr(), strings.TrimPrefix(name, kind), mayShare})
}

// These are the choices for a node's messages to itself, since its own acceptor may well answer last.
const (
	immediate = "immediate"
	late      = "late"
	// Only saved schedules have this one. It is like late, but the client shares the program's
	// HTTP connections, so a call on one of the client's is no step of the schedule.
	lateUnlessShared = "delayed"
)

// chooseDeliveryToItself returns immediate for a saved schedule without the setting.
func chooseDeliveryToItself() string {
	const setting = "messages to itself"
	if string(process.host.settings.Chosen[setting]) == strconv.Quote(lateUnlessShared) {
		return Choose(process.host, setting, immediate, lateUnlessShared)
	}
	return Choose(process.host, setting, immediate, late)
}

// isImmediate reports whether a message bypasses the simulated network, as the client's always do.
func isImmediate(peer string) bool {
	return peer == process.ID && (process.client.isCalling() || chooseDeliveryToItself() == immediate)
}

// needsOwnConnection keeps the program from reusing a connection that meets no faults.
func needsOwnConnection() bool {
	return process.client.isCalling() && chooseDeliveryToItself() == late
}

func (n *network) receive(from string, body json.RawMessage) {
	n.silent[from], n.quickRefusal = false, 0
	if received := Decode[message](body); received.Segment != nil {
		n.receiveSegment(from, received)
	} else {
		n.receiveDatagram(from, received.Datagram)
	}
}

// send notes how many of the step's operations on files came before the program wrote the message.
func (n *network) send(peer string, sent message, fileOperations int, stack []string) {
	n.host.Send(peer, sent)
	last := &n.host.outbox[len(n.host.outbox)-1]
	last.fileOperations, last.stack = fileOperations, stack
}

// flush sends one segment for each connection to which this step has written.
func (n *network) flush() {
	for _, c := range n.touched {
		c.isTouched = false
		c.flush()
	}
	n.touched, n.sentBytes = n.touched[:0], 0
}

// hasRoomFor keeps a step's messages within the size that paxcheck takes, and reserves the room.
func (n *network) hasRoomFor(data []byte) bool {
	const maxStepBytes, overhead = 400 << 10, 16
	n.sentBytes += len(data) + overhead
	return n.sentBytes <= maxStepBytes
}

func (n *network) isRetrying() bool {
	return slices.ContainsFunc(n.opened, func(c *connection) bool { return c.retry != nil })
}

// closeAll does what the system does when a program exits.
func (n *network) closeAll() {
	for _, c := range n.opened {
		_ = c.Close()
	}
	clear(n.bound)
}

// socket has what all kinds share, and refuses what only others can do.
type socket struct {
	signal
	local, remote               endpoint
	readDeadline, writeDeadline time.Time
	isClosed                    bool
}

func (s *socket) Addresses() (local, remote net.Addr) { return s.local.address(), s.remote.address() }

func (s *socket) SetDeadline(at time.Time, reads, writes bool) error {
	if s.isClosed {
		return net.ErrClosed
	}
	if reads {
		s.readDeadline = at
	}
	if writes {
		s.writeDeadline = at
	}
	s.raise()
	return nil
}

// waitUntil follows a deadline that is changed meanwhile.
func (s *socket) waitUntil(deadline *time.Time, isReady func() bool) error {
	for freezeIfExited(); ; s.await(*deadline) {
		switch {
		case s.isClosed:
			return net.ErrClosed
		case !deadline.IsZero() && time.Until(*deadline) <= 0:
			return os.ErrDeadlineExceeded
		case isReady():
			return nil
		}
	}
}

func (s *socket) Close() error {
	if s.isClosed {
		return net.ErrClosed
	}
	s.isClosed = true
	s.raise()
	return nil
}

func (*socket) Accept() (net.HostedSocket, error)        { return nil, syscall.EINVAL }
func (*socket) Send([]byte, netip.AddrPort) (int, error) { return 0, syscall.ENOTCONN }
func (*socket) Shutdown(int) error                       { return syscall.ENOTCONN }
func (*socket) SetLinger(int) error                      { return nil }

func (*socket) Receive([]byte) (int, netip.AddrPort, error) {
	return 0, netip.AddrPort{}, syscall.ENOTCONN
}

type listener struct {
	socket
	backlog []*connection
}

func (l *listener) Accept() (net.HostedSocket, error) {
	if err := l.waitUntil(&l.readDeadline, func() bool { return len(l.backlog) > 0 }); err != nil {
		return nil, err
	}
	next := l.backlog[0]
	l.backlog = l.backlog[1:]
	return next, nil
}

func (l *listener) Close() error {
	for _, waiting := range l.backlog {
		waiting.resetsOnClose = true
		_ = waiting.Close()
	}
	process.network.bound.unbind(l.local, l)
	return l.socket.Close()
}
