package protocol

import "slices"

// This file tracks how far a receiver has confirmed a run of numbered messages. Delivery to edges and both ends of a
// region link use it for flow control, each with its own limit on what may be in flight.

// Progress numbers the messages to one receiver from 1, and keeps the size of each until the receiver confirms it. The caller
// chooses the unit of sizes. The zero value has sent nothing.
type Progress struct {
	confirmed uint64
	sizes     []int // of the messages after confirmed
	size      int   // their sum
}

// Send records a message and returns its number.
func (t *Progress) Send(size int) uint64 {
	t.sizes, t.size = append(t.sizes, size), t.size+size
	return t.Sent()
}

// Confirm records that the receiver has all messages up to a number. A late or repeated confirmation changes nothing, and
// no confirmation covers a message that is sent later.
func (t *Progress) Confirm(through uint64) {
	done := 0
	for ; done < len(t.sizes) && t.confirmed < through; done++ {
		t.confirmed, t.size = t.confirmed+1, t.size-t.sizes[done]
	}
	t.sizes = slices.Delete(t.sizes, 0, done)
}

// Sent returns the number of the last message.
func (t *Progress) Sent() uint64 { return t.confirmed + uint64(len(t.sizes)) }

// Confirmed returns the number of the last confirmed message.
func (t *Progress) Confirmed() uint64 { return t.confirmed }

// InFlight counts the messages that are sent and not confirmed.
func (t *Progress) InFlight() int { return len(t.sizes) }

// InFlightSize returns the total size of the messages in flight.
func (t *Progress) InFlightSize() int { return t.size }

// AllSized reports whether no message in flight was recorded with size 0.
func (t *Progress) AllSized() bool { return !slices.Contains(t.sizes, 0) }
