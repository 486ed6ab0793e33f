// Package sample is an ordinary Paxos library, which knows nothing of paxcheck. Its peers agree on one
// value for each numbered instance, over net/rpc. They store nothing, so none may restart.
package sample

import (
	"log"
	"math/rand/v2"
	"net"
	"net/rpc"
	"sync"
	"time"
)

const callTimeout = 500 * time.Millisecond

// Paxos is one peer.
type Paxos struct {
	peers []string
	me    int

	mu        sync.Mutex
	round     int // the highest that this peer has seen
	instances map[int]*instance
}

type instance struct {
	promised  int
	vote      Vote
	isDecided bool
	decision  string
}

// Vote has the ballot 0 until the peer has voted.
type Vote struct {
	Ballot int
	Value  string
}

// Args is the argument of each call.
type Args struct {
	Instance int
	Ballot   int
	Value    string
}

// Reply is the result of each call.
type Reply struct {
	OK       bool
	Promised int
	Vote     Vote
}

// Make starts the peer that listens at peers[me].
func Make(peers []string, me int) *Paxos {
	px := &Paxos{peers: peers, me: me, instances: map[int]*instance{}}
	server := rpc.NewServer()
	if err := server.Register(px); err != nil {
		log.Fatal(err)
	}
	listener, err := net.Listen("tcp", peers[me])
	if err != nil {
		log.Fatal(err)
	}
	go server.Accept(listener)
	return px
}

// Start proposes a value, and returns at once.
func (px *Paxos) Start(number int, value string) {
	go func() {
		for isDecided, _ := px.Status(number); !isDecided; isDecided, _ = px.Status(number) {
			if !px.runBallot(number, value) {
				time.Sleep(rand.N(callTimeout))
			}
		}
	}()
}

// Status says whether this peer knows an instance's decision.
func (px *Paxos) Status(number int) (isDecided bool, value string) {
	px.mu.Lock()
	defer px.mu.Unlock()
	state := px.instance(number)
	return state.isDecided, state.decision
}

func (px *Paxos) instance(number int) *instance {
	if px.instances[number] == nil {
		px.instances[number] = &instance{}
	}
	return px.instances[number]
}

func (px *Paxos) runBallot(number int, value string) bool {
	px.mu.Lock()
	px.round++
	args := Args{Instance: number, Ballot: px.round*len(px.peers) + px.me, Value: value}
	px.mu.Unlock()

	promises := px.askMajority("Paxos.Prepare", args)
	highest := 0
	for _, promise := range promises {
		if promise.Vote.Ballot > highest {
			highest, args.Value = promise.Vote.Ballot, promise.Vote.Value
		}
	}
	if promises == nil || px.askMajority("Paxos.Accept", args) == nil {
		return false
	}
	px.askMajority("Paxos.Decide", args)
	return true
}

// askMajority calls all peers at once, and returns nil unless a majority agrees.
func (px *Paxos) askMajority(method string, args Args) (agreed []Reply) {
	replies := make(chan Reply, len(px.peers))
	for _, peer := range px.peers {
		go func() { replies <- call(peer, method, args) }()
	}
	for range px.peers {
		reply := <-replies
		px.mu.Lock()
		px.round = max(px.round, reply.Promised/len(px.peers))
		px.mu.Unlock()
		if reply.OK {
			if agreed = append(agreed, reply); len(agreed) > len(px.peers)/2 {
				return agreed
			}
		}
	}
	return nil
}

// call returns a refusal if the peer does not answer in time.
func call(peer, method string, args Args) Reply {
	connection, err := net.DialTimeout("tcp", peer, callTimeout)
	if err != nil {
		return Reply{}
	}
	client := rpc.NewClient(connection)
	defer client.Close()
	var reply Reply
	if connection.SetDeadline(time.Now().Add(callTimeout)) != nil || client.Call(method, args, &reply) != nil {
		return Reply{}
	}
	return reply
}

// Prepare promises a ballot that is higher than any before.
func (px *Paxos) Prepare(args Args, reply *Reply) error {
	px.mu.Lock()
	defer px.mu.Unlock()
	state := px.instance(args.Instance)
	if args.Ballot > state.promised {
		state.promised, reply.OK = args.Ballot, true
	}
	reply.Promised, reply.Vote = state.promised, state.vote
	return nil
}

// Accept votes, unless a higher ballot has been promised.
func (px *Paxos) Accept(args Args, reply *Reply) error {
	px.mu.Lock()
	defer px.mu.Unlock()
	state := px.instance(args.Instance)
	if args.Ballot >= state.promised {
		state.promised, state.vote, reply.OK = args.Ballot, Vote{args.Ballot, args.Value}, true
	}
	reply.Promised = state.promised
	return nil
}

// Decide records the chosen value.
func (px *Paxos) Decide(args Args, reply *Reply) error {
	px.mu.Lock()
	defer px.mu.Unlock()
	state := px.instance(args.Instance)
	state.isDecided, state.decision, reply.OK = true, args.Value, true
	return nil
}
