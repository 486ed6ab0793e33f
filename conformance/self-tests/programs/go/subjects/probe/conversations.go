package main

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/rpc"
	"os"
	"strings"
	"syscall"
	"time"
)

// pause is long enough for the other side to act first, also on a busy machine.
const pause = 300 * time.Millisecond

// A conversation has the same results on real and on simulated sockets.
type conversation struct {
	serve func(listener net.Listener) any
	call  func(address string) any
}

func between(serve, call func(c *net.TCPConn) any) conversation {
	return conversation{
		func(listener net.Listener) any { return serve(must(listener.Accept()).(*net.TCPConn)) },
		func(address string) any { return call(must(net.Dial("tcp", address)).(*net.TCPConn)) },
	}
}

var conversations = map[string]conversation{
	"order": between(readAll, func(c *net.TCPConn) any {
		for _, word := range []string{"a", "b", "c", "d"} {
			write(c, word)
			time.Sleep(time.Millisecond)
		}
		return outcome(c.Close())
	}),
	"large": between(
		func(c *net.TCPConn) any { return bytes.Equal(must(io.ReadAll(c)), largeText()) },
		func(c *net.TCPConn) any {
			defer c.Close()
			return must(c.Write(largeText()))
		}),
	"half-close": between(
		func(c *net.TCPConn) any {
			defer c.Close()
			return write(c, fmt.Sprint("re: ", readAll(c)))
		},
		func(c *net.TCPConn) any {
			write(c, "hello")
			check(c.CloseWrite())
			return readAll(c)
		}),
	"server-first": between(
		func(c *net.TCPConn) any { return write(c, "welcome") },
		read),
	"raw-read": between(
		func(c *net.TCPConn) any {
			defer c.Close()
			return write(c, "welcome")
		},
		func(c *net.TCPConn) any { return fmt.Sprint(readRaw(c), ", then ", len(readRaw(c))) }),
	"deadline": between(
		func(c *net.TCPConn) any {
			read(c)
			return write(c, "late")
		},
		func(c *net.TCPConn) any {
			check(c.SetReadDeadline(time.Now().Add(pause)))
			first := read(c)
			check(c.SetReadDeadline(time.Time{}))
			write(c, "now")
			return fmt.Sprint(first, ", ", read(c))
		}),
	"close-while-reading": between(read, func(c *net.TCPConn) any {
		time.AfterFunc(pause, func() { c.Close() })
		return read(c)
	}),
	"close-with-unread-bytes": between(
		func(c *net.TCPConn) any {
			must(c.Read(make([]byte, 1)))
			return outcome(c.Close())
		},
		func(c *net.TCPConn) any {
			write(c, "two")
			return read(c)
		}),
	"write-after-peer-closed": between(
		func(c *net.TCPConn) any { return outcome(c.Close()) },
		func(c *net.TCPConn) any {
			end, first := read(c), write(c, "one")
			time.Sleep(pause)
			return fmt.Sprint(end, ", ", first, ", ", write(c, "two"))
		}),
	"closed-listener": {
		func(listener net.Listener) any { return outcome(listener.Close()) },
		func(address string) any {
			time.Sleep(pause)
			_, err := net.Dial("tcp", address)
			return outcome(err)
		}},
	"port-in-use": {
		func(listener net.Listener) any {
			_, err := net.Listen("tcp", listener.Addr().String())
			return outcome(err)
		},
		func(string) any { return "ok" }},
	"http": {
		func(listener net.Listener) any {
			go http.Serve(listener, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				fmt.Fprint(w, r.URL.Path, " ", readAll(r.Body))
			}))
			return "ok"
		},
		func(address string) any {
			post := func(body string) any {
				return readAll(must(http.Post("http://"+address+"/prepare", "text/plain", strings.NewReader(body))).Body)
			}
			return fmt.Sprint(post("ballot 1"), ", ", post("ballot 2"))
		}},
	"rpc": {
		func(listener net.Listener) any {
			check(rpc.Register(Echo{}))
			go rpc.Accept(listener)
			return "ok"
		},
		func(address string) any {
			var reply string
			check(must(rpc.Dial("tcp", address)).Call("Echo.Shout", "hello", &reply))
			return reply
		}},
}

// Echo is a service of net/rpc.
type Echo struct{}

func (Echo) Shout(text string, reply *string) error {
	*reply = strings.ToUpper(text)
	return nil
}

func init() {
	actions["serve"] = func(name string) any {
		return fmt.Sprint("server: ", conversations[name].serve(must(net.Listen("tcp", ":8500"))))
	}
	actions["call"] = func(name string) any { return fmt.Sprint("client: ", conversations[name].call("n2:8500")) }
}

func playBothSides(name string) {
	listener, served := must(net.Listen("tcp", "127.0.0.1:0")), make(chan any)
	go func() { served <- conversations[name].serve(listener) }()
	fmt.Println("client:", conversations[name].call(listener.Addr().String()))
	fmt.Println("server:", <-served)
}

func largeText() []byte { return bytes.Repeat([]byte("0123456789"), 100_000) }

func readAll[R io.Reader](reader R) any { return string(must(io.ReadAll(reader))) }

func read[R io.Reader](reader R) any {
	buffer := make([]byte, 100)
	count, err := reader.Read(buffer)
	if err != nil {
		return outcome(err)
	}
	return string(buffer[:count])
}

func readRaw(c *net.TCPConn) (text string) {
	check(must(c.SyscallConn()).Read(func(descriptor uintptr) bool {
		buffer := make([]byte, 100)
		count, err := syscall.Read(int(descriptor), buffer)
		text = string(buffer[:max(count, 0)])
		return err != syscall.EAGAIN
	}))
	return text
}

func write(writer io.Writer, text string) any {
	_, err := io.WriteString(writer, text)
	return outcome(err)
}

// outcome leaves out the addresses that an error names.
func outcome(err error) string {
	for name, known := range map[string]error{
		"ok":          nil,
		"end":         io.EOF,
		"timeout":     os.ErrDeadlineExceeded,
		"closed":      net.ErrClosed,
		"missing":     os.ErrNotExist,
		"refused":     syscall.ECONNREFUSED,
		"reset":       syscall.ECONNRESET,
		"broken pipe": syscall.EPIPE,
		"in use":      syscall.EADDRINUSE,
	} {
		if errors.Is(err, known) {
			return name
		}
	}
	return err.Error()
}
