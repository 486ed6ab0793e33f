//go:build paxcheck

package paxcheck

import (
	"bytes"
	"net/netip"
	"slices"
	"syscall"
)

const maxDatagramBytes = 65507

type datagram struct {
	From netip.AddrPort `json:"from"`
	Port uint16         `json:"port"`
	Data []byte         `json:"data"`
}

type datagramSocket struct {
	socket
	peer  string // if it is connected
	inbox []*datagram
}

func (s *datagramSocket) Close() error {
	process.network.bound.unbind(s.local, s)
	return s.socket.Close()
}

func (s *datagramSocket) Receive(buffer []byte) (int, netip.AddrPort, error) {
	process.pause.reach()
	if err := s.waitUntil(&s.readDeadline, func() bool { return len(s.inbox) > 0 }); err != nil {
		return 0, netip.AddrPort{}, err
	}
	next := s.inbox[0]
	s.inbox = s.inbox[1:]
	return copy(buffer, next.Data), next.From, nil
}

func (s *datagramSocket) Send(data []byte, address netip.AddrPort) (int, error) {
	process.pause.reach()
	if err := s.waitUntil(&s.writeDeadline, func() bool { return true }); err != nil {
		return 0, err
	}
	n, peer, to := process.network, s.peer, s.remote
	switch {
	case len(data) > maxDatagramBytes:
		return 0, syscall.EMSGSIZE
	case peer == "" && address == netip.AddrPort{}:
		return 0, syscall.EDESTADDRREQ
	case peer == "":
		to = endpoint{Network: "udp", IP: normalize(address)}
		peer = n.nodeAt(to)
	}
	sent := &datagram{n.source(s.local, to).IP, to.IP.Port(), bytes.Clone(data)}
	if isImmediate(peer) {
		n.receiveDatagram(peer, sent)
	} else if peer != Nobody && n.hasRoomFor(data) {
		kind, text := describe(data, "", gobTypes{})
		n.send(peer, message{Type: kind, Text: text, Datagram: sent}, process.files.journal.position(), traceWrite())
	}
	return len(data), nil
}

func (n *network) receiveDatagram(from string, received *datagram) {
	n.senders[received.From] = from
	to := endpoint{Network: "udp", IP: netip.AddrPortFrom(loopback, received.Port)}
	for _, bound := range slices.Backward(n.bound[to.port()]) {
		// The node stands for the host, since it may not know the IP address at which others reach it.
		if s := bound.socket.(*datagramSocket); s.peer == "" || s.peer == from && s.remote.IP.Port() == received.From.Port() {
			s.inbox = append(s.inbox, received)
			s.raise()
			return
		}
	}
}
