package paxosvectors

// Translates between the vectors' JSON and the implementation. Edit this file to call your code.
// paxcheck's spec/vectors.md lists the inputs and outputs of each role.

import (
	"encoding/json"
	"slices"
)

// Delete the roles that your implementation lacks. Their files are then skipped.
// A leader that counts its own promise and vote without a message is "colocated", not "leader".
var adapters = map[string]func(Init) Adapter{
	"acceptor":  startAcceptor,
	"learner":   startLearner,
	"leader":    startLeader,
	"colocated": startColocated,
}

// Delete "multi" for single-decree Paxos, or "synod" if your implementation always has slots.
var profiles = []string{"synod", "multi"}

// Cases that need any other ability are skipped, and the summary counts them.
// Add "matched-replies" if blocking RPC keeps duplicate and late replies from your leader.
var abilities = []string{
	"restart", "retry", "pending-writes", "wide-ballots", "any-strings", "prepare-from",
	"decided", "decided-gaps",
}

type input struct {
	Command, From, Value string
	Slot                 int
	Hold                 bool
	Message              inputMessage
}

type inputMessage struct {
	Kind, Value      string
	Slot, From       int
	Ballot, Promised int64
	Votes            []inputMessage
}

func (m inputMessage) toProposal() proposal { return proposal{max(m.Slot, 1), m.Ballot, m.Value} }

func (m inputMessage) toPromise() promise {
	reply := promise{prepare: prepare{m.Ballot, 1}}
	for _, vote := range m.Votes {
		reply.votes = append(reply.votes, vote.toProposal())
	}
	return reply
}

// adapt wraps a function that handles a decoded input and returns the implementation's messages.
func adapt(config Init, handle func(input) []any) Adapter {
	return func(data []byte) (messages []Message, err error) {
		var in input
		if err := json.Unmarshal(data, &in); err != nil {
			return nil, err
		}
		for _, sent := range handle(in) {
			messages = append(messages, toMessage(config, sent))
		}
		return messages, nil
	}
}

func toMessage(config Init, sent any) Message {
	withSlot := func(slot int, message Message) Message {
		if config.Profile == "multi" {
			message["slot"] = slot
		}
		return message
	}
	switch m := sent.(type) {
	case prepare:
		return Message{"kind": "prepare", "ballot": m.ballot}
	case proposal:
		return withSlot(m.slot, Message{"kind": "accept", "ballot": m.ballot, "value": m.value})
	case voted:
		return withSlot(m.slot, Message{"kind": "accepted", "ballot": m.ballot, "value": m.value})
	case decision:
		if config.Role == "colocated" {
			return withSlot(m.slot, Message{"kind": "chosen", "value": m.value})
		}
		return withSlot(m.slot, Message{"kind": "decided", "value": m.value})
	case refusal:
		return Message{"kind": "nack"}
	case promise:
		slices.SortFunc(m.votes, func(a, b proposal) int { return a.slot - b.slot })
		votes := []Message{} // A nil slice would be encoded as null instead of [].
		for _, vote := range m.votes {
			votes = append(votes, withSlot(vote.slot, Message{"ballot": vote.ballot, "value": vote.value}))
		}
		message := Message{"kind": "promise", "ballot": m.ballot, "votes": votes}
		if m.firstSlot > 1 {
			message["from"] = m.firstSlot
		}
		return message
	}
	panic("the adapter has no translation for a message type")
}

func majority(config Init) int { return len(config.Nodes)/2 + 1 }

func startAcceptor(config Init) Adapter {
	storage := &disk{}
	node := newAcceptor(storage)
	return adapt(config, func(in input) []any {
		switch {
		case in.Command == "restart":
			node = newAcceptor(storage)
		case in.Command == "decided":
			// Call the code that handles your commit or learn message.
			node.onDecision(decision{in.Slot, in.Value})
		case in.Message.Kind == "prepare":
			node.onPrepare(prepare{in.Message.Ballot, max(in.Message.From, 1)})
		case in.Message.Kind == "accept":
			node.onProposal(in.Message.toProposal())
		}
		if in.Hold {
			return nil
		}
		return node.flush()
	})
}

func startLearner(config Init) Adapter {
	node := newLearner(majority(config))
	return adapt(config, func(in input) []any {
		if in.Command == "restart" {
			node = newLearner(majority(config))
		} else if vote := in.Message.toProposal(); node.onVote(in.From, vote) {
			return []any{decision{vote.slot, vote.value}}
		}
		return nil
	})
}

func newLeader(config Init) leader {
	return leader{
		disk:   &disk{},
		number: int64(slices.Index(*config.Leaders, config.Node) + 1),
		count:  int64(len(*config.Leaders)),
		quorum: majority(config),
		noop:   config.Noop,
	}
}

func startLeader(config Init) Adapter {
	fresh := newLeader(config)
	node := fresh
	return adapt(config, func(in input) []any {
		switch {
		case in.Command == "propose":
			return node.onRequest(in.Value)
		case in.Command == "timeout":
			return node.onTimeout()
		case in.Command == "restart":
			node = fresh
		case in.Message.Kind == "promise":
			return node.onPromise(in.From, in.Message.toPromise())
		case in.Message.Kind == "nack":
			node.onRefusal(refusal{in.Message.Promised})
		}
		// This leader leaves votes to the learner, so it sends no "chosen" message.
		return nil
	})
}

func startColocated(config Init) Adapter {
	fresh := newLeader(config)
	node := newColocatedNode(config.Node, fresh)
	return adapt(config, func(in input) []any {
		switch m := in.Message; {
		case in.Command == "propose":
			return node.onRequest(in.Value)
		case in.Command == "timeout":
			return node.onTimeout()
		case in.Command == "restart":
			node = newColocatedNode(config.Node, fresh)
		case m.Kind == "prepare":
			return node.receive(in.From, prepare{m.Ballot, max(m.From, 1)})
		case m.Kind == "promise":
			return node.receive(in.From, m.toPromise())
		case m.Kind == "accept":
			return node.receive(in.From, m.toProposal())
		case m.Kind == "accepted":
			return node.receive(in.From, voted{m.toProposal()})
		case m.Kind == "nack":
			return node.receive(in.From, refusal{m.Promised})
		}
		return nil
	})
}
