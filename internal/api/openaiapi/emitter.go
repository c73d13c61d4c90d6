package openaiapi

import (
	"encoding/json"
	"log/slog"
	"maps"
	"net/http"
	"strconv"

	"github.com/causeway-sync/causeway/internal/run/modelserver"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/live"
)

// emitter passes the events of a model's server on to the readers of a run and the followers of its session.
type emitter struct {
	e       *Endpoint
	r       *run
	t       *turn
	opened  bool
	ids     map[int]json.RawMessage // of the items, by their index
	streams map[string]bool         // by message: whether its stream of signals still takes words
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
	f := fields{}
	maps.Copy(f, event.Fields)
	index, err := strconv.Atoi(string(f["output_index"]))
	if err != nil || index < 0 || index >= MaxItems {
		return modelserver.ErrBroken
	}
	if f["item"] != nil {
		item := fieldsOf(f["item"])
		m.ids[index] = m.t.shownID(item, index)
		item["id"] = m.ids[index]
		f["item"] = encode(item)
	} else {
		f["item_id"] = m.ids[index]
	}
	size, total := len(f["delta"])+len(f["item"]), 0 // the answer is collected also without a stream
	if m.r.stream {
		m.r.change(func(*progress) {
			size += m.r.addEvent(event.Type, f)
			total = m.r.bytes
		})
	}
	if total > MaxRunBytes {
		return refuse(http.StatusBadGateway, "response_too_large", "", "the events of a response may have %d bytes", MaxRunBytes)
	}
	if event.Type == "response.output_text.delta" && m.t.store && m.t.exists {
		id := m.t.outputID("message", index).message
		if takes, known := m.streams[id]; takes || !known {
			m.streams[id] = m.say(live.Signal{Stream: id, Text: f.text("delta")})
		}
	}
	return m.r.hold.Grow(size)
}

// say reports whether followers were told a signal. If not, they get the answer when it is stored.
func (m *emitter) say(s live.Signal) bool {
	cmd := &m.t.cmd
	s.Space, s.Session, s.Actor, s.From, s.Kind, s.At = cmd.Space, cmd.Session, cmd.Actor, cmd.Actor, protocol.SignalStream, live.AtEnd
	err := m.e.o.Say(service.WithAnswers(m.r.life), s)
	if err != nil {
		m.e.o.Log.Debug("words of a response not signalled", slog.Any("error", err))
	}
	return err == nil
}

func (m *emitter) endStreams(stored bool) {
	for id := range m.streams {
		if stored {
			m.e.o.Final(m.t.cmd.Space, m.t.cmd.Session, id)
		} else {
			m.say(live.Signal{Stream: id, Ended: true})
		}
	}
}
