//go:build paxcheck

package net

import (
	"context"
	"internal/poll"
	"io"
	"net/netip"
	"runtime"
	"syscall"
	"time"
)

// A HostedSocket stands in for the system's, so that a program still gets a *TCPConn or the like.
type HostedSocket interface {
	Addresses() (local, remote Addr)
	SetDeadline(at time.Time, reads, writes bool) error
	Close() error
	Accept() (HostedSocket, error)
	Receive(buffer []byte) (int, netip.AddrPort, error)
	Send(data []byte, to netip.AddrPort) (int, error)
	Shutdown(how int) error
	SetLinger(seconds int) error
}

// Hosted has the functions that package paxcheck supplies.
var Hosted struct {
	Open         func(ctx context.Context, network string, local, remote Addr, mayShare bool) (HostedSocket, error)
	LookUp       func(host string) IP
	NoteSpelling func(address string)

	NeedsOwnConnection func() bool // whether the caller must not share one with the program
}

func init() {
	Hosted.NeedsOwnConnection = func() bool { return false }
}

// HostedLimit serves the files that do not import package runtime.
func HostedLimit(advice string) { runtime.Hosted.Limit(advice) }

type controlFunction = func(ctx context.Context, network, address string, raw syscall.RawConn) error

// openHosted gives a Control function no descriptor, and assumes that it would set SO_REUSEPORT.
func openHosted(ctx context.Context, network string, family, kind int, local, remote sockaddr, control controlFunction) (*netFD, error) {
	fd := newHostedFD(network, family, kind)
	if control != nil {
		address := remote
		if address == nil {
			address = local
		}
		if err := control(ctx, fd.ctrlNetwork(), address.String(), newRawConn(fd)); err != nil {
			return nil, err
		}
	}
	socket, err := Hosted.Open(ctx, network, local, remote, control != nil)
	if err != nil {
		if err == ctx.Err() {
			err = mapErr(err)
		}
		return nil, err
	}
	return fd.attachHosted(socket), nil
}

func newHostedFD(network string, family, kind int) *netFD {
	return &netFD{pfd: poll.FD{Sysfd: -1, IsSimulated: true}, net: network, family: family, sotype: kind}
}

func (fd *netFD) attachHosted(socket HostedSocket) *netFD {
	fd.hosted = socket
	fd.laddr, fd.raddr = socket.Addresses()
	fd.isConnected = fd.raddr != nil
	return fd
}

func (fd *netFD) acceptHosted() (*netFD, error) {
	socket, err := fd.hosted.Accept()
	if err != nil {
		return nil, err
	}
	return newHostedFD(fd.net, fd.family, fd.sotype).attachHosted(socket), nil
}

func (fd *netFD) receiveHosted(buffer []byte) (int, netip.AddrPort, error) {
	count, from, err := fd.hosted.Receive(buffer)
	return count, from, wrapSyscallError("read", err)
}

// readRawHosted serves a RawConn, as gRPC uses it. The first try finds no data, and later ones wait.
func (fd *netFD) readRawHosted(try func(descriptor uintptr) (isDone bool)) error {
	syscall.Hosted.ReadSocket = func([]byte) (int, error) { return -1, syscall.EAGAIN }
	for !try(syscall.HostedDescriptor) {
		syscall.Hosted.ReadSocket = func(buffer []byte) (int, error) {
			count, _, err := fd.hosted.Receive(buffer)
			if err == io.EOF {
				err = nil
			}
			return count, err
		}
	}
	return nil
}

func (fd *netFD) sendHosted(data []byte, to netip.AddrPort) (int, error) {
	count, err := fd.hosted.Send(data, to)
	return count, wrapSyscallError("write", err)
}

func (fd *netFD) writeHosted(data []byte) (int, error) { return fd.sendHosted(data, netip.AddrPort{}) }

func (fd *netFD) writeBuffersHosted(buffers *Buffers) (int64, error) {
	var data []byte
	for _, buffer := range *buffers {
		data = append(data, buffer...)
	}
	count, err := fd.Write(data)
	buffers.consume(int64(count))
	return int64(count), err
}

func (c *UDPConn) readFromHosted(buffer []byte) (int, *UDPAddr, error) {
	count, from, err := c.fd.receiveHosted(buffer)
	if err != nil {
		return 0, nil, err
	}
	return count, UDPAddrFromAddrPort(from), nil
}

func (c *UDPConn) writeToHosted(data []byte, to netip.AddrPort) (int, error) {
	switch {
	case c.fd.isConnected:
		return 0, ErrWriteToConnected
	case to == netip.AddrPort{}:
		return 0, errMissingAddress
	}
	return c.fd.sendHosted(data, to)
}
