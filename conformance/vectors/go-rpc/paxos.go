// Package paxos has the shape of a university lab: one type is proposer and acceptor, each sequence
// number is an independent instance of single-decree Paxos, and peers use blocking RPC.
// vectors_test.go shows how to test such code.
package paxos

import (
	"math/rand"
	"net/rpc"
	"sync"
	"time"
)

type PrepareArgs struct{ Seq, Ballot int }

type PrepareReply struct {
	OK          bool
	Promised    int
	VotedBallot int // 0 if the acceptor has not voted.
	VotedValue  any
}

type AcceptArgs struct {
	Seq, Ballot int
	Value       any
}

type AcceptReply struct {
	OK       bool
	Promised int
}

type DecideArgs struct {
	Seq   int
	Value any
}

type DecideReply struct{}

// call sends one RPC and waits. It returns false if no reply arrives.
// It is a variable so that a test can replace it.
var call = func(address, method string, args, reply any) bool {
	client, err := rpc.Dial("unix", address)
	if err != nil {
		return false
	}
	defer client.Close()
	return client.Call(method, args, reply) == nil
}

type instance struct {
	promised, votedBallot int
	votedValue            any
	highestSeen           int
	isDecided             bool
	decision              any
}

// Paxos is one peer. Register it with an rpc.Server that listens at its address.
type Paxos struct {
	mu        sync.Mutex
	peers     []string
	me        int
	instances map[int]*instance
}

// Make creates the peer whose address is peers[me].
func Make(peers []string, me int) *Paxos {
	return &Paxos{peers: peers, me: me, instances: map[int]*instance{}}
}

// Start proposes a value for an instance, and returns at once.
func (px *Paxos) Start(seq int, value any) { go px.propose(seq, value) }

// Status returns the instance's decision, if this peer knows it.
func (px *Paxos) Status(seq int) (isDecided bool, value any) {
	px.mu.Lock()
	defer px.mu.Unlock()
	return px.instance(seq).isDecided, px.instance(seq).decision
}

// Prepare is the acceptor's phase 1.
func (px *Paxos) Prepare(args *PrepareArgs, reply *PrepareReply) error {
	px.mu.Lock()
	defer px.mu.Unlock()
	state := px.instance(args.Seq)
	if args.Ballot > state.promised {
		state.promised = args.Ballot
		reply.OK, reply.VotedBallot, reply.VotedValue = true, state.votedBallot, state.votedValue
	}
	reply.Promised = state.promised
	return nil
}

// Accept is the acceptor's phase 2.
func (px *Paxos) Accept(args *AcceptArgs, reply *AcceptReply) error {
	px.mu.Lock()
	defer px.mu.Unlock()
	state := px.instance(args.Seq)
	if args.Ballot >= state.promised {
		state.promised, state.votedBallot, state.votedValue = args.Ballot, args.Ballot, args.Value
		reply.OK = true
	}
	reply.Promised = state.promised
	return nil
}

// Decide records a chosen value.
func (px *Paxos) Decide(args *DecideArgs, _ *DecideReply) error {
	px.mu.Lock()
	defer px.mu.Unlock()
	state := px.instance(args.Seq)
	state.isDecided, state.decision = true, args.Value
	return nil
}

func (px *Paxos) propose(seq int, request any) {
	for {
		if isDecided, _ := px.Status(seq); isDecided {
			return
		}
		ballot := px.nextBallot(seq)
		if value, ok := px.runPhase1(seq, ballot, request); ok && px.runPhase2(seq, ballot, value) {
			for peer := range px.peers {
				go send(px, peer, "Paxos.Decide", px.Decide, &DecideArgs{seq, value})
			}
			return
		}
		time.Sleep(time.Duration(10+rand.Intn(90)) * time.Millisecond)
	}
}

func (px *Paxos) runPhase1(seq, ballot int, request any) (value any, ok bool) {
	promises := gather(px, func(peer int) (PrepareReply, bool) {
		reply := send(px, peer, "Paxos.Prepare", px.Prepare, &PrepareArgs{seq, ballot})
		px.noteBallot(seq, reply.Promised)
		return reply, reply.OK
	})
	value, highest := request, 0
	for _, promise := range promises {
		if promise.VotedBallot > highest {
			value, highest = promise.VotedValue, promise.VotedBallot
		}
	}
	return value, px.isMajority(len(promises))
}

func (px *Paxos) runPhase2(seq, ballot int, value any) bool {
	votes := gather(px, func(peer int) (AcceptReply, bool) {
		reply := send(px, peer, "Paxos.Accept", px.Accept, &AcceptArgs{seq, ballot, value})
		px.noteBallot(seq, reply.Promised)
		return reply, reply.OK
	})
	return px.isMajority(len(votes))
}

// send returns a peer's reply, or an empty reply if the call fails. A call to this peer bypasses RPC.
func send[A, R any](px *Paxos, peer int, method string, handler func(*A, *R) error, args *A) R {
	var reply, none R
	if peer == px.me && handler(args, &reply) == nil {
		return reply
	}
	if peer != px.me && call(px.peers[peer], method, args, &reply) {
		return reply
	}
	return none
}

// nextBallot returns round*len(peers) + me, for a new round. Rounds count from 1.
func (px *Paxos) nextBallot(seq int) int {
	px.mu.Lock()
	defer px.mu.Unlock()
	state := px.instance(seq)
	round := max(state.highestSeen, state.promised)/len(px.peers) + 1
	state.highestSeen = round*len(px.peers) + px.me
	return state.highestSeen
}

func (px *Paxos) noteBallot(seq, ballot int) {
	px.mu.Lock()
	defer px.mu.Unlock()
	px.instance(seq).highestSeen = max(px.instance(seq).highestSeen, ballot)
}

func (px *Paxos) isMajority(count int) bool { return count > len(px.peers)/2 }

// instance returns the state of an instance. The caller must hold px.mu.
func (px *Paxos) instance(seq int) *instance {
	if px.instances[seq] == nil {
		px.instances[seq] = &instance{}
	}
	return px.instances[seq]
}
