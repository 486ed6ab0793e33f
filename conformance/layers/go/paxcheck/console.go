//go:build paxcheck

package paxcheck

import (
	"runtime"
	"strings"
	"syscall"
	"time"
)

// console holds the program's standard input and output.
type console struct {
	typed   []string
	entered signal

	unfinished, lastLine string
	lines                []string     // those that OnPrint has not seen
	reader               uint64       // the goroutine that runs OnPrint, or 0
	traced               []tracedLine // in this step
}

// notify adds a line to the node's output, which OnPrint does not see.
func notify(text string) { _, _ = syscall.Write(syscall.Stderr, []byte("paxcheck: "+text+"\n")) }

func (c *console) print(text []byte) {
	freezeIfExited()
	c.add(runtime.TakePrinted(), nil)
	c.add(string(text), traceProgram())
}

// add takes the stack that has printed the text, if that is known.
func (c *console) add(text string, stack []string) {
	if runtime.GoroutineID() == c.reader {
		return
	}
	for c.unfinished += text; strings.Contains(c.unfinished, "\n"); {
		c.lastLine, c.unfinished, _ = strings.Cut(c.unfinished, "\n")
		if stack != nil {
			c.traced = append(c.traced, tracedLine{Printed: new(c.lastLine), Stack: stack})
		}
		if process.program.OnPrint != nil {
			c.lines = append(c.lines, strings.TrimSuffix(c.lastLine, "\r"))
		}
	}
}

// passOnLines reports whether it has started OnPrint, which cannot run while a logger holds its lock.
func (c *console) passOnLines() bool {
	if printed := runtime.TakePrinted(); !process.hasExited {
		c.add(printed, nil)
	}
	if len(c.lines) == 0 || c.reader != 0 {
		return false
	}
	go func() {
		for c.reader = runtime.GoroutineID(); len(c.lines) > 0; c.lines = c.lines[1:] {
			process.program.OnPrint(process, c.lines[0])
			runtime.TakePrinted()
		}
		c.reader = 0
	}()
	return true
}

func (c *console) enter(line string) {
	c.typed = append(c.typed, line)
	c.entered.raise()
}

// read returns at most one line, as a terminal does.
func (c *console) read(buffer []byte) (int, error) {
	if len(buffer) == 0 {
		return 0, nil
	}
	for len(c.typed) == 0 {
		c.entered.await(time.Time{})
	}
	count := copy(buffer, c.typed[0])
	if c.typed[0] = c.typed[0][count:]; c.typed[0] == "" {
		c.typed = c.typed[1:]
	}
	return count, nil
}
