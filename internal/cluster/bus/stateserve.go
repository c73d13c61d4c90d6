package bus

import (
	"encoding/json"
	"errors"
	"log/slog"
	"strings"

	"github.com/nats-io/nats.go"
)

// StateBus carries questions and answers; [Bus] implements it.
type StateBus interface {
	Subscribe(subject string, handle func(subject, reply string, data []byte)) (cancel func(), err error)
	Publish(subject string, data []byte) error
}

// StateSource returns one section of this node's state. After an error the question stays unanswered.
type StateSource func(StateQuestion) (CoreState, error)

// ServeState answers the questions for a section until cancel is called.
func ServeState(b StateBus, log *slog.Logger, section StateSection, source StateSource) (cancel func(), err error) {
	return b.Subscribe(section.subject(), func(_, reply string, question []byte) {
		if err := answerState(b, StateQuestion{Section: section}, source, reply, question); err != nil {
			log.Debug("question of a core node not answered", slog.String("section", string(section)), slog.Any("error", err))
		}
	})
}

// answerState decodes a question into q, and publishes what source says to it.
func answerState(b StateBus, q StateQuestion, source StateSource, reply string, question []byte) error {
	if !strings.HasPrefix(reply, nats.InboxPrefix) { // the answer would be published with this node's rights
		return errors.New("the reply subject is no inbox")
	}
	if err := json.Unmarshal(question, &q); err != nil {
		return err
	}
	state, err := source(q)
	if err != nil {
		return err
	}
	data, err := json.Marshal(state)
	if err != nil {
		return err
	}
	return b.Publish(reply, data)
}
