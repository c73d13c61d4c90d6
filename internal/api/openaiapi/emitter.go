package openaiapi

import (
	"context"
	"encoding/json"
	"log/slog"
	"net/http"
	"slices"
	"strconv"

	"github.com/causeway-sync/causeway/internal/format/responses"
	"github.com/causeway-sync/causeway/internal/modelserver"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/live"
)

// emitter passes the events of a model's server on to the readers of a run and the followers of its session.
type emitter struct {
	e       *Endpoint
	r       *run
	t       *turn
	speaker context.Context // of the run, with the right to signal the words of an answer
	opened  bool
	items   map[int]*outputItem // of the server that answers now, by its index
	stale   []string            // the streams of signals in which followers still see a fragment
}

// outputItem is an item that a server has begun.
type outputItem struct {
	id     json.RawMessage // as the client sees it
	stream string          // of its signals; "" before its first words
	muted  bool            // that stream takes no more words
}

// open tells that the response exists. Until then a failure is an HTTP status, which SDKs can retry.
func (m *emitter) open() {
	if m.opened {
		return
	}
	m.opened = true
	response := encode(responseOf(m.t.at, m.t.rec.Response, nil))
	m.r.change(func(p *progress) {
		p.response = response
		m.r.addEvent("response.created", fields{"response": response})
		m.r.addEvent("response.in_progress", fields{"response": response})
	})
}

func (m *emitter) emit(event modelserver.Event) error {
	m.open()
	f := fields(event.Fields)
	index, err := strconv.Atoi(string(f["output_index"]))
	if err != nil || index < 0 || index >= MaxItems {
		return modelserver.ErrBroken
	}
	out := m.items[index]
	if out == nil {
		out = &outputItem{}
		m.items[index] = out
	}
	if f["item"] != nil {
		item := fieldsOf(f["item"])
		out.id = m.t.shownID(item, index)
		item["id"] = out.id
		f["item"] = encode(item)
	} else {
		f["item_id"] = out.id
	}
	if len(m.t.abandoned) > 0 {
		f["output_index"] = encode(len(m.t.abandoned) + index)
	}
	if event.Type == responses.TextDelta && m.t.store && m.t.exists && !out.muted {
		m.signalWords(out, index, f.text("delta"))
	}
	return m.add(event.Type, f)
}

// add gives an event to the readers of the run, and reserves its memory.
func (m *emitter) add(kind string, f fields) error {
	size, total := len(f["delta"])+len(f["item"]), 0 // the answer is collected also without a stream
	if m.r.stream {
		m.r.change(func(*progress) {
			size += m.r.addEvent(kind, f)
			total = m.r.bytes
		})
	}
	if total > MaxRunBytes {
		return refuse(http.StatusBadGateway, "response_too_large", "", "the events of a response may have %d bytes", MaxRunBytes)
	}
	return m.r.hold.Finish(size)
}

// signalWords tells followers the next words of an item. The first words of an answer anew replace the fragment.
func (m *emitter) signalWords(out *outputItem, index int, words string) {
	at := live.AtEnd
	if out.stream == "" {
		out.stream = m.t.outputID("message", index).message
		if i := slices.Index(m.stale, out.stream); i >= 0 {
			at, m.stale = 0, slices.Delete(m.stale, i, i+1)
		}
		m.endStale()
	}
	out.muted = !m.say(live.Signal{Stream: out.stream, Text: words, At: at})
}

// say reports whether followers were told a signal. If not, they get the answer when it is stored.
func (m *emitter) say(s live.Signal) bool {
	cmd := &m.t.cmd
	s.Space, s.Session, s.Actor, s.From, s.Kind = cmd.Space, cmd.Session, cmd.Actor, cmd.Actor, protocol.SignalStream
	err := m.e.o.Say(m.speaker, s)
	if err != nil {
		m.e.o.Log.Debug("words of a response not signalled", slog.Any("error", err))
	}
	return err == nil
}

// forgetItems gives up the items that were begun. Their streams of signals become stale.
func (m *emitter) forgetItems() {
	for _, out := range m.items {
		if out.stream != "" {
			m.stale = append(m.stale, out.stream)
		}
	}
	clear(m.items)
}

func (m *emitter) endStale() {
	for _, id := range m.stale {
		m.say(live.Signal{Stream: id, Ended: true, At: live.AtEnd})
	}
	m.stale = nil
}

func (m *emitter) endStreams(stored bool) {
	if !stored {
		m.forgetItems()
	}
	m.endStale()
	for _, out := range m.items {
		m.e.o.Final(m.t.cmd.Space, m.t.cmd.Session, out.stream)
	}
}
