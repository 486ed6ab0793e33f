//go:build parallel

package paxos

// gather asks all peers at once, and returns the replies of those that agree.
// It stops waiting as soon as they are a majority.
func gather[R any](px *Paxos, ask func(peer int) (reply R, agrees bool)) (replies []R) {
	type answer struct {
		reply  R
		agrees bool
	}
	answers := make(chan answer, len(px.peers))
	for peer := range px.peers {
		go func() {
			reply, agrees := ask(peer)
			answers <- answer{reply, agrees}
		}()
	}
	for left := len(px.peers); left > 0 && !px.isMajority(len(replies)); left-- {
		if answer := <-answers; answer.agrees {
			replies = append(replies, answer.reply)
		}
	}
	return replies
}
