// The probe of ../../README.md. It is built with a copy of the starter's host.go.
package main

import (
	"encoding/json"
	"fmt"
	"os"
	"runtime"
	"slices"
	"sync"
	"time"
)

type step struct {
	Do, To, Name, Kind, Text, Key string
	Body, Value                   json.RawMessage
	Choices                       []json.RawMessage
	Ms                            int
	Slot                          *int
	Fields                        Fields
	Steps, Cleanup                []step
	Branches                      [][]step
}

var packageChannel = make(chan bool)

type probe struct {
	*Host
	request     Request
	lock        sync.Mutex
	channelLock chan bool
}

func (p *probe) note(value any) { p.Send("n3", value) }

func (p *probe) run(steps []step) {
	for _, s := range steps {
		p.perform(s)
	}
}

func (p *probe) perform(s step) {
	delay := time.Duration(s.Ms) * time.Millisecond
	switch s.Do {
	case "send":
		p.Send(s.To, s.Body)
	case "identify":
		p.note(Fields{"id": p.ID, "nodes": p.Nodes, "dir": p.Dir})
	case "request":
		p.note([]any{p.request.Op, p.request.Does, p.request.Expected})
	case "now":
		p.note(p.Now().UnixMilli())
	case "random":
		p.note(p.Random.Uint32())
	case "choose":
		p.note(Choose(p.Host, s.Name, s.Choices...))
	case "setTimer":
		p.SetTimer(s.Name, delay, func() { p.run(s.Steps) })
	case "cancelTimer":
		p.CancelTimer(s.Name)
	case "report":
		p.reportAll(s.Slot)
	case "event":
		p.Report.Event(s.Kind, s.Fields)
	case "print":
		fmt.Println(s.Text)
	case "fail":
		panic(s.Text)
	case "write":
		p.Disk.Write(s.Key, s.Value)
	case "read":
		var value json.RawMessage
		p.Disk.Read(s.Key, &value)
		p.note([]any{value})
	case "sync":
		p.Disk.Sync()
	case "mutate":
		list := []int{1}
		p.Disk.Write(s.Key, list)
		list[0] = 2
		p.Disk.Read(s.Key, &list)
		list[0] = 3
	case "sleep":
		p.Sleep(delay)
	case "call":
		var reply any
		if p.Call(s.To, s.Body, &reply, delay) != nil {
			reply = "timeout"
		}
		p.note(reply)
	case "parallel":
		var group sync.WaitGroup
		for _, branch := range s.Branches {
			group.Add(1)
			p.Go(func() {
				p.run(branch)
				group.Done()
			})
		}
		group.Wait()
	case "try":
		defer p.run(s.Cleanup)
		p.run(s.Steps)
	case "beat":
		if os.Args[len(os.Args)-1] == "callbacks" {
			time.AfterFunc(delay, func() { p.run([]step{{Do: "now"}, s}) })
			return
		}
		for {
			time.Sleep(delay)
			p.perform(step{Do: "now"})
		}

	// The remaining steps are for host_test.go.
	case "go":
		go p.run(s.Steps)
	case "time.Tick":
		for range time.Tick(delay) {
			go p.run(s.Steps)
		}
	case "time.Sleep":
		time.Sleep(delay)
	case "time.AfterFunc":
		time.AfterFunc(delay, func() { p.run(s.Steps) })
	case "lock":
		p.lock.Lock()
	case "unlock":
		p.lock.Unlock()
	case "withChannelLock":
		p.channelLock <- true
		p.run(s.Steps)
		<-p.channelLock
	case "awaitPackageChannel":
		<-packageChannel
	case "countGoroutines":
		p.note(runtime.NumGoroutine())
	default:
		panic("unknown step " + s.Do)
	}
}

func (p *probe) reportAll(slot *int) {
	inSlot, vote := p.Report, Vote{Ballot: 1, Value: "x"}
	if slot != nil {
		inSlot, vote.Slot = p.Report.Slot(*slot), *slot
	}
	p.Report.Prepare(2)
	p.Report.Promise(2)
	p.Report.Promise(2, vote)
	inSlot.Accept(2, "x")
	inSlot.Accepted(2, "x")
	inSlot.Decided("x")
}

var roles = map[string][]string{
	"p1": {"leader"}, "constructor": {"leader"}, "a-1": {"acceptor"}, "A_2": {"acceptor", "learner"},
}

func main() {
	options := Options{Name: "probe"}
	if slices.Contains(os.Args, "roles") {
		options.Hello = Fields{"nodeRoles": roles}
	}
	Serve(options, func(host *Host) Node {
		acceptors := slices.DeleteFunc(slices.Clone(host.Nodes), func(id string) bool {
			return !slices.Contains(roles[id], "acceptor")
		})
		if slices.Contains(acceptors, host.ID) {
			return Node{OnMessage: func(from string, _ json.RawMessage) { host.Send(from, acceptors) }}
		}
		p := &probe{Host: host, channelLock: make(chan bool, 1)}
		return Node{
			OnRequest: func(request Request) {
				p.request = request
				p.run(Decode[[]step](encodeJSON(request.Value)))
			},
			OnCommand: func(name, target string) bool {
				p.note([]any{name, target, host.Members})
				return name == "add"
			},
			OnMessage: func(from string, body json.RawMessage) { p.note(Fields{"from": from, "body": body}) },
			OnCall: func(from string, body json.RawMessage) any {
				p.run(Decode[[]step](body))
				return from
			},
			OnDisplay: func() any {
				var value json.RawMessage
				p.Disk.Read("a", &value)
				return []any{p.ID, value}
			},
		}
	})
}
