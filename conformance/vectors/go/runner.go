// Package paxosvectors replays paxos-vectors files, as paxcheck's spec/vectors.md defines.
// The runner (runner.go and vectorfile.go) contains no Paxos logic.
package paxosvectors

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"runtime/debug"
	"slices"
	"strings"
)

// Message is one output. Its values may have any type that encoding/json can encode.
type Message map[string]any

// Adapter handles one input, given as JSON, and returns the messages sent.
type Adapter func(input []byte) ([]Message, error)

// Result describes one case, or a group that violates the rule "progress", which has no step.
type Result struct {
	ID, Status     string // Status is "completed", "ended", "skipped" or "failed".
	Rule, StepName string
	Step           int
	Message        Message
}

// Run replays a file. It calls start once per case, for a new instance with empty storage.
func Run(file *File, start func(Init) Adapter, abilities []string) (results []Result, err error) {
	outputNames := map[string]string{}
	for name, output := range file.Outputs {
		outputNames[string(encode(output.Message))] = name
	}
	isMissing := func(ability string) bool { return !slices.Contains(abilities, ability) }
	for _, group := range file.Groups {
		groupID, ended := file.ID+"/"+group.ID, 0
		for _, steps := range group.Cases {
			c := testCase{File: file, outputNames: outputNames, seen: map[string]bool{}}
			c.result = Result{ID: groupID + "/" + steps, Status: "skipped"}
			if !slices.ContainsFunc(group.Requires, isMissing) {
				if err := c.run(start, strings.Split(steps, " ")); err != nil {
					return nil, err
				}
			}
			if c.result.Status == "ended" {
				ended++
			}
			results = append(results, c.result)
		}
		if group.Progress && ended > 0 && ended == len(group.Cases) {
			results = append(results, Result{ID: groupID, Status: "failed", Rule: "progress"})
		}
	}
	return results, nil
}

// testCase is the state of one running case. Its methods return false once the case has stopped.
type testCase struct {
	*File
	outputNames map[string]string
	adapter     Adapter
	seen        map[string]bool
	own         []int64
	result      Result
}

func (c *testCase) run(start func(Init) Adapter, steps []string) (err error) {
	defer func() {
		if cause := recover(); cause != nil {
			r := c.result
			err = fmt.Errorf("%s, step %d (%s): %v\n%s", r.ID, r.Step, r.StepName, cause, debug.Stack())
		}
	}()
	c.adapter = start(decode[Init](encode(c.Init)))
	for index, name := range steps {
		c.result.Step, c.result.StepName = index+1, name
		if !c.step(name) {
			return nil
		}
	}
	c.result = Result{ID: c.result.ID, Status: "completed"}
	return nil
}

func (c *testCase) step(name string) bool {
	if wait, isWait := c.Waits[name]; isWait {
		for tries := 0; !slices.ContainsFunc(wait.Until, c.hasSeen); tries++ {
			if tries >= wait.Times*len(wait.Retry) {
				return c.stop("ended", "", nil)
			}
			if !c.step(wait.Retry[tries%len(wait.Retry)]) {
				return false
			}
		}
		return true
	}
	c.see(name, c.Inputs[name].Facts)
	sent := must(c.adapter(encode(c.copyWithBallots(c.Inputs[name].Input))))
	// The round trip through JSON turns the adapter's own types into plain values.
	messages := decode[[]Message](encode(sent))
	slices.SortStableFunc(messages, func(a, b Message) int { return strings.Compare(a.kind(), b.kind()) })
	return !slices.ContainsFunc(messages, func(message Message) bool { return !c.check(message) })
}

func (c *testCase) check(message Message) bool {
	if slices.Contains(c.Ignored, message.kind()) {
		return true
	}
	for field, limit := range c.Limits {
		if number, ok := message[field].(json.Number); ok && must(number.Float64()) > limit {
			return c.stop("ended", "", message)
		}
	}
	key := maps.Clone(message)
	number, _ := message["ballot"].(json.Number)
	if ballot, err := number.Int64(); err == nil && c.OwnBallots != nil {
		if ballot <= 0 || ballot%c.OwnBallots.MultipleOf != 0 {
			return c.stop("failed", c.OwnBallots.Rule, message)
		}
		if count := len(c.own); !slices.Contains(c.own, ballot) {
			if count > 0 && ballot < c.own[count-1] || int64(count) == c.OwnBallots.Count {
				return c.stop("ended", "", message)
			}
			c.own = append(c.own, ballot)
		}
		key["ballot"] = map[string]int{"own": slices.Index(c.own, ballot) + 1, "plus": 0}
	}
	if name, isListed := c.outputNames[string(encode(key))]; isListed {
		return c.seen[name] || c.checkConditions(name, message)
	}
	if rule, ok := c.Unlisted[message.kind()]; ok {
		return c.stop("failed", rule, message)
	}
	return c.stop("failed", "message-format", message)
}

func (c *testCase) checkConditions(name string, message Message) bool {
	output := c.Outputs[name]
	for _, need := range output.Needs {
		if !slices.ContainsFunc(need.AnyOf, c.hasSeenAll) {
			return c.stop("failed", need.Rule, message)
		}
	}
	for _, conflict := range output.NotAfter {
		if slices.ContainsFunc(conflict.Names, c.hasSeen) {
			return c.stop("failed", conflict.Rule, message)
		}
	}
	c.see(name, output.Facts)
	return true
}

func (c *testCase) copyWithBallots(value any) any {
	switch value := value.(type) {
	case []any:
		list := slices.Clone(value)
		for index, item := range value {
			list[index] = c.copyWithBallots(item)
		}
		return list
	case map[string]any:
		if n, ok := value["own"].(float64); ok {
			if n < 1 || int(n) > len(c.own) {
				panic("the file refers to a ballot that is not opened")
			}
			return c.own[int(n)-1] + int64(value["plus"].(float64))
		}
		object := maps.Clone(value)
		for key, item := range value {
			object[key] = c.copyWithBallots(item)
		}
		return object
	}
	return value
}

func (c *testCase) stop(status, rule string, message Message) bool {
	c.result.Status, c.result.Rule, c.result.Message = status, rule, message
	return false
}

func (c *testCase) see(name string, facts []string) {
	c.seen[name] = true
	for _, fact := range facts {
		c.seen[fact] = true
	}
}

func (c *testCase) hasSeen(name string) bool { return c.seen[name] }

func (c *testCase) hasSeenAll(names []string) bool {
	return !slices.ContainsFunc(names, func(name string) bool { return !c.seen[name] })
}

func (m Message) kind() string {
	kind, _ := m["kind"].(string)
	return kind
}

// encode sorts the keys of maps, so equal JSON values have equal encodings.
func encode(value any) []byte { return must(json.Marshal(value)) }

// decode keeps numbers as text, because a float64 would round a large ballot.
func decode[T any](data []byte) (value T) {
	decoder := json.NewDecoder(bytes.NewReader(data))
	decoder.UseNumber()
	err := decoder.Decode(&value)
	return must(value, err)
}

// must panics on an error. testCase.run reports the panic with its case and step.
func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}
