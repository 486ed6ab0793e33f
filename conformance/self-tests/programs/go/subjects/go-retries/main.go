package main

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"strconv"
	"sync"
	"time"
)

// Server connects a node to its sockets, file and timer. Its lock guards the node and `own`.
type Server struct {
	sync.Mutex
	node     *Node
	file     string
	outboxes []chan Message
	own      []Message
	decided  func(value string)
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func start(me int, addresses []string, decided func(value string)) *Server {
	s := &Server{file: fmt.Sprintf("state-%d.json", me), decided: decided}
	s.node = &Node{world: s, me: me, count: len(addresses)}
	if data, err := os.ReadFile(s.file); err == nil {
		check(json.Unmarshal(data, &s.node.Stored))
	}
	for _, address := range addresses {
		outbox := make(chan Message, 256)
		s.outboxes = append(s.outboxes, outbox)
		if os.Getenv("STYLE") == "each" {
			go sendEach(address, outbox)
		} else {
			go sendAll(address, outbox)
		}
	}
	go s.listen(must(net.Listen("tcp", addresses[me])))
	return s
}

// run lets the node take one step.
func (s *Server) run(step func()) {
	s.Lock()
	defer s.Unlock()
	for step(); len(s.own) > 0; s.own = s.own[1:] {
		s.node.Receive(s.own[0])
	}
}

// Propose asks the cluster to choose this value.
func (s *Server) Propose(value string) { s.run(func() { s.node.Propose(value) }) }

// Decided reports the chosen value.
func (s *Server) Decided(value string) { s.decided(value) }

// SetTimeout starts the next attempt after a random time.
func (s *Server) SetTimeout() {
	time.AfterFunc(time.Second+rand.N(time.Second), func() { s.run(s.node.Attempt) })
}

// Send loses the message if too many are waiting.
func (s *Server) Send(to int, message Message) {
	if to == s.node.me && os.Getenv("STYLE") == "direct" {
		s.own = append(s.own, message)
		return
	}
	select {
	case s.outboxes[to] <- message:
	default:
	}
}

// Save replaces the file, so that neither a kill nor a power failure loses it.
func (s *Server) Save(stored Stored) {
	file := must(os.Create(s.file + ".new"))
	check(json.NewEncoder(file).Encode(stored))
	check(file.Sync())
	check(file.Close())
	check(os.Rename(file.Name(), s.file))
	folder := must(os.Open("."))
	check(folder.Sync())
	check(folder.Close())
}

func (s *Server) listen(listener net.Listener) {
	for {
		if connection, err := listener.Accept(); err == nil {
			go s.serve(connection)
		}
	}
}

func (s *Server) serve(connection net.Conn) {
	defer connection.Close()
	for decoder := json.NewDecoder(connection); ; {
		var message Message
		if decoder.Decode(&message) != nil {
			return
		}
		s.run(func() { s.node.Receive(message) })
	}
}

func sendEach(address string, outbox <-chan Message) {
	for message := range outbox {
		go func() {
			if connection, err := net.DialTimeout("tcp", address, time.Second); err == nil {
				defer connection.Close()
				_ = json.NewEncoder(connection).Encode(message) // Paxos may lose a message.
			}
		}()
	}
}

// sendAll dials again for the next message if the connection has failed.
func sendAll(address string, outbox <-chan Message) {
	var connection net.Conn
	for message := range outbox {
		if connection == nil {
			var err error
			if connection, err = net.DialTimeout("tcp", address, time.Second); err != nil {
				continue
			}
		}
		if json.NewEncoder(connection).Encode(message) != nil {
			connection.Close()
			connection = nil
		}
	}
}

func main() {
	s := start(must(strconv.Atoi(os.Args[1])), os.Args[2:], func(value string) { fmt.Println("decided", value) })
	for {
		var value string
		if _, err := fmt.Scan(&value); err != nil {
			select {}
		}
		s.Propose(value)
	}
}
