// Package limits keeps one client from taking the memory of a node, and documents all limits.
//
// Every way into a node reserves from one [Budget] the bytes that it keeps for a client.
// Other limits are constants of the packages that enforce them; the tests of this package
// make the tables of docs/reference/limits.md from those constants.
package limits

import (
	"fmt"
	"math"
	"sync"

	"github.com/causeway-sync/causeway/internal/refusal"
)

// Sizes of a [Budget].
const (
	MinBudget     = 16 << 20  // half of it holds the largest request
	DefaultBudget = 256 << 20 // if the memory of the process is not known
	SmallHold     = 64 << 10  // holds up to this size may go beyond the client's share
)

// Budget is the memory that a node keeps for the requests and answers of all clients.
//
// A client may hold as many bytes as then stay free: half of the budget if it is alone, and
// less the more other clients hold. Small holds may go on to three times what stays free, because
// several programs may count as one client.
//
// A Budget is safe for concurrent use. A nil Budget refuses nothing.
type Budget struct {
	size int64

	mu      sync.Mutex // guards what follows, and the bytes of each Hold
	used    int64
	beyond  int64            // the part of used by which clients exceed the largest share; see [Hold.Finish]
	clients map[string]int64 // only those that hold something
}

// NewBudget returns the budget of a process that may take so much memory, 0 for not known.
func NewBudget(memory uint64) *Budget {
	size := int64(DefaultBudget)
	if memory > 0 {
		size = int64(max(memory/4, MinBudget))
	}
	return &Budget{size: size, clients: make(map[string]int64)}
}

// Size returns the bytes that all clients together may hold; [DefaultBudget] for a nil Budget.
func (b *Budget) Size() int {
	if b == nil {
		return DefaultBudget
	}
	return int(min(b.size, math.MaxInt32))
}

// Used returns the bytes that all clients hold.
func (b *Budget) Used() int64 {
	if b == nil {
		return 0
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.used
}

// Hold returns an empty hold for one request or connection of the named client.
func (b *Budget) Hold(client string) *Hold {
	if b == nil {
		return nil
	}
	return &Hold{budget: b, client: client}
}

// free returns the bytes of which clients can get a share. The caller holds the lock.
func (b *Budget) free() int64 { return max(0, b.size-b.used+b.beyond) }

// withinShare reports whether a client may hold so many bytes, of which hold belong to the
// request that asks, if free bytes of the budget then remain.
func withinShare(client, hold, free int64) bool {
	return client <= free || hold <= SmallHold && client <= 3*free
}

// Hold is the part of a [Budget] that one request or connection has reserved. It is safe for
// concurrent use. A nil Hold refuses nothing.
type Hold struct {
	budget *Budget
	client string
	bytes  int64
}

// Grow reserves n more bytes, or none: then the error is [refusal.ErrMemoryShare].
func (h *Hold) Grow(n int) error { return h.grow(n, false) }

// Stretch is [Hold.Grow] for what has to be served although it may be larger than a share, such as
// data that is stored already. If the client holds little else and others leave a quarter of the
// budget, the hold takes the client's whole share instead of being refused.
func (h *Hold) Stretch(n int) error { return h.grow(n, true) }

func (h *Hold) grow(n int, stretch bool) error {
	if h == nil || n <= 0 {
		return nil
	}
	b, more := h.budget, int64(n)
	b.mu.Lock()
	defer b.mu.Unlock()
	held, free := b.clients[h.client], b.free()
	switch {
	case more <= b.size && withinShare(held+more, h.bytes+more, free-more):
		h.add(more)
	case stretch && held-h.bytes <= b.size/16 && free+h.bytes > b.size/4:
		h.add(max(0, (free-held)/2))
	default:
		return fmt.Errorf("the client holds %d bytes and needs %d more; %d of %d are free: %w",
			held, more, free, b.size, refusal.ErrMemoryShare)
	}
	return nil
}

// Finish is [Hold.Grow] for work that was admitted and cannot be repeated, such as an answer that has begun. It may go
// beyond the client's share, so that the client's new requests are refused in its place. One client still leaves the others
// a quarter of the budget. Finish fails only beyond the share, when all clients together hold twice the budget.
func (h *Hold) Finish(n int) error {
	if h == nil || n <= 0 {
		return nil
	}
	b := h.budget
	b.mu.Lock()
	defer b.mu.Unlock()
	if int64(n) > 2*b.size-b.used && int64(n) > (b.free()-b.clients[h.client])/2 {
		return fmt.Errorf("%d more bytes are needed, and clients hold %d with a budget of %d: %w", n, b.used, b.size, refusal.ErrMemoryShare)
	}
	h.add(int64(n))
	return nil
}

// Bytes returns what the hold has reserved.
func (h *Hold) Bytes() int {
	if h == nil {
		return 0
	}
	h.budget.mu.Lock()
	defer h.budget.mu.Unlock()
	return int(h.bytes)
}

// Shrink gives n bytes back, or all if the hold has fewer.
func (h *Hold) Shrink(n int) {
	if h == nil || n <= 0 {
		return
	}
	h.budget.mu.Lock()
	defer h.budget.mu.Unlock()
	h.add(-min(int64(n), h.bytes))
}

// Release gives all bytes back. The hold may grow again afterwards.
func (h *Hold) Release() {
	if h == nil {
		return
	}
	h.budget.mu.Lock()
	defer h.budget.mu.Unlock()
	h.add(-h.bytes)
}

// add changes the accounts. The caller holds the lock.
func (h *Hold) add(n int64) {
	b := h.budget
	h.bytes += n
	b.used += n
	held, largestShare := b.clients[h.client]+n, b.size/4*3
	b.beyond += max(0, held-largestShare) - max(0, held-n-largestShare)
	if held > 0 {
		b.clients[h.client] = held
	} else {
		delete(b.clients, h.client)
	}
}
