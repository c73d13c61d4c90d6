package relay

import (
	"errors"
	"fmt"
	"log/slog"

	"github.com/nats-io/nats.go"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/protocol"
)

// followAttach has an edge hear the signals of the spaces that it carries by a prefix; see [trust.Identity.Relayed]. An edge
// attaches again whenever a visit begins or ends. So the first part of an attach ends the subscriptions of the one before.
func (r *Relay) followAttach(who trust.Identity, data []byte) error {
	message, err := protocol.DecodeMessage(data)
	attach, is := message.(protocol.Attach)
	if !is {
		return err
	}
	if attach.Part.N == 1 {
		for _, sub := range r.signals[who.Name] {
			err = errors.Join(err, sub.Unsubscribe())
		}
		delete(r.signals, who.Name)
	}
	for _, s := range attach.Spaces {
		subs := r.signals[who.Name]
		if s.Left || !who.ReadsByPrefix(s.Space) || subs[s.Space] != nil || len(subs) >= protocol.MaxSpacesPerNode {
			continue
		}
		sub, failed := r.Bus.Conn().Subscribe("cw.sig.*."+protocol.Token(s.Space)+".*", func(m *nats.Msg) { r.passSignal(who.Name, s.Space, m) })
		if failed != nil {
			return fmt.Errorf("listen to the signals of space %s: %w", s.Space, failed)
		}
		if subs == nil {
			r.signals[who.Name] = map[string]*nats.Subscription{}
		}
		r.signals[who.Name][s.Space] = sub
	}
	return err
}

// passSignal gives a signal to an edge, if that edge is still connected here with the right to the space.
func (r *Relay) passSignal(edge, space string, m *nats.Msg) {
	to, connected := r.Edge(edge)
	if !connected || !to.Who.Reads(space) {
		return
	}
	if err := r.Bus.Publish(to.Who.Relayed(m.Subject), m.Data); err != nil {
		r.Log.Debug("signal not passed on", slog.String("edge", edge), slog.Any("error", err))
	}
}
