package conflict

import (
	"cmp"
	"slices"
	"sort"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/vclock"
)

// Causes is a message as [SortByCauses] needs it.
type Causes struct {
	Parent int             // index of its parent, which is smaller than its own; -1 if that is not among the messages
	Puts   []vclock.Dot    // whoever has seen one of these ops has seen the message; the first one is shown
	Stamp  clocksync.Stamp // of the put that is shown
	Seen   vclock.Vector   // what the node that wrote that put had seen, and the put
	Placed bool            // a client has chosen its place, so it waits only for its parent
}

// Hearsay says that a client had seen messages which its node lacked.
type Hearsay struct {
	Of      vclock.Dot      // it holds for each message whose Seen covers this op
	Version vclock.Vector   // covers puts of the messages that the client had seen
	Before  clocksync.Stamp // the client is also taken to have seen all messages with an earlier stamp
}

// Covers reports whether the client had seen a message. The client cannot have seen a message that was written in
// knowledge of Of.
func (h *Hearsay) Covers(m *Causes) bool {
	return !m.Seen.Covers(h.Of) && (m.Stamp.Compare(h.Before) < 0 || slices.ContainsFunc(m.Puts, h.Version.Covers))
}

// Contests reports whether the client had seen a retried message, although the put that is shown of it came after the hearsay.
func (h *Hearsay) Contests(m *Causes) bool {
	return len(m.Puts) > 1 && m.Seen.Covers(h.Of) && slices.ContainsFunc(m.Puts[1:], h.Version.Covers)
}

// SortByCauses returns the indexes of the messages in the order of the listing. Where causes decide nothing, the
// messages keep the order in which they are given.
//
// cyclic reports that the causes contradict each other. A retry at another node can bring that about, and so can a false
// version. Then what nodes had seen counts before hearsay.
func SortByCauses(messages []Causes, hearsay []Hearsay) (order []int, cyclic bool) {
	c := causeIndex{messages: messages, sorter: newSorter(len(messages)), puts: map[vclock.Origin][]putOf{}}
	var retried []int
	for i := range messages {
		if len(messages[i].Puts) > 1 {
			retried = append(retried, i)
		}
		for _, dot := range messages[i].Puts {
			c.puts[dot.Origin] = append(c.puts[dot.Origin], putOf{dot.Seq, i})
		}
	}
	for _, puts := range c.puts {
		slices.SortFunc(puts, func(a, b putOf) int { return cmp.Compare(a.seq, b.seq) })
	}
	for _, h := range hearsay {
		open := openHearsay{Hearsay: h, left: len(messages)}
		for _, i := range retried {
			if h.Contests(&messages[i]) {
				open.contested, c.cyclic = append(open.contested, i), true
			}
		}
		c.hearsay = append(c.hearsay, open)
	}
	order = c.sort(c.blocker, c.chooseInCycle)
	return order, c.cyclic
}

// causeIndex finds the causes of a message that are not listed yet.
type causeIndex struct {
	*sorter
	messages []Causes
	puts     map[vclock.Origin][]putOf // by number; those of listed messages are dropped from the front
	hearsay  []openHearsay
}

type putOf struct {
	seq     vclock.Seq
	message int
}

type openHearsay struct {
	Hearsay
	left int // the messages from this index on are listed, or not covered
	// contested are messages that the client had seen by one put, while the put that is shown came after the hearsay.
	// They precede only the messages that this put had not seen.
	contested []int
}

func (c *causeIndex) blocker(i int) int {
	if b := c.knownBlocker(i); b >= 0 || c.messages[i].Placed {
		return b
	}
	for k := range c.hearsay {
		h := &c.hearsay[k]
		if h.left+len(h.contested) == 0 || !c.messages[i].Seen.Covers(h.Of) {
			continue
		}
		for _, other := range h.contested {
			if !c.listed[other] && !slices.ContainsFunc(c.messages[i].Puts, c.messages[other].Seen.Covers) {
				return other
			}
		}
		for ; h.left > 0; h.left-- {
			if last := h.left - 1; !c.listed[last] && h.Covers(&c.messages[last]) {
				return last
			}
		}
	}
	return -1
}

// knownBlocker is blocker without hearsay.
func (c *causeIndex) knownBlocker(i int) int {
	m := &c.messages[i]
	if m.Parent >= 0 && !c.listed[m.Parent] {
		return m.Parent
	}
	if m.Placed {
		return -1
	}
	for origin, seq := range m.Seen.All() {
		puts := c.puts[origin]
		for len(puts) > 0 && c.listed[puts[0].message] {
			puts = puts[1:]
			c.puts[origin] = puts
		}
		// The latest cause is tried first, because it is usually listed last.
		seen := sort.Search(len(puts), func(k int) bool { return puts[k].seq > seq })
		for _, put := range slices.Backward(puts[:seen]) {
			if put.message != i && !c.listed[put.message] {
				return put.message
			}
		}
	}
	return -1
}

// chooseInCycle returns the first message that waits only for hearsay, or else the first one. [causeIndex.earliestHeardOf]
// may put a message outside the cycle before it.
//
// If no retry explains the cycle, a version covers a message that was written after it, as when a node reuses numbers
// after a memory snapshot. Then the earliest message counts as the first, so that this version gives way.
func (c *causeIndex) chooseInCycle(cycle []int) int {
	byRetry := c.cycleComesFromRetry(cycle)
	slices.Sort(cycle)
	if !byRetry {
		slices.SortStableFunc(cycle, func(i, j int) int { return c.messages[i].Stamp.Compare(c.messages[j].Stamp) })
	}
	at := slices.IndexFunc(cycle, func(i int) bool { return c.knownBlocker(i) < 0 })
	if at < 0 {
		return cycle[0]
	}
	return c.earliestHeardOf(cycle[at])
}

// earliestHeardOf returns the message to list in place of i, which waits only for hearsay. That is i, unless its client had
// seen an earlier message that also waits only for hearsay. So a version that is wrong on one message still holds for the others.
func (c *causeIndex) earliestHeardOf(i int) int {
	earliest := i
	for k := range c.hearsay {
		h := &c.hearsay[k]
		if !c.messages[i].Seen.Covers(h.Of) {
			continue
		}
		for other := range h.left {
			m := &c.messages[other]
			if !c.listed[other] && m.Stamp.Compare(c.messages[earliest].Stamp) < 0 && h.Covers(m) && c.knownBlocker(other) < 0 {
				earliest = other
			}
		}
	}
	if earliest == i {
		return i
	}
	return c.earliestHeardOf(earliest)
}

// cycleComesFromRetry reports whether a message of the cycle waits for a retried message, although its node had not seen the
// put that is shown of that message.
// Each message of the cycle waits for the next.
func (c *causeIndex) cycleComesFromRetry(cycle []int) bool {
	for k, i := range cycle {
		puts := c.messages[cycle[(k+1)%len(cycle)]].Puts
		if len(puts) > 1 && !c.messages[i].Seen.Covers(puts[0]) {
			return true
		}
	}
	return false
}
