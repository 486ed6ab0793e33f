//go:build paxcheck

package time

import "runtime"

// The bubble's clock stands still within a step, so each reading puts the program's clock a little
// further ahead of it. Timers keep to the bubble's clock. The wall time leads by twice as much as the
// monotonic time, so that a deadline shows which time of the bubble it was counted from.

const leadPerReading = Microsecond

// HostedReadings counts the calls of Now, in all starts of the node.
var HostedReadings int64

func isLeading() bool { return runtime.IsHosted() && runtime.IsProgram() }

func readHosted() Time {
	HostedReadings++
	return HostedPeek()
}

// HostedPeek returns the program's time, without counting as a reading.
func HostedPeek() Time {
	lead := Duration(HostedReadings-1) * leadPerReading
	now := Unix(0, runtimeNano()).Add(2 * lead)
	now.setMono(runtimeNano() + int64(lead))
	return now
}

// untilHosted ignores the readings since the deadline was set, which would make its timer fire early.
func untilHosted(deadline Time) Duration {
	now := HostedPeek()
	if deadline.wall&hasMonotonic == 0 {
		return deadline.Sub(now)
	}
	return deadline.Sub(now) + now.lead() - deadline.lead()
}

func (t Time) lead() Duration { return Duration(t.UnixNano() - t.mono()) }
