package main

import (
	"bufio"
	"crypto/rand"
	"crypto/tls"
	"encoding/gob"
	"encoding/hex"
	"fmt"
	"hash/maphash"
	"io"
	"log"
	"maps"
	"net"
	"net/http"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"
)

var (
	connection net.Conn
	count      int
	firstNote  time.Time
	mutex      sync.Mutex
)

func init() {
	for _, group := range []map[string]func(string) any{socketActions, fileActions, processActions, refusedActions} {
		maps.Copy(actions, group)
	}
}

var socketActions = map[string]func(string) any{
	"echo-after": func(delay string) any {
		for listener := must(net.Listen("tcp", ":8500")); ; {
			go echo(must(listener.Accept()), must(time.ParseDuration(delay)))
		}
	},
	"listen": func(argument string) any {
		network, address, _ := strings.Cut(argument, " ")
		return must(net.Listen(network, address)).Addr()
	},
	"dial": func(address string) any {
		var err error
		connection, err = net.Dial("tcp", address)
		return outcome(err)
	},
	"dial-from": func(port string) any {
		dialer := net.Dialer{LocalAddr: must(net.ResolveTCPAddr("tcp", ":"+port))}
		return must(dialer.Dial("tcp", "n2:8500")).LocalAddr().(*net.TCPAddr).Port
	},
	"dial-with-veto": func(address string) any {
		dialer := net.Dialer{Control: func(network, _ string, raw syscall.RawConn) error {
			check(raw.Control(func(uintptr) {}))
			return fmt.Errorf("no %s", network)
		}}
		_, err := dialer.Dial("tcp", address)
		return fmt.Sprint(err)
	},
	"serve-http": func(address string) any {
		go http.Serve(must(net.Listen("tcp", address)), http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
		return nil
	},
	"dial-unix": func(path string) any {
		_, err := net.Dial("unix", path)
		return outcome(err)
	},
	"redial": func(address string) any {
		for {
			if _, err := net.Dial("tcp", address); err == nil {
				return "ok"
			}
		}
	},
	"send-gob": func(string) any {
		type Vote struct{ Ballot int }
		type Message struct {
			Kind    string
			OK      bool
			Votes   map[int][]Vote
			Command any
			Weight  float64
		}
		gob.Register(Vote{})
		return gob.NewEncoder(connection).Encode(Message{"promise", false, map[int][]Vote{7: {{-300}, {0}}}, Vote{2}, 0.5})
	},
	"ask": func(text string) any {
		write(connection, text)
		return read(connection)
	},
	"keep-asking": func(text string) any {
		for {
			write(connection, text)
			read(connection)
		}
	},
	"answer-datagram": func(string) any {
		socket, buffer := must(net.ListenPacket("udp", ":8500")), make([]byte, 100)
		size, from, err := socket.ReadFrom(buffer)
		check(err)
		must(socket.WriteTo(append([]byte("re: "), buffer[:size]...), from))
		return nil
	},
	"send-datagram": func(text string) any {
		socket := must(net.Dial("udp", "n2:8500"))
		write(socket, text)
		return read(socket)
	},
	"count-real-sockets": func(string) any {
		sockets := 0
		for descriptor := 3; descriptor < 100; descriptor++ {
			if _, err := syscall.Getsockname(descriptor); err == nil {
				sockets++
			}
		}
		return sockets
	},
}

func echo(c net.Conn, delay time.Duration) {
	for buffer := make([]byte, 100); ; {
		size, err := c.Read(buffer)
		if err != nil {
			return
		}
		fmt.Printf("got %s\n", buffer[:size])
		time.Sleep(delay)
		write(c, "re: "+string(buffer[:size]))
	}
}

var fileActions = map[string]func(string) any{
	"read": func(path string) any {
		content, err := os.ReadFile(path)
		if err != nil {
			return outcome(err)
		}
		return strings.TrimSpace(string(content))
	},
	"write":          func(path string) any { return outcome(os.WriteFile(path, []byte("from the node"), 0o644)) },
	"truncate":       func(path string) any { return outcome(os.Truncate(path, 0)) },
	"rename":         func(path string) any { return outcome(os.Rename(path, path+".old")) },
	"remove":         func(path string) any { return outcome(os.Remove(path)) },
	"remove-all":     func(path string) any { return outcome(os.RemoveAll(path)) },
	"append":         func(path string) any { return open(path, os.O_WRONLY|os.O_APPEND|os.O_CREATE) },
	"open":           func(path string) any { return open(path, os.O_RDWR) },
	"open-or-create": func(path string) any { return open(path, os.O_RDWR|os.O_CREATE) },
	"create":         func(path string) any { return open(path, os.O_RDWR|os.O_CREATE|os.O_TRUNC) },
	"chmod":          func(path string) any { return outcome(os.Chmod(path, 0o600)) },
	"log-to": func(path string) any {
		file := must(os.OpenFile(path, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o644))
		write(file, "logged\n")
		return outcome(file.Close())
	},
	"age-after-write": func(path string) any {
		file := must(os.Create(path))
		time.Sleep(time.Minute)
		write(file, "late")
		time.Sleep(time.Second)
		return time.Since(must(file.Stat()).ModTime()).Round(time.Second)
	},
	"lock": func(path string) any {
		return outcome(syscall.Flock(must(syscall.Open(path, os.O_RDONLY, 0)), syscall.LOCK_EX|syscall.LOCK_NB))
	},
	"write-buffered": func(path string) any {
		writer := bufio.NewWriter(must(os.Create(path)))
		defer writer.Flush()
		write(writer, "flushed")
		check(writer.Flush())
		write(writer, " and buffered")
		select {}
	},
}

func open(path string, flags int) any {
	_, err := os.OpenFile(path, flags, 0o644)
	return outcome(err)
}

var processActions = map[string]func(string) any{
	"now": func(string) any { return time.Now().UnixMicro() },
	"tick": func(string) any {
		for {
			time.Sleep(90 * time.Millisecond)
			fmt.Println("tick") // A silent node gets longer ticks.
		}
	},
	"note": func(text string) any {
		if firstNote.IsZero() {
			firstNote = time.Now()
		}
		return fmt.Sprint(text, " at ", time.Since(firstNote).Round(time.Second).Seconds())
	},
	"await-second": func(readings string) any {
		deadline := time.Now().Add(time.Second)
		for range must(strconv.Atoi(readings)) {
			time.Now()
		}
		time.Sleep(time.Until(deadline))
		return nil
	},
	"id":     func(string) any { return os.Getpid() },
	"exists": func(id string) any { return syscall.Kill(must(strconv.Atoi(id)), 0) == nil },
	"count": func(string) any {
		count++
		return count
	},
	"draw": func(string) any { return rand.Text() },
	"hash": func(text string) any { return maphash.String(maphash.MakeSeed(), text) },
	"draw-from": func(device string) any {
		data := make([]byte, 16)
		must(io.ReadFull(must(os.Open(device)), data))
		return hex.EncodeToString(data)
	},
	"hash-after-dial": func(address string) any {
		must(net.Dial("tcp", address))
		return actions["hash"]("")
	},
	"lacks-txt-record": func(name string) any {
		_, err := net.LookupTXT(name)
		failure, isDNSError := err.(*net.DNSError)
		return isDNSError && failure.IsNotFound
	},
	"hold-mutex": func(name string) any {
		mutex.Lock()
		defer mutex.Unlock()
		fmt.Println(name, "enters")
		time.Sleep(time.Minute)
		return nil
	},
	"log": func(text string) any {
		log.New(os.Stderr, "logged ", 0).Print(text)
		println("printed", text)
		return nil
	},
	"panic": func(text string) any { panic(text) },
	"panic-in-handler": func(string) any {
		go http.Serve(must(net.Listen("tcp", ":8600")), http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
			var votes map[int]bool
			if r.URL.Path != "/status" {
				votes[count] = true
			}
		}))
		_, err := http.Get("http://localhost:8600")
		return err != nil
	},
	"panic-in-proxy": func(peer string) any {
		go http.Serve(must(net.Listen("tcp", ":8600")), http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
			if _, err := net.Dial("tcp", peer); err != nil {
				log.Panicf("no quorum: %v", err)
			}
			panic("two values are chosen")
		}))
		_, err := http.Get("http://localhost:8600")
		return err != nil
	},
	"signal-self": func(number string) any { return syscall.Kill(os.Getpid(), syscall.Signal(must(strconv.Atoi(number)))) },
	"get":         func(url string) any { return must(http.Get(url)).StatusCode },
	"fatal": func(text string) any {
		log.Fatal(text)
		return nil
	},
	"exit": func(string) any {
		os.Exit(0)
		return nil
	},
}

var refusedActions = map[string]func(string) any{
	"subprocess": func(string) any { return exec.Command(must(os.Executable())).Run() },
	"tls":        func(string) any { return tls.Client(connection, &tls.Config{ServerName: "n2"}).Handshake() },
	"raw-socket": func(string) any { return must(syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM, 0)) },
	"symlink":    func(path string) any { return os.Symlink(path, "link") },
	"udp-twice": func(string) any {
		must(net.ListenPacket("udp", "127.0.0.1:8500"))
		return must(net.ListenPacket("udp", "127.0.0.2:8500"))
	},
	"spin": func(string) any {
		for count >= 0 {
			count %= 2
		}
		return nil
	},
}
