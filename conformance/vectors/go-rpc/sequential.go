//go:build !parallel

package paxos

// gather asks every peer in turn, and returns the replies of those that agree.
func gather[R any](px *Paxos, ask func(peer int) (reply R, agrees bool)) (replies []R) {
	for peer := range px.peers {
		if reply, agrees := ask(peer); agrees {
			replies = append(replies, reply)
		}
	}
	return replies
}
