//go:build paxcheck

package paxcheck

import (
	"runtime"
	"time"
)

const longestTick = 24 * time.Hour

// clock asks paxcheck for a tick when the program's next timer is due.
type clock struct {
	steps      int
	due        time.Time // of the pending tick
	lastActive time.Time // the latest input or output, other than a tick
}

// interrupt ends the current tick, so that others can answer before more time passes.
func (*clock) interrupt() { process.host.output(func() {}) }

// requestTick lengthens the ticks of a node that only polls, and offers a leap to its next output.
func (c *clock) requestTick(host *Host, fired string) {
	c.steps++
	now := time.Now()
	isSilent := fired != "" && len(host.outbox)+len(host.events) == 0
	if !isSilent {
		c.lastActive = now
	}
	delay := time.Duration(runtime.NextTimer())
	if delay < 0 || process.hasExited && !process.network.isRetrying() {
		c.due, host.tick = time.Time{}, 0
		return
	}
	if isSilent {
		delay = max(delay, min(now.Sub(c.lastActive)/4, longestLeap), shortestTick)
	}
	host.tick = (min(delay, longestTick) + time.Millisecond).Truncate(time.Millisecond)
	if due := now.Add(delay); fired == tickTimer || !due.Equal(c.due) {
		c.due = due
		host.requestTimer(tickTimer, host.tick)
	}
	if isSilent {
		host.requestTimer(leapTimer, longestLeap)
	}
}
