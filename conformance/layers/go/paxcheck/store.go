//go:build paxcheck

package paxcheck

import (
	"errors"
	"fmt"
	"runtime"
)

// ErrFailed, or an error that wraps it, says that an operation of a store cannot take effect.
var ErrFailed = errors.New("the operation has had no effect")

// A node with so many unanswered operations gets another only once the client's patience ends.
const maxOperations = 4

// operate performs one operation of a store, beside those that are under way.
func (c *client) operate(request Request) {
	excess := len(c.callers) - maxOperations
	if !process.hasStarted || process.hasExited || excess >= 0 && c.isPatient() {
		process.Report.Event("failed", Fields{"op": request.Op})
		return
	}
	c.bePatient(max(excess+1, 0))
	c.callers[runtime.GoroutineID()] = true
	kind, answer := "returned", Fields{"op": request.Op}
	if err := perform(request, answer); err != nil {
		kind, answer = "unknown", Fields{"op": request.Op}
		if request.Does == "read" || errors.Is(err, ErrFailed) {
			kind = "failed"
		}
		notify(fmt.Sprintf("a %s has ended with: %v", request.Does, err))
	}
	delete(c.callers, runtime.GoroutineID())
	process.Report.Event(kind, answer)
}

// perform calls the adapter, and adds the result to the answer.
func perform(request Request, answer Fields) (err error) {
	value, _ := request.Value.(string)
	switch request.Does {
	case "write":
		return process.program.Put(process, value)
	case "compare-and-set":
		expected, _ := request.Expected.(string)
		answer["applied"], err = process.program.CompareAndSet(process, expected, value)
		return err
	}
	answer["value"] = nil
	if value, err = process.program.Get(process); value != "" {
		answer["value"] = value
	}
	return err
}
