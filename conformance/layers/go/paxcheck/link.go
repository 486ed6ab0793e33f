//go:build paxcheck

package paxcheck

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"slices"
	"syscall"
	"time"
)

// A link makes a stream of messages that may be lost, repeated or reordered. Every message lengthens
// a schedule, so parts are confirmed only along with others, or on request.
type link struct {
	key connectionKey

	unconfirmed      []part
	unconfirmedBytes int
	confirmed, sent  int // counts of this end's parts
	received         int
	early            map[int]part

	hasHeard            bool // whether the peer is known to have the connection
	isDialing           bool
	isTouched           bool
	mustAsk, mustAnswer bool // whether this step resends all unconfirmed parts, and why

	// This step's segment follows so many of its operations on files. An end does not delay the data
	// before it, since a crash would close the connection too.
	fileOperations int
	hasNewData     bool

	request   string // the kind of the dialer's latest data, after which a reply is named
	sentTypes gobTypes

	retry      *time.Timer
	retryDelay time.Duration
	retries    int // since the peer was last heard

	quickRefusal time.Duration // if it was dialed while the peer counted as dead, how soon it fails
}

type connectionKey struct {
	peer     string
	id       connectionID
	isDialer bool
}

// A connectionID holds the dialer's restarts, and how many connections it has since opened to the peer.
type connectionID [2]int

type segment struct {
	Connection   connectionID `json:"connection"`
	IsFromDialer bool         `json:"fromDialer,omitempty"`
	From         *endpoint    `json:"from,omitempty"` // with To, until the dialer has heard from its peer
	To           *endpoint    `json:"to,omitempty"`
	Received     int          `json:"received,omitempty"`
	First        int          `json:"first,omitempty"`
	Parts        []part       `json:"parts,omitempty"`
	WantsAnswer  bool         `json:"wantsAnswer,omitempty"`
	IsUnknown    bool         `json:"unknown,omitempty"` // the sender has no such connection
}

// paxcheck does not say whether a peer is dead or cut off, so a silent one counts as dead.
const (
	firstRetryDelay       = time.Second
	keepAliveDelay        = 15 * time.Second
	maxRetriesWhileNew    = 2
	maxRetriesEstablished = 4
)

func (n *network) newConnection(key connectionKey, local, remote endpoint) *connection {
	c := &connection{socket: socket{local: local, remote: remote}, link: link{key: key, sentTypes: gobTypes{}}}
	n.opened = append(n.opened, c)
	if key.peer != "" {
		n.connections[key] = c
	}
	return c
}

// dial waits for the peer only if that has not answered at this port before. If it has died since,
// the connection is like one that was accepted just before its death.
func (n *network) dial(ctx context.Context, local, remote endpoint) (*connection, error) {
	refusal := os.NewSyscallError("connect", syscall.ECONNREFUSED)
	peer := n.nodeAt(remote)
	remote = remote.reached()
	if peer == Nobody || isImmediate(peer) {
		l := n.bound.listenerAt(remote)
		if l == nil || peer == Nobody {
			return nil, refusal
		}
		c, twin := n.newConnection(connectionKey{}, local, remote), n.newConnection(connectionKey{}, remote, local)
		c.twin, twin.twin = twin, c
		l.backlog = append(l.backlog, twin)
		l.raise()
		return c, nil
	}
	if remote.Network == "tcp" && process.faults.refuses(peer) {
		return nil, refusal
	}
	n.dialCounts[peer]++
	c := n.newConnection(connectionKey{peer, connectionID{n.host.incarnation, n.dialCounts[peer]}, true}, local, remote)
	isOwnListener := peer == process.ID && n.bound.listenerAt(remote) != nil
	c.isDialing = !isOwnListener && (n.silent[peer] || !n.listening[peer][remote.port()])
	if n.silent[peer] {
		c.quickRefusal = n.nextQuickRefusal()
	}
	c.put(part{}) // An empty part opens the connection, even if the program writes nothing.
	defer context.AfterFunc(ctx, c.raise)()
	for c.isDialing && !c.hasHeard {
		if c.isBroken {
			return nil, refusal
		} else if err := ctx.Err(); err != nil {
			c.breakWith(err)
			return nil, err
		}
		c.await(time.Time{})
	}
	c.isDialing = false
	return c, nil
}

// nextQuickRefusal lets a dead peer refuse almost at once, as a real one does. Otherwise proposers that
// call their peers in turn would take so long that they duel for ever. While nothing else happens the
// delay grows, so that a loop which only redials does not use up a run's steps.
func (n *network) nextQuickRefusal() time.Duration {
	n.quickRefusal = min(max(2*n.quickRefusal, time.Millisecond), firstRetryDelay)
	return n.quickRefusal
}

func (n *network) receiveSegment(from string, received message) {
	s := received.Segment
	if from == process.ID && s.Connection[0] != n.host.incarnation {
		return // Both ends have died in the crash.
	}
	key := connectionKey{from, s.Connection, !s.IsFromDialer}
	c := n.connections[key]
	if c == nil && s.To != nil {
		c = n.admit(key, s)
	}
	switch {
	case s.IsUnknown && c != nil:
		c.loseContact()
	case s.IsUnknown:
	case c == nil || c.isBroken:
		unknown := &segment{Connection: s.Connection, IsFromDialer: key.isDialer, IsUnknown: true}
		n.send(from, message{Type: "tcp-reset", Text: "(connection refused or reset)", Segment: unknown}, process.files.journal.position(), nil)
	default:
		c.hear(received)
	}
}

// admit returns a broken connection if it refuses, so that a copy of the segment is refused too.
func (n *network) admit(key connectionKey, s *segment) *connection {
	c := n.newConnection(key, *s.To, *s.From)
	dialer, number := fmt.Sprint(key.peer, " ", key.id[0]), key.id[1]
	l := n.bound.listenerAt(*s.To)
	if c.isBroken = l == nil || number <= n.acceptedEarlier[dialer]; !c.isBroken {
		n.accepted[dialer] = max(n.accepted[dialer], number)
		l.backlog = append(l.backlog, c)
		l.raise()
	}
	return c
}

func (c *connection) hear(received message) {
	s, n := received.Segment, process.network
	if c.key.isDialer && !c.hasHeard {
		if n.listening[c.key.peer] == nil {
			n.listening[c.key.peer] = map[string]bool{}
		}
		n.listening[c.key.peer][c.remote.port()] = true
	}
	if s.Received > c.confirmed || len(c.unconfirmed) == 0 {
		c.stopRetry()
	}
	c.hasHeard, c.retries = true, 0
	for ; c.confirmed < s.Received; c.confirmed++ {
		c.unconfirmedBytes -= len(c.unconfirmed[0].Data)
		c.unconfirmed = c.unconfirmed[1:]
	}
	if c.early == nil {
		c.early = map[int]part{}
	}
	for index, next := range s.Parts {
		if s.First+index >= c.received {
			c.early[s.First+index] = next
		}
	}
	waiting := len(c.inbox)
	for next, found := c.early[c.received]; found; next, found = c.early[c.received] {
		delete(c.early, c.received)
		if c.received++; hasData(next) && !c.key.isDialer {
			c.request = received.Type
		}
		if hasData(next) || next.End != "" {
			c.take(next)
		}
	}
	c.inbox = process.faults.regroup(c.inbox[:waiting], c.inbox[waiting:])
	c.mustAnswer = c.mustAnswer || s.WantsAnswer
	c.touch()
	c.raise()
}

func hasData(p part) bool { return len(p.Data) > 0 }

func (c *connection) loseContact() {
	if !c.isBroken {
		delete(process.network.listening, c.key.peer)
		c.breakWith(syscall.ECONNRESET)
	}
}

func (c *connection) touch() {
	if !c.isTouched && c.twin == nil {
		c.isTouched = true
		process.network.touched = append(process.network.touched, c)
	}
}

func (c *connection) flush() {
	switch {
	case c.isBroken:
	case c.mustAnswer || c.mustAsk:
		c.transmit(c.confirmed)
	case max(c.sent, c.confirmed) < c.confirmed+len(c.unconfirmed):
		c.transmit(max(c.sent, c.confirmed))
	}
	c.mustAnswer, c.mustAsk, c.fileOperations, c.hasNewData = false, false, 0, false
	if delay := c.chooseRetryDelay(); delay != c.retryDelay {
		if c.stopRetry(); delay > 0 {
			c.retry, c.retryDelay = time.AfterFunc(delay, c.askAgain), delay
		}
	}
}

func (c *connection) transmit(first int) {
	parts, count := c.unconfirmed[first-c.confirmed:], 0
	for count < len(parts) && process.network.hasRoomFor(parts[count].Data) {
		count++
	}
	s := &segment{
		Connection:   c.key.id,
		IsFromDialer: c.key.isDialer,
		Received:     c.received,
		First:        first,
		Parts:        parts[:count],
		WantsAnswer:  c.mustAsk || c.isDialing || count < len(parts), // The answer brings on the rest.
	}
	if !c.hasHeard {
		s.From, s.To = &c.local, &c.remote
	}
	kind, text := describeSegment(s, c.request, c.sentTypes)
	if first < c.sent {
		text += " (resent)"
	}
	var stack []string
	fresh := s.Parts[min(max(c.sent-first, 0), count):]
	if index := slices.IndexFunc(fresh, hasData); index >= 0 {
		stack = fresh[index].stack
	}
	c.sent = first + len(s.Parts)
	process.network.send(c.key.peer, message{Type: kind, Text: text, Segment: s}, c.fileOperations, stack)
}

// chooseRetryDelay returns 0 if this end has no reason to ask. A lost close, or a last reply, is
// resent when the end that waits for it asks.
func (c *connection) chooseRetryDelay() time.Duration {
	isOwed := !c.hasHeard || slices.ContainsFunc(c.unconfirmed, hasData) && (c.key.isDialer || !c.isClosed)
	isWaiting := c.readers > 0 && !c.hasEndedReads
	switch {
	case c.isBroken || c.hasPeerClosed || !isOwed && !isWaiting:
		return 0
	case !c.hasHeard:
		return cmp.Or(c.quickRefusal, firstRetryDelay)
	case isOwed || c.retries > 0:
		return firstRetryDelay << c.retries
	}
	return keepAliveDelay
}

func (c *connection) stopRetry() {
	if c.retry != nil {
		c.retry.Stop()
	}
	c.retry, c.retryDelay = nil, 0
}

func (c *connection) askAgain() {
	c.stopRetry()
	n := process.network
	if !n.silent[c.key.peer] {
		c.quickRefusal = 0
	}
	c.retries++
	if c.key.peer == process.ID {
		c.retries = 0 // A node never loses contact with itself.
	}
	if c.retries > maxRetriesEstablished || !c.hasHeard && (c.retries > maxRetriesWhileNew || c.quickRefusal > 0) {
		if !n.silent[c.key.peer] {
			notify(fmt.Sprintf("%s has not answered %d attempts, so it counts as dead, and connections to it fail.", c.key.peer, c.retries))
		}
		n.silent[c.key.peer] = true
		c.loseContact()
		return
	}
	c.mustAsk = true
	c.touch()
	process.clock.interrupt()
}
