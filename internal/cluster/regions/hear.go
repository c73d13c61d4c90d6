package regions

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/cluster/replies"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/sync/erasure"
	"github.com/causeway-sync/causeway/protocol"
)

var errBusy = errors.New("too many questions of other regions at once")

// Hear takes a message of a core node of another region. It does not wait. No such message reaches this region's JetStream,
// and each answer has only what the placement allows that region.
func (s *Service) Hear(from trust.Identity, m trust.Message) error {
	switch {
	case m.Subject == linkSubject:
		s.offer(func() { s.node.Hear(from.Region, from.Name, m.Data) })
		return nil
	case strings.HasPrefix(m.Subject, "cw.sig."):
		return s.takeSignal(from.Region, m)
	case !from.Hears(m.Reply):
		return trust.ErrForbidden
	}
	select {
	case s.slots <- struct{}{}:
	default:
		return errors.Join(errBusy, replies.Fail(s.cfg.Bus.Conn(), m.Reply, errBusy.Error()))
	}
	go func() {
		defer func() { <-s.slots }()
		if err := s.answer(from.Region, m); err != nil {
			// The reason stays here, because it may name a space that the other region must not hear of.
			err = errors.Join(err, replies.Fail(s.cfg.Bus.Conn(), m.Reply, "the log of "+s.name+" says why"))
			s.cfg.Log.Warn("question of another region not answered", slog.String("node", from.Name), slog.Any("error", err))
		}
	}()
	return nil
}

// stopAnswering waits for the answers that are being made, and leaves no room for more.
func (s *Service) stopAnswering() {
	for range cap(s.slots) {
		s.slots <- struct{}{}
	}
}

func (s *Service) answer(to string, m trust.Message) error {
	switch m.Subject {
	case namesSubject:
		return reply(s, m, s.tellNames)
	case recordsSubject:
		return reply(s, m, s.tellRecords)
	case filesSubject:
		return reply(s, m, func(ask filesAsk) (filesTold, error) { return s.tellFiles(to, ask) })
	case edgesSubject:
		return reply(s, m, func(ask string) (edgesTold, error) { return s.answerEdgesPage(to, ask, time.Now()), nil })
	case erasuresSubject:
		return reply(s, m, func(ask erasure.Ask) (erasure.Told, error) { return s.tellErasures(to, ask) })
	case tallySubject:
		return reply(s, m, func(ask service.TallyAsk) (service.LabelReport, error) { return s.tellTally(to, ask) })
	case nodesSubject:
		return reply(s, m, func(struct{}) (map[string]bool, error) { return s.cfg.Connected(context.Background()) })
	case protocol.FileSubject(protocol.AllCores):
		return s.giveFile(to, m)
	}
	return fmt.Errorf("subject %.80q: %w", m.Subject, trust.ErrForbidden)
}

func reply[A, T any](s *Service, m trust.Message, tell func(A) (T, error)) error {
	var ask A
	if err := json.Unmarshal(m.Data, &ask); err != nil {
		return err
	}
	told, err := tell(ask)
	if err != nil {
		return err
	}
	data, err := json.Marshal(told)
	if err != nil {
		return err
	}
	return s.cfg.Bus.Publish(m.Reply, data)
}

// crossed stands in the place of the reply subject of a signal that came from another region, so that it is not sent back.
const crossed = "cw.region.crossed"

// passSignal sends a signal of this region to the other regions that serve its space.
func (s *Service) passSignal(subject, reply string, data []byte) {
	_, space, _, err := protocol.ParseSignalSubject(subject)
	if err != nil || reply == crossed || !s.leads.Load() { // the nodes that follow the session report a malformed one
		return
	}
	for _, name := range s.cfg.Own.Map().Partners(s.region, space) {
		if p := s.peer(name); p != nil && len(p.out) < cap(p.out)/2 { // signals may be lost, and must leave room for the link
			p.send(subject, data)
		}
	}
}

func (s *Service) takeSignal(from string, m trust.Message) error {
	_, space, _, err := protocol.ParseSignalSubject(m.Subject)
	if placed := s.cfg.Own.Map(); err != nil || !placed.Holds(from, space) || !placed.Holds(s.region, space) {
		return errors.Join(err, trust.ErrForbidden)
	}
	return s.cfg.Bus.Conn().PublishRequest(m.Subject, crossed, m.Data)
}
