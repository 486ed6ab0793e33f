// Usage: probe OWN_PORT PEER_PORT
//
// Reads one operation per line, such as "recv 2", and prints what it saw. Those in this file act on
// the newest connection.
package main

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"
)

var errorNames = map[error]string{
	context.Canceled:       "cancelled",
	net.ErrClosed:          "closed",
	os.ErrDeadlineExceeded: "timeout",
	syscall.EADDRINUSE:     "in use",
	syscall.ECONNREFUSED:   "refused",
	syscall.ECONNRESET:     "reset",
	syscall.EMSGSIZE:       "too long",
	syscall.ENOENT:         "missing",
	syscall.EPIPE:          "broken pipe",
	syscall.ETIMEDOUT:      "unreachable",
}

func nameOf(err error) string {
	if err == nil {
		return "ok"
	}
	if err == io.EOF {
		return "eof"
	}
	// Programs inspect an error through its type and its Timeout method too.
	failure, isOpError := err.(*net.OpError)
	for known, name := range errorNames {
		isTimeout := known == os.ErrDeadlineExceeded || known == syscall.ETIMEDOUT
		if isOpError && errors.Is(err, known) && failure.Timeout() == isTimeout {
			return name
		}
	}
	return fmt.Sprintf("%T %v", err, err)
}

func pattern(size int) []byte {
	data := make([]byte, size)
	for i := range data {
		data[i] = byte(i % 251)
	}
	return data
}

// deadline returns the time in ms milliseconds, or no deadline for 0.
func deadline(ms int) time.Time {
	if ms == 0 {
		return time.Time{}
	}
	return time.Now().Add(time.Duration(ms) * time.Millisecond)
}

func udpAddress(address string) *net.UDPAddr {
	resolved, err := net.ResolveUDPAddr("udp", address)
	if err != nil {
		panic(err)
	}
	return resolved
}

func withHost(host, address string) string {
	_, port, _ := net.SplitHostPort(address)
	return net.JoinHostPort(host, port)
}

func reusePort(_, _ string, socket syscall.RawConn) error {
	const reusePortOnLinux = 15
	return socket.Control(func(descriptor uintptr) {
		syscall.SetsockoptInt(int(descriptor), syscall.SOL_SOCKET, reusePortOnLinux, 1)
	})
}

func unixPath(address string) string {
	_, port, _ := net.SplitHostPort(address)
	return port + ".sock"
}

type probe struct {
	own, peer   string
	listener    net.Listener
	connections []net.Conn
	sender      net.Addr // of the latest datagram, and at first the peer
}

func (p *probe) add(connection net.Conn, err error) string {
	if err == nil {
		p.connections = append(p.connections, connection)
	}
	return nameOf(err)
}

func (p *probe) listen(network, address string) string {
	listener, err := net.Listen(network, address)
	if err == nil {
		p.listener = listener
	}
	return nameOf(err)
}

func (p *probe) newest() net.Conn { return p.connections[len(p.connections)-1] }

func (p *probe) send(data []byte) string {
	_, err := p.newest().Write(data)
	return nameOf(err)
}

func (p *probe) recv(size int) string {
	data := make([]byte, size)
	count, err := p.newest().Read(data)
	if err != nil {
		return nameOf(err)
	}
	return string(data[:count])
}

func (p *probe) portName(address net.Addr) string {
	_, port, _ := net.SplitHostPort(address.String())
	switch "127.0.0.1:" + port {
	case p.own:
		return "own"
	case p.peer:
		return "peer"
	}
	return "other"
}

func (p *probe) openUDP(kind string) (net.Conn, error) {
	switch kind {
	case "connected":
		return net.Dial("udp", p.peer)
	case "bound":
		return net.ListenUDP("udp", udpAddress(p.own))
	}
	return net.ListenUDP("udp", udpAddress("127.0.0.1:0"))
}

func (p *probe) perform(operation, argument string) string {
	number, _ := strconv.Atoi(argument)
	switch operation {
	case "swap":
		slices.Reverse(p.connections)
		return "ok"
	case "listen":
		return p.listen("tcp", p.own)
	case "unlisten":
		return nameOf(p.listener.Close())
	case "accept":
		p.listener.(interface{ SetDeadline(time.Time) error }).SetDeadline(deadline(number))
		return p.add(p.listener.Accept())
	case "connect":
		if argument == "self" {
			return p.add(net.Dial("tcp", p.own))
		}
		return p.add(net.Dial("tcp", p.peer))
	case "connect_within":
		connection, err := net.DialTimeout("tcp", p.peer, time.Duration(number)*time.Millisecond)
		if failure, isNetError := err.(net.Error); isNetError && failure.Timeout() {
			return "timeout"
		}
		return p.add(connection, err)
	case "connect_until_error":
		for delay := 2 * time.Millisecond; ; delay *= 2 {
			if result := p.perform("connect", ""); result != "ok" {
				return result
			}
			p.newest().Close()
			time.Sleep(delay)
		}
	case "listen_unix":
		os.Remove(unixPath(p.own))
		return p.listen("unix", unixPath(p.own))
	case "connect_unix":
		return p.add(net.Dial("unix", unixPath(p.peer)))
	case "call":
		if result := p.perform("connect", ""); result != "ok" {
			return result
		}
		if result := p.send([]byte("hello")); result != "ok" {
			return result
		}
		return p.recv(99)
	case "send":
		return p.send([]byte(argument))
	case "send_until_error":
		for delay := 2 * time.Millisecond; ; delay *= 2 {
			if result := p.send([]byte("x")); result != "ok" {
				return result
			}
			time.Sleep(delay)
		}
	case "send_pattern":
		return p.send(pattern(number))
	case "recv":
		return p.recv(number)
	case "recv_pattern":
		data := make([]byte, number)
		_, err := io.ReadFull(p.newest(), data)
		if err == nil && !bytes.Equal(data, pattern(number)) {
			return "damaged"
		}
		return nameOf(err)
	case "drain":
		data, err := io.ReadAll(p.newest())
		if err == nil {
			err = io.EOF
		}
		return fmt.Sprintf("%s, %s", data, nameOf(err))
	case "timeout":
		return nameOf(p.newest().SetDeadline(deadline(number)))
	case "shutdown":
		return nameOf(p.newest().(interface{ CloseWrite() error }).CloseWrite())
	case "close":
		return nameOf(p.newest().Close())
	case "abort":
		p.newest().(*net.TCPConn).SetLinger(0)
		return nameOf(p.newest().Close())
	case "ports":
		return p.portName(p.newest().LocalAddr()) + " to " + p.portName(p.newest().RemoteAddr())
	case "udp":
		return p.add(p.openUDP(argument))
	case "udp_many":
		for range number {
			another, err := p.openUDP("")
			if err != nil {
				return nameOf(err)
			}
			another.Close()
		}
		return "ok"
	case "sendto":
		_, err := p.newest().(net.PacketConn).WriteTo([]byte(argument), p.sender)
		return nameOf(err)
	case "recvfrom":
		data := make([]byte, number)
		count, sender, err := p.newest().(net.PacketConn).ReadFrom(data)
		if err != nil {
			return nameOf(err)
		}
		p.sender = sender
		return fmt.Sprintf("[%s] from %s", data[:count], p.portName(sender))

	// The remaining operations have no counterpart in Python.
	case "close_during_recv":
		time.AfterFunc(20*time.Millisecond, func() { p.newest().Close() })
		return p.recv(9)
	case "expire_during_recv":
		time.AfterFunc(20*time.Millisecond, func() { p.newest().SetReadDeadline(deadline(-1)) })
		return p.recv(9)
	case "close_during_accept":
		time.AfterFunc(20*time.Millisecond, func() { p.listener.Close() })
		return p.add(p.listener.Accept())
	case "echo":
		connection := p.newest().(*net.TCPConn)
		if err := errors.Join(connection.SetNoDelay(true), connection.SetKeepAlive(true)); err != nil {
			return nameOf(err)
		}
		_, err := io.Copy(connection, connection)
		return nameOf(err)
	case "listen_at":
		return p.listen("tcp", withHost(argument, p.own))
	case "listen_shared":
		var err error
		p.listener, err = (&net.ListenConfig{Control: reusePort}).Listen(context.Background(), "tcp", p.own)
		return nameOf(err)
	case "connect_at":
		return p.add(net.Dial("tcp", withHost(argument, p.peer)))
	case "udp_between":
		return p.add(net.DialUDP("udp", udpAddress(p.own), udpAddress(p.peer)))
	case "send_as_stranger":
		stranger, err := net.DialUDP("udp", udpAddress(withHost("127.0.0.2", p.peer)), udpAddress(p.own))
		if err == nil {
			_, err = stranger.Write([]byte("stranger"))
		}
		return nameOf(err)
	case "connect_cancelled":
		cancelled, cancel := context.WithCancel(context.Background())
		cancel()
		return p.add(new(net.Dialer).DialContext(cancelled, "tcp", p.peer))
	}
	if result, isKnown := performOnFiles(operation, argument); isKnown {
		return result
	}
	return processOperations[operation](argument)
}

func main() {
	p := probe{own: "127.0.0.1:" + os.Args[1], peer: "127.0.0.1:" + os.Args[2]}
	p.sender = udpAddress(p.peer)
	for lines := bufio.NewScanner(os.Stdin); lines.Scan() && lines.Text() != "exit"; {
		operation, argument, _ := strings.Cut(lines.Text(), " ")
		fmt.Println(p.perform(operation, argument))
	}
}
