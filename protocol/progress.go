package protocol

import "slices"

// This file tracks how far a receiver has confirmed a run of numbered messages. Delivery to edges and both ends of a
// region link use it for flow control, each with its own limit on what may be in flight.

// SendProgress numbers the messages to one receiver from 1, and keeps the size of each until the receiver confirms it. The caller
// chooses the unit of sizes. The zero value has sent nothing.
type SendProgress struct {
	confirmed uint64
	sizes     []int // of the messages after confirmed
	size      int   // their sum
}

// Send records a message and returns its number.
func (p *SendProgress) Send(size int) uint64 {
	p.sizes, p.size = append(p.sizes, size), p.size+size
	return p.Sent()
}

// Confirm records that the receiver has all messages up to a number. A late or repeated confirmation changes nothing, and
// no confirmation covers a message that is sent later.
func (p *SendProgress) Confirm(through uint64) {
	done := 0
	for ; done < len(p.sizes) && p.confirmed < through; done++ {
		p.confirmed, p.size = p.confirmed+1, p.size-p.sizes[done]
	}
	p.sizes = slices.Delete(p.sizes, 0, done)
}

// Sent returns the number of the last message.
func (p *SendProgress) Sent() uint64 { return p.confirmed + uint64(len(p.sizes)) }

// Confirmed returns the number of the last confirmed message.
func (p *SendProgress) Confirmed() uint64 { return p.confirmed }

// InFlight counts the messages that are sent and not confirmed.
func (p *SendProgress) InFlight() int { return len(p.sizes) }

// InFlightSize returns the total size of the messages in flight.
func (p *SendProgress) InFlightSize() int { return p.size }

// AllSized reports whether no message in flight was recorded with size 0.
func (p *SendProgress) AllSized() bool { return !slices.Contains(p.sizes, 0) }
