package corestate

import (
	"encoding/json"
	"errors"
	"log/slog"
	"strings"

	"github.com/nats-io/nats.go"
)

// Bus carries questions and answers; see package bus.
type Bus interface {
	Subscribe(subject string, handle func(subject, reply string, data []byte)) (cancel func(), err error)
	Publish(subject string, data []byte) error
}

// Source returns one section of this node's state. After an error the question stays unanswered.
type Source func(Question) (State, error)

// Serve answers the questions for a section until cancel is called. Two calls of source may run at once.
func Serve(b Bus, log *slog.Logger, section Section, source Source) (cancel func(), err error) {
	s := server{b, log, section, source}
	stop, err := b.Subscribe(section.subject(), func(_, reply string, data []byte) {
		s.respond(reply, data, s.answer)
	})
	if err != nil {
		return nil, err
	}
	stopLegacy, err := s.serveLegacy()
	if err != nil {
		stop()
		return nil, err
	}
	return func() { stop(); stopLegacy() }, nil
}

type server struct {
	bus     Bus
	log     *slog.Logger
	section Section
	source  Source
}

func (s server) answer(question []byte) ([]byte, error) {
	q := Question{Section: s.section}
	if err := json.Unmarshal(question, &q); err != nil {
		return nil, err
	}
	state, err := s.source(q)
	if err != nil {
		return nil, err
	}
	return json.Marshal(state)
}

func (s server) respond(reply string, question []byte, answer func([]byte) ([]byte, error)) {
	data, err := answer(question)
	if !strings.HasPrefix(reply, nats.InboxPrefix) { // the answer would be published with this node's rights
		err = errors.New("the reply subject is no inbox")
	}
	if err == nil {
		err = s.bus.Publish(reply, data)
	}
	if err != nil {
		s.log.Debug("question of a core node not answered", slog.String("section", string(s.section)), slog.Any("error", err))
	}
}
