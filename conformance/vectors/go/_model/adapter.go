package paxosvectors

// Connects the vectors of your model to your implementation. Fill in startNode.

import (
	"encoding/json"
	"errors"
)

// The model's groups. Delete those that you do not implement; their files are then skipped.
var adapters = map[string]func(Init) Adapter{
	"GROUP": startNode,
}

// Vectors from a model need no changes here.
var profiles, abilities = []string{"model"}, []string{}

// envelope holds a message in the same JSON form as in the model.
type envelope struct {
	From    string
	Message json.RawMessage
}

type input struct {
	Command, Name string
	Inbox         []envelope
	envelope
}

// startNode is called once for each case. Its adapter returns what the node sent, with one entry
// for each message and recipient, including the node itself:
//
//	[]Message{{"kind": "send", "to": "p2", "message": ...}}
func startNode(config Init) Adapter {
	// Create your node with empty storage from config.Role (its group), Node, Nodes and Params.
	return func(data []byte) ([]Message, error) {
		var in input
		if err := json.Unmarshal(data, &in); err != nil {
			return nil, err
		}
		switch in.Command {
		case "deliver":
			// Give in.Message from in.From to your node.
			return nil, errors.New("fill in the deliver command in adapter.go")
		case "step":
			// Take the model's step in.Name, such as a timeout. A disabled step sends nothing.
			// If the model's step reads its inbox, give in.Inbox to your node first.
			return nil, errors.New("fill in the step command in adapter.go")
		default:
			// Recreate your node from its storage, and send nothing. Only a model with crashes needs this.
			return nil, errors.New("fill in the restart command in adapter.go")
		}
	}
}
