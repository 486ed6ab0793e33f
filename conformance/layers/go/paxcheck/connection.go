//go:build paxcheck

package paxcheck

import (
	"bytes"
	"io"
	"net"
	"net/netip"
	"slices"
	"syscall"
)

const (
	maxUnreadBytes = 4 << 20 // how far a writer gets ahead before it has to wait
	maxPartBytes   = 64 << 10
)

// A part is one write, or the end of them.
type part struct {
	Data []byte `json:"data,omitempty"`
	End  ending `json:"end,omitempty"`

	stack []string
}

type ending string

const (
	endsWrites ending = "shutdown"
	closes     ending = "close"
	resets     ending = "reset"
)

// A connection is the program's end of a stream. Its link carries the parts to another node, and its
// twin is the other end within this node.
type connection struct {
	socket
	link
	twin *connection

	inbox       [][]byte
	unreadBytes int
	readers     int // goroutines that wait in Read

	hasEndedReads, hasEndedWrites bool
	hasPeerClosed, resetsOnClose  bool
	isBroken                      bool
	unreported                    error // why it broke, which only the next read or write learns
}

func (c *connection) Receive(buffer []byte) (int, netip.AddrPort, error) {
	process.pause.reach()
	c.readers++
	c.touch()
	err := c.waitUntil(&c.readDeadline, func() bool {
		return len(buffer) == 0 || len(c.inbox) > 0 || c.hasEndedReads || c.isBroken
	})
	c.readers--
	c.touch()
	if err != nil || len(buffer) == 0 {
		return 0, netip.AddrPort{}, err
	}
	if len(c.inbox) == 0 {
		return 0, netip.AddrPort{}, c.takeError(io.EOF)
	}
	count := copy(buffer, c.inbox[0])
	if c.inbox[0] = c.inbox[0][count:]; len(c.inbox[0]) == 0 {
		c.inbox = c.inbox[1:]
	}
	if c.unreadBytes -= count; c.twin != nil {
		c.twin.raise()
	}
	return count, netip.AddrPort{}, nil
}

func (c *connection) takeError(otherwise error) error {
	if err := c.unreported; err != nil {
		c.unreported = nil
		return err
	}
	return otherwise
}

func (c *connection) Send(data []byte, _ netip.AddrPort) (int, error) {
	process.pause.reach()
	err := c.waitUntil(&c.writeDeadline, func() bool {
		ahead := c.unconfirmedBytes
		if c.twin != nil {
			ahead = c.twin.unreadBytes
		}
		return ahead < maxUnreadBytes || c.isBroken || c.hasPeerClosed
	})
	switch {
	case err != nil:
		return 0, err
	case c.isBroken || c.hasEndedWrites || c.hasPeerClosed && c.local.Network == "unix":
		return 0, c.takeError(syscall.EPIPE)
	case len(data) == 0:
	case c.hasPeerClosed:
		c.isBroken = true // TCP takes one more write, which the peer answers with a reset.
	default:
		for piece := range slices.Chunk(bytes.Clone(data), maxPartBytes) {
			c.put(part{Data: piece, stack: traceWrite()})
		}
	}
	return len(data), nil
}

func (c *connection) Shutdown(how int) error {
	switch {
	case c.isClosed:
		return net.ErrClosed
	case how == syscall.SHUT_RD:
		c.hasEndedReads = true
		c.raise()
	case !c.hasEndedWrites:
		c.hasEndedWrites = true
		c.put(part{End: endsWrites})
	}
	return nil
}

func (c *connection) SetLinger(seconds int) error {
	c.resetsOnClose = seconds == 0
	return nil
}

func (c *connection) Close() error {
	if err := c.socket.Close(); err != nil {
		return err
	}
	if c.resetsOnClose || len(c.inbox) > 0 {
		c.put(part{End: resets})
	} else {
		c.put(part{End: closes})
	}
	return nil
}

func (c *connection) put(next part) {
	c.touch()
	switch {
	case c.isBroken || c.hasPeerClosed:
	case c.twin != nil:
		c.twin.take(next)
	default:
		c.unconfirmed = append(c.unconfirmed, next)
		c.unconfirmedBytes += len(next.Data)
		if hasData(next) || !c.hasNewData {
			c.fileOperations, c.hasNewData = process.files.journal.position(), hasData(next)
		}
		process.clock.interrupt()
	}
}

func (c *connection) take(next part) {
	switch next.End {
	case "":
		c.inbox = append(c.inbox, next.Data)
		c.unreadBytes += len(next.Data)
	case resets:
		c.breakWith(syscall.ECONNRESET)
	default:
		c.hasEndedReads, c.hasPeerClosed = true, next.End == closes
	}
	c.raise()
}

func (c *connection) breakWith(cause error) {
	if !c.isBroken && !c.hasEndedReads {
		c.unreported = cause
	}
	c.isBroken = true
	c.touch()
	c.raise()
}
