package openaiapi

import (
	"bytes"
	"context"
	"encoding/json"
	"slices"
	"strconv"

	"github.com/causeway-sync/causeway/internal/format/rawjson"
)

// progress is how far a run has come.
type progress struct {
	events    [][]byte        // as they are sent; nil unless the request asked for a stream
	response  json.RawMessage // nil until it is certain that the request is not refused
	stored    []string        // the messages whose content the run holds
	ignored   []string        // what the model that answers did not get
	awaySites []string        // see [session.Document.Away]
	ended     bool
	err       error         // why it failed or was dropped
	changed   chan struct{} // closed by the next change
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
func (r *run) await(ctx context.Context, from int, enough func(progress) bool) (progress, error) {
	for {
		p := r.read(from)
		if p.ended || enough(p) {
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

// eventOf returns a server-sent event. It sets the members type and sequence_number of f, whose values must be valid JSON or nil.
func eventOf(kind string, number int, f fields) []byte {
	quoted := rawjson.AppendString(make([]byte, 0, len(kind)+2), kind) // escaped, so it has no line break
	f["type"], f["sequence_number"] = quoted, strconv.AppendInt(nil, int64(number), 10)
	names, size := make([]string, 0, 8), len("event: \ndata: {\n\n")+len(quoted)
	for name, value := range f {
		names = append(names, name)
		size += len(`"":,`) + len(name) + len(value)
	}
	slices.Sort(names)
	b := append(make([]byte, 0, size), "event: "...)
	b = append(b, quoted[1:len(quoted)-1]...)
	b = append(b, "\ndata: {"...)
	for _, name := range names {
		value := f[name]
		if value == nil || bytes.IndexByte(value, '\n') >= 0 || bytes.IndexByte(value, '\r') >= 0 {
			value = encode(value) // a server's value may have several lines
		}
		b = append(rawjson.AppendString(b, name), ':')
		b = append(append(b, value...), ',')
	}
	return append(b[:len(b)-1], "}\n\n"...)
}

// lastEvent returns the type of the event that ends a response of a status.
func lastEvent(status string) string {
	if status == completed || status == failed {
		return "response." + status
	}
	return "response.incomplete"
}
