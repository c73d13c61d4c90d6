package filesync

import (
	"testing"
	"time"

	"github.com/causeway-sync/causeway/protocol"
)

// farFile is a [DownloadHost] whose round trips take ever longer, and which stores parts as package files does.
type farFile struct {
	size, held int64
	now        protocol.Instant
	answers    []func()
}

func (h *farFile) Now() protocol.Instant { return h.now }

func (h *farFile) Held(protocol.File) (int64, error) { return h.held, nil }

func (h *farFile) Ask(ask protocol.FileAsk, then func(*protocol.FilePart, error)) {
	at := min(int64(ask.At), h.size)
	part := protocol.FilePart{Size: uint64(h.size), At: uint64(at), Data: make([]byte, min(int64(ask.Most), h.size-at))}
	h.answers = append(h.answers, func() { then(&part, nil) })
}

func (h *farFile) Add(part protocol.FilePart) (int64, bool, error) {
	if h.held > h.size {
		h.held = 0
	}
	if h.held == int64(part.At) {
		h.held += int64(len(part.Data))
	}
	return h.held, h.held == h.size, nil
}

// fetch fails the test unless the file comes whole.
func (h *farFile) fetch(t *testing.T, window int) (trips int) {
	t.Helper()
	var ends []error
	(&Download{Host: h, Window: window}).Do(func(err error) { ends = append(ends, err) })
	for ; len(h.answers) > 0; trips++ {
		h.now += protocol.Instant(time.Duration(80+5*trips) * time.Millisecond)
		due := h.answers
		h.answers = nil
		for _, answer := range due {
			answer()
		}
	}
	if len(ends) != 1 || ends[0] != nil || h.held != h.size {
		t.Fatalf("the fetch ended with %v, and has %d of %d bytes", ends, h.held, h.size)
	}
	return trips
}

func TestFetchKeepsItsWindow(t *testing.T) {
	if trips := (&farFile{size: 1 << 20}).fetch(t, 512<<10); trips != 3 {
		t.Errorf("%d round trips, want one for the size and two for the rest", trips)
	}
}

// A store appends its checksums to a file before it gives the file its name.
func TestFetchEndsWhenMoreIsHeldThanTheFileHas(t *testing.T) {
	(&farFile{size: 1000, held: 1016}).fetch(t, 0)
}
