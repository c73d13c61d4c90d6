// Package queue orders the pending steps of a simulation by virtual time.
package queue

import "time"

// Item is something that happens at a moment of virtual time.
type Item struct {
	At     time.Duration
	Serial uint64 // breaks ties: first come, first served
	Do     func()
}

// Queue is a binary heap of events, the earliest first.
type Queue []Item

func (q Queue) less(i, j int) bool {
	return q[i].At < q[j].At || q[i].At == q[j].At && q[i].Serial < q[j].Serial
}

// Push adds an event.
func (q *Queue) Push(e Item) {
	h := append(*q, e)
	i := len(h) - 1
	for i > 0 {
		up := (i - 1) / 2
		if h.less(up, i) {
			break
		}
		h[i], h[up] = h[up], h[i]
		i = up
	}
	*q = h
}

// Pop takes the earliest event; there must be one.
func (q *Queue) Pop() Item {
	h := *q
	first, last := h[0], len(h)-1
	h[0], h[last] = h[last], Item{}
	h = h[:last]
	for i := 0; ; {
		next := 2*i + 1
		if next >= len(h) {
			break
		}
		if next+1 < len(h) && h.less(next+1, next) {
			next++
		}
		if h.less(i, next) {
			break
		}
		h[i], h[next] = h[next], h[i]
		i = next
	}
	*q = h
	return first
}
