//go:build paxcheck

package paxcheck

import "runtime"

const maxTracedFrames = 8

// A tracedLine is an entry of an answer's lines, as spec/driver-protocol.md defines it.
type tracedLine struct {
	Out     *int     `json:"out,omitempty"`
	Printed *string  `json:"printed,omitempty"`
	Fired   bool     `json:"fired,omitempty"`
	Stack   []string `json:"stack"`
}

func programLines(counters []uintptr) (stack []string) {
	for _, counter := range counters {
		if counter == 0 && stack == nil {
			break // A library's goroutine does not send for the line that started it.
		}
		if frame := callerAt(counter); frame.ownLine != "" && !frame.isAdapter && len(stack) < maxTracedFrames {
			stack = append(stack, frame.ownLine)
		}
	}
	return stack
}

// traceProgram returns the program's lines that this goroutine is in, if paxcheck wants them.
func traceProgram() []string { return programLines(runtime.Trace()) }

// traceWrite also knows for which lines a library writes.
func traceWrite() []string {
	if stack := traceProgram(); stack != nil {
		return stack
	}
	return programLines(runtime.WritesFor())
}

// timerLines also names a timer of the adapter, such as its client's timeout.
func timerLines(counters []uintptr) []string {
	if stack := programLines(counters); stack != nil {
		return stack
	}
	for _, counter := range counters {
		if counter == 0 {
			break
		}
		if line := callerAt(counter).ownLine; line != "" {
			return []string{line}
		}
	}
	return nil
}

// appendLines ends the step. It leaves out what would make the answer too long.
func (p *Process) appendLines(answer []byte) []byte {
	var lines []tracedLine
	for index, message := range p.host.outbox {
		if message.stack != nil {
			lines = append(lines, tracedLine{Out: new(index), Stack: message.stack})
		}
	}
	for _, counters := range runtime.TakeFired() {
		if stack := timerLines(counters); stack != nil {
			lines = append(lines, tracedLine{Fired: true, Stack: stack})
		}
	}
	lines, p.console.traced = append(lines, p.console.traced...), nil
	const field = `,"lines":`
	for ; len(lines) > 0; lines = lines[:len(lines)/2] {
		if list := encodeJSON(lines); len(answer)+len(field)+len(list)+len("}\n") < maxAnswerBytes {
			return append(append(answer, field...), list...)
		}
	}
	return answer
}
