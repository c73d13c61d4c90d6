package sim

import "time"

// This file orders the pending steps of a simulation by virtual time.

// pendingStep is something that happens at a moment of virtual time.
type pendingStep struct {
	At     time.Duration
	Serial uint64 // breaks ties: first come, first served
	Do     func()
}

// stepQueue is a binary heap of steps, the earliest first.
type stepQueue []pendingStep

func (q stepQueue) less(i, j int) bool {
	return q[i].At < q[j].At || q[i].At == q[j].At && q[i].Serial < q[j].Serial
}

// Push adds a step.
func (q *stepQueue) Push(e pendingStep) {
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

// Pop removes and returns the earliest step. The queue must not be empty.
func (q *stepQueue) Pop() pendingStep {
	h := *q
	first, last := h[0], len(h)-1
	h[0], h[last] = h[last], pendingStep{}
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
