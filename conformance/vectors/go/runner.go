// Package paxosvectors replays paxos-vectors files, as paxcheck's spec/vectors.md defines.
// The runner (runner.go and vectorfile.go) contains no Paxos logic.
package paxosvectors

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"testing"
)

const maxAnswerLength = 160

// Message is one output. Its values may have any type that encoding/json can encode.
type Message map[string]any

// Adapter handles one input, given as JSON, and returns the messages sent.
type Adapter func(input []byte) ([]Message, error)

// Result describes one case, or a group that violates the rule "progress", which has no step.
type Result struct {
	ID, Status     string // Status is "completed", "ended", "skipped", "failed" or "aborted".
	Rule, StepName string
	Step           int
	Message        Message
	Text           string // The report of a failure.
}

// Replay runs a file as part of a test, and logs one failure of each rule and its summary.
func Replay(t *testing.T, file *File, start func(Init) Adapter, abilities []string) {
	t.Helper()
	results, err := Run(file, start, abilities)
	counts := map[string]int{}
	for _, result := range results {
		counts[result.Status]++
	}
	for _, failure := range firstOfEachRule(results) {
		t.Error(failure.Text)
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("%s: %d completed, %d ended, %d skipped, %d failed",
		file.ID, counts["completed"], counts["ended"], counts["skipped"], counts["failed"])
	if counts["completed"] == 0 {
		t.Error("No case was completed.")
	}
}

// firstOfEachRule returns the first failure of each rule, so that a frequent one cannot hide another.
func firstOfEachRule(results []Result) (failures []Result) {
	isShown := map[string]bool{}
	for _, result := range results {
		if result.Status == "failed" && !isShown[result.Rule] {
			isShown[result.Rule] = true
			failures = append(failures, result)
		}
	}
	return failures
}

// ReportSkips logs why cases of the files are skipped. It fails the test if an ability is misspelled.
func ReportSkips(t *testing.T, files []*File, abilities []string) {
	t.Helper()
	lines, err := DescribeSkips(files, abilities)
	if err != nil {
		t.Error(err)
	}
	for _, line := range lines {
		t.Log(line)
	}
}

// Run replays a file. It calls start once per case, for a new instance with empty storage.
// After a panic or an adapter's error, it returns the results so far and an error with the steps.
func Run(file *File, start func(Init) Adapter, abilities []string) (results []Result, err error) {
	outputNames := map[string]string{}
	for name, output := range file.Outputs {
		outputNames[string(encode(output.Message))] = name
	}
	for _, group := range file.Groups {
		groupID, ended := file.ID+"/"+group.ID, 0
		var furthest *testCase
		for _, steps := range group.Cases {
			c := &testCase{File: file, outputNames: outputNames, declared: abilities, seen: map[string]bool{}}
			c.result = Result{ID: groupID + "/" + steps, Status: "skipped"}
			if len(group.skipReasons(abilities)) == 0 {
				if err := c.run(start, strings.Split(steps, " ")); err != nil {
					return append(results, c.result), err
				}
			}
			if c.result.Status == "ended" {
				ended++
			}
			if furthest == nil || c.result.Step > furthest.result.Step {
				furthest = c
			}
			results = append(results, c.result)
		}
		if group.Progress && ended > 0 && ended == len(group.Cases) {
			text := furthest.describe(groupID, "progress", group.About)
			results = append(results, Result{ID: groupID, Status: "failed", Rule: "progress", Text: text})
		}
	}
	return results, nil
}

// testCase is the state of one running case. Its methods return false once the case has stopped.
type testCase struct {
	*File
	outputNames map[string]string
	declared    []string
	adapter     Adapter
	closeNode   func()
	seen        map[string]bool
	own         []int64
	history     []historyEntry
	result      Result
	detail      string // What the failing step sent, in words.
}

// historyEntry is a step or retry. Waits and late replies are not given to the adapter.
type historyEntry struct {
	label, name string
	isGiven     bool
	sent        []Message
}

func (c *testCase) run(start func(Init) Adapter, steps []string) (err error) {
	id, place := c.result.ID, "starting the node"
	abortOnPanic := func() {
		if cause := recover(); cause != nil && err == nil {
			what := fmt.Sprintf("%s aborted the file: %v", place, cause)
			err = fmt.Errorf("%s\n%s", c.describe(id, "", what), debug.Stack())
			if c.result.Status != "failed" {
				c.result.Status = "aborted"
			}
		}
	}
	config := decode[Init](encode(c.Init))
	c.closeNode = func() {}
	config.closeNode = &c.closeNode
	defer func() {
		defer abortOnPanic()
		place = "closing the node"
		c.closeNode()
	}()
	defer abortOnPanic()
	c.adapter = start(config)
	for index, name := range steps {
		c.result.Step, c.result.StepName = index+1, name
		place = "step " + strconv.Itoa(index+1)
		if !c.step(name, fmt.Sprintf("%d. ", index+1)) {
			if r := &c.result; r.Status == "failed" {
				r.Text = c.describe(r.ID, r.Rule, fmt.Sprintf("step %d %s", r.Step, c.detail))
			}
			return nil
		}
	}
	c.result = Result{ID: c.result.ID, Status: "completed"}
	return nil
}

func (c *testCase) step(name, label string) bool {
	wait, isWait := c.Waits[name]
	if !isWait {
		return c.give(name, label)
	}
	c.history = append(c.history, historyEntry{label: label, name: name})
	for tries := 0; !slices.ContainsFunc(wait.Until, c.hasSeen); tries++ {
		if tries >= wait.Times*len(wait.Retry) {
			return c.stop("ended", "")
		}
		if !c.give(wait.Retry[tries%len(wait.Retry)], "     ") {
			return false
		}
	}
	return true
}

func (c *testCase) give(name, label string) bool {
	entry := c.Inputs[name]
	if slices.Contains(c.declared, matchedReplies) && c.isLateReply(entry.Input) {
		c.history = append(c.history, historyEntry{label: label + "too late to deliver: ", name: name})
		return true
	}
	c.history = append(c.history, historyEntry{label: label, name: name})
	c.see(name, entry.Facts)
	if entry.Input["command"] == "restart" {
		c.closeNode()
	}
	sent := must(c.adapter(encode(c.copyWithBallots(entry.Input))))
	// The round trip through JSON turns the adapter's own types into plain values.
	messages := decode[[]Message](encode(sent))
	slices.SortStableFunc(messages, func(a, b Message) int { return strings.Compare(a.kind(), b.kind()) })
	c.history[len(c.history)-1] = historyEntry{label, name, true, messages}
	if len(entry.Outcomes) > 0 {
		return c.checkOutcomes(messages, entry.Outcomes)
	}
	for _, message := range messages {
		parts := c.partsOf(message.withHighestVotes())
		if slices.ContainsFunc(parts, func(part Message) bool { return !c.check(part) }) {
			c.result.Message, c.detail = message, fmt.Sprintf("sent %s", encode(message))
			return false
		}
	}
	return true
}

// checkOutcomes compares all messages of a step with each outcome that the model allows.
func (c *testCase) checkOutcomes(sent []Message, outcomes []modelOutcome) bool {
	key := c.keyOfAll(sent)
	var allowed [][]Message
	for _, outcome := range outcomes {
		var messages []Message
		for _, name := range outcome.Sent {
			messages = append(messages, c.Outputs[name].Message)
		}
		if !slices.Equal(c.keyOfAll(messages), key) {
			allowed = append(allowed, messages)
			continue
		}
		if outcome.Ends {
			return c.stop("ended", "")
		}
		for _, name := range outcome.Sent {
			c.see(name, c.Outputs[name].Facts)
		}
		return true
	}
	c.detail = c.describeMismatch(sent, allowed)
	return c.stop("failed", "model-allows")
}

// keyOfAll ignores the order of the messages, except for each recipient in a FIFO file.
func (c *testCase) keyOfAll(messages []Message) (keys []string) {
	messages = slices.Clone(messages)
	slices.SortStableFunc(messages, func(a, b Message) int { return bytes.Compare(encode(a["to"]), encode(b["to"])) })
	for _, message := range messages {
		// Unlike decode, Unmarshal gives 1 and 1.0 the same value.
		var plain any
		err := json.Unmarshal(encode(message), &plain)
		keys = append(keys, string(encode(must(plain, err))))
	}
	if !c.Fifo {
		slices.Sort(keys)
	}
	return keys
}

func (c *testCase) isLateReply(input map[string]any) bool {
	message, _ := input["message"].(map[string]any)
	ballot, _ := message["ballot"].(map[string]any)
	position, _ := ballot["own"].(float64)
	return ballot["plus"] == 0.0 && int(position) < len(c.own)
}

// withHighestVotes reduces a promise to the form that the file lists: each slot's highest vote, by slot.
func (m Message) withHighestVotes() Message {
	items, isList := m["votes"].([]any)
	if m.kind() != "promise" || !isList {
		return m
	}
	type rankedVote struct {
		slot, ballot int64
		fields       map[string]any
	}
	var votes []rankedVote
	for _, item := range items {
		fields, _ := item.(map[string]any)
		slot, _ := jsonInteger(fields["slot"])
		ballot, hasBallot := jsonInteger(fields["ballot"])
		if !hasBallot {
			return m
		}
		votes = append(votes, rankedVote{slot, ballot, fields})
	}
	slices.SortFunc(votes, func(a, b rankedVote) int {
		if a.slot != b.slot {
			return cmp.Compare(a.slot, b.slot)
		}
		return cmp.Compare(b.ballot, a.ballot)
	})
	kept, last := []any{}, rankedVote{}
	for _, vote := range votes {
		isSameSlot := len(kept) > 0 && vote.slot == last.slot
		if isSameSlot && (vote.ballot < last.ballot || bytes.Equal(encode(vote.fields), encode(last.fields))) {
			continue
		}
		kept, last = append(kept, vote.fields), vote
	}
	reduced := maps.Clone(m)
	reduced["votes"] = kept
	return reduced
}

// partsOf splits a promise into one part for each slot. Any other message is its only part.
func (c *testCase) partsOf(message Message) (parts []Message) {
	votes, hasVotes := message["votes"].([]any)
	decided, isList := message["decided"].([]any)
	_, hasDecided := message["decided"]
	if c.PromiseSlots == 0 || message.kind() != "promise" || !hasVotes || hasDecided && !isList {
		return []Message{message}
	}
	floor, _ := jsonInteger(message["floor"])
	for slot := max(floor, 1); slot <= c.PromiseSlots; slot++ {
		isElsewhere := func(item any) bool {
			fields, _ := item.(map[string]any)
			itemSlot, _ := jsonInteger(fields["slot"])
			return itemSlot != slot
		}
		part := maps.Clone(message)
		delete(part, "floor")
		delete(part, "decided")
		part["slot"], part["votes"] = slot, slices.DeleteFunc(slices.Clone(votes), isElsewhere)
		if decisions := slices.DeleteFunc(slices.Clone(decided), isElsewhere); len(decisions) > 0 {
			part["decided"] = decisions
		}
		parts = append(parts, decode[Message](encode(part)))
	}
	return parts
}

func (c *testCase) check(message Message) bool {
	if slices.Contains(c.Ignored, message.kind()) {
		return true
	}
	for field, limit := range c.Limits {
		if number, ok := message[field].(json.Number); ok && must(number.Float64()) > limit {
			return c.stop("ended", "")
		}
	}
	ballot, isInteger := jsonInteger(message["ballot"])
	if c.OwnBallots == nil || !isInteger {
		return c.checkConditions(message)
	}
	isOwned := ballot > 0 && ballot%c.OwnBallots.MultipleOf == 0
	if slices.Contains(c.OwnBallots.ReplyKinds, message.kind()) {
		return isOwned || c.checkConditions(c.withRelativeBallots("", map[string]any(message)).(map[string]any))
	}
	if !isOwned {
		return c.stop("failed", c.OwnBallots.Rule)
	}
	if count := len(c.own); !slices.Contains(c.own, ballot) {
		if count > 0 && ballot < c.own[count-1] || int64(count) == c.OwnBallots.Count {
			return c.stop("ended", "")
		}
		c.own = append(c.own, ballot)
	}
	key := maps.Clone(message)
	key["ballot"] = map[string]int{"own": slices.Index(c.own, ballot) + 1, "plus": 0}
	return c.checkConditions(key)
}

func (c *testCase) checkConditions(message Message) bool {
	name, isListed := c.outputNames[string(encode(message))]
	if !isListed {
		if rule, ok := c.Unlisted[message.kind()]; ok {
			return c.stop("failed", rule)
		}
		return c.stop("failed", "message-format")
	}
	if c.seen[name] {
		return true
	}
	output := c.Outputs[name]
	for _, need := range output.Needs {
		if !slices.ContainsFunc(need.AnyOf, c.hasSeenAll) {
			return c.stop("failed", need.Rule)
		}
	}
	for _, conflict := range output.NotAfter {
		if slices.ContainsFunc(conflict.Names, c.hasSeen) && !slices.ContainsFunc(conflict.Unless, c.hasSeenAll) {
			return c.stop("failed", conflict.Rule)
		}
	}
	c.see(name, output.Facts)
	return true
}

func (c *testCase) withRelativeBallots(field string, value any) any {
	if ballot, isInteger := jsonInteger(value); isInteger && field == "ballot" {
		plus := ballot % c.OwnBallots.MultipleOf
		if index := slices.Index(c.own, ballot-plus); index >= 0 {
			return map[string]any{"own": index + 1, "plus": plus}
		}
	}
	return mapJSONChildren(value, c.withRelativeBallots)
}

func (c *testCase) copyWithBallots(value any) any {
	object, _ := value.(map[string]any)
	if n, ok := object["own"].(float64); ok && c.OwnBallots != nil {
		if n < 1 || int(n) > len(c.own) {
			panic("the file refers to a ballot that is not opened")
		}
		return c.own[int(n)-1] + int64(object["plus"].(float64))
	}
	return mapJSONChildren(value, func(_ string, item any) any { return c.copyWithBallots(item) })
}

// describe reports a failure with one line for each step and retry. Equal lines become one.
func (c *testCase) describe(id, rule, what string) string {
	lines, previous, count := []string{id}, "", 0
	for _, entry := range c.history {
		if line := c.describeStep(entry); line == previous {
			count++
			lines[len(lines)-1] = fmt.Sprintf("%s (%d times)", line, count)
		} else {
			lines, previous, count = append(lines, line), line, 1
		}
	}
	if rule != "" {
		what += fmt.Sprintf("\n  [%s] %s", rule, c.Rules[rule])
	}
	return strings.Join(append(lines, what), "\n  ")
}

// describeMismatch lists the messages that were sent and those of each allowed outcome, one on each line.
func (c *testCase) describeMismatch(sent []Message, allowed [][]Message) string {
	list := func(messages []Message) string {
		if len(messages) == 0 {
			return ":\n    nothing"
		}
		text := ":"
		for _, message := range messages {
			text += "\n    " + message.describe()
		}
		return text
	}
	var lists []string
	for _, messages := range allowed {
		lists = append(lists, list(messages))
	}
	order := ""
	if c.Fifo {
		order = ", in this order for each recipient"
	}
	return "sent" + list(sent) + "\n  the model allows" + order + strings.Join(lists, "\n  or")
}

var ballotReference = regexp.MustCompile(`\$(\d+)([+-]\d+)?`)

func (c *testCase) describeStep(entry historyEntry) string {
	text := c.Waits[entry.name].Text + c.Inputs[entry.name].Text
	text = ballotReference.ReplaceAllStringFunc(text, func(reference string) string {
		match := ballotReference.FindStringSubmatch(reference)
		position, _ := strconv.Atoi(match[1])
		plus, _ := strconv.ParseInt(match[2], 10, 64)
		if position < 1 || position > len(c.own) {
			return reference
		}
		return fmt.Sprint(c.own[position-1] + plus)
	})
	if text == "" {
		text = entry.name
	}
	if entry.isGiven {
		text += " -> " + entry.answer()
	}
	return entry.label + text
}

func (entry historyEntry) answer() string {
	var texts []string
	for _, message := range entry.sent {
		if text := message.describe(); !slices.Contains(texts, text) {
			texts = append(texts, text)
		}
	}
	text := []rune(strings.Join(texts, "; "))
	switch {
	case len(text) == 0:
		return "no answer"
	case len(text) > maxAnswerLength:
		return "sends " + string(text[:maxAnswerLength]) + "..."
	}
	return "sends " + string(text)
}

func (c *testCase) stop(status, rule string) bool {
	c.result.Status, c.result.Rule = status, rule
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

func (m Message) describe() string {
	content, hasContent := m["message"]
	if to, hasRecipient := m["to"].(string); m.kind() == "send" && hasRecipient && hasContent && len(m) == 3 {
		return fmt.Sprintf("%s to %s", encode(content), to)
	}
	var fields []string
	for _, key := range sortedKeysOf(m) {
		if key != "kind" {
			fields = append(fields, fmt.Sprintf("%s %s", key, encode(m[key])))
		}
	}
	return m.kind() + "(" + strings.Join(fields, ", ") + ")"
}

// mapJSONChildren copies a list or object, and changes each item. The items of a list have no key.
func mapJSONChildren(value any, change func(key string, item any) any) any {
	switch value := value.(type) {
	case []any:
		list := slices.Clone(value)
		for index, item := range value {
			list[index] = change("", item)
		}
		return list
	case map[string]any:
		object := maps.Clone(value)
		for key, item := range value {
			object[key] = change(key, item)
		}
		return object
	}
	return value
}

func jsonInteger(value any) (int64, bool) {
	number, _ := value.(json.Number)
	integer, err := number.Int64()
	return integer, err == nil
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
