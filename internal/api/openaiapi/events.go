package openaiapi

import (
	"context"
	"encoding/json"
	"slices"
)

// progress is how far a run has come.
type progress struct {
	events   [][]byte        // as they are sent; nil unless the request asked for a stream
	response json.RawMessage // nil until it is certain that the request is not refused
	stored   []string        // the messages whose content the run holds
	ignored  []string        // what the model that answers did not get
	ended    bool
	err      error         // why it failed or was dropped
	changed  chan struct{} // closed by the next change
}

// read returns the progress with the events from a number on. A run that was dropped has only its error.
func (r *run) read(from int) progress {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.life.Err() != nil {
		return progress{ended: true, err: context.Cause(r.life)}
	}
	p := r.state
	p.events = p.events[min(from, len(p.events)):]
	return p
}

func (r *run) ended() bool { return r.read(0).ended }

// await returns the progress as soon as it is enough, or the run has ended.
func (r *run) await(ctx context.Context, from int, enough func(*progress) bool) (progress, error) {
	for {
		p := r.read(from)
		if p.ended || enough(&p) {
			return p, nil
		}
		select {
		case <-p.changed:
		case <-r.life.Done():
		case <-ctx.Done():
			return p, ctx.Err()
		}
	}
}

// change changes the progress under the lock, and wakes the readers.
func (r *run) change(do func(*progress)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	do(&r.state)
	close(r.state.changed)
	r.state.changed = make(chan struct{})
}

// addEvent numbers and keeps an event, and returns the bytes that it takes. It needs mu.
func (r *run) addEvent(kind string, f fields) int {
	if !r.stream {
		return 0
	}
	event := eventOf(kind, len(r.state.events), f)
	r.state.events = append(r.state.events, event)
	r.bytes += cap(event) + eventBytes
	return cap(event) + eventBytes
}

func eventOf(kind string, number int, f fields) []byte {
	f["type"], f["sequence_number"] = encode(kind), encode(number)
	name := f["type"][1 : len(f["type"])-1] // escaped, so it has no line break
	return slices.Concat([]byte("event: "), name, []byte("\ndata: "), encode(f), []byte("\n\n"))
}

// lastEvent returns the type of the event that ends a response of a status.
func lastEvent(status string) string {
	if status == completed || status == failed {
		return "response." + status
	}
	return "response.incomplete"
}
