package corestate

import (
	"encoding/json"
	"strconv"
	"strings"

	"github.com/nats-io/nats.go"

	"github.com/causeway-sync/causeway/internal/sync/streams"
)

// Releases up to 0.3.0 have a subject and a format of their own for each section. A node answers on those subjects too, and
// sends each of its questions in both forms.

var legacySubjects = map[Section]string{Size: "cw.cores.size", Progress: "cw.cores.progress", Members: "cw.roll"}

// legacyInbox ends the reply subject of a question that was also sent in today's form. Only old nodes answer such a question.
const legacyInbox = ".legacy"

func isLegacyInbox(subject string) bool { return strings.HasSuffix(subject, legacyInbox) }

type legacySize struct {
	Node    string   `json:"node"`
	Bytes   int64    `json:"bytes"`
	Applied []uint64 `json:"applied"`
}

type legacyProgress struct {
	Node     string           `json:"node"`
	Position streams.Position `json:"position"`
	Complete bool             `json:"complete"`
}

type legacyMembers struct {
	Core    string           `json:"core"`
	Nodes   map[string]bool  `json:"nodes"`
	Seen    map[string]int64 `json:"seen,omitempty"`
	Has     bool             `json:"has"`
	Regions bool             `json:"regions"` // since 0.3.0
}

// sendLegacy sends the old form of a question. For Members that is the same as data, today's form.
func (q Question) sendLegacy(nc *nats.Conn, inbox string, data []byte) error {
	switch q.Section {
	case Size:
		data = nil
	case Progress:
		data = []byte(strconv.Itoa(q.Partition))
	}
	return nc.PublishRequest(legacySubjects[q.Section], inbox+legacyInbox, data)
}

func (s Section) decodeLegacy(answer []byte) (State, error) {
	switch s {
	case Size:
		var a legacySize
		err := json.Unmarshal(answer, &a)
		return State{Node: a.Node, StreamBytes: a.Bytes, Applied: a.Applied}, err
	case Progress:
		var a legacyProgress
		err := json.Unmarshal(answer, &a)
		return State{Node: a.Node, Position: a.Position, Complete: a.Complete}, err
	default:
		var a legacyMembers
		err := json.Unmarshal(answer, &a)
		return State{Node: a.Core, Connected: a.Nodes, Seen: a.Seen, HasRecords: a.Has, NoRegions: !a.Regions}, err
	}
}

func (s server) serveLegacy() (cancel func(), err error) {
	return s.bus.Subscribe(legacySubjects[s.section], func(_, reply string, data []byte) {
		if !isLegacyInbox(reply) {
			s.respond(reply, data, s.answerLegacy)
		}
	})
}

func (s server) answerLegacy(question []byte) (_ []byte, err error) {
	q := Question{Section: s.section}
	switch s.section {
	case Progress:
		q.Partition, err = strconv.Atoi(string(question))
	case Members:
		err = json.Unmarshal(question, &q)
	}
	if err != nil {
		return nil, err
	}
	switch state, err := s.source(q); {
	case err != nil:
		return nil, err
	case s.section == Size:
		return json.Marshal(legacySize{state.Node, state.StreamBytes, state.Applied})
	case s.section == Progress:
		return json.Marshal(legacyProgress{state.Node, state.Position, state.Complete})
	default:
		return json.Marshal(legacyMembers{state.Node, state.Connected, state.Seen, state.HasRecords, true})
	}
}
