package link

import (
	"fmt"
	"log/slog"

	"github.com/causeway-sync/causeway/internal/auth/trust"
)

// Confine has the link name and send only what an identity may use, in messages and in subscriptions. An edge keeps its
// other spaces out of a region that way.
func (l *Link) Confine(who trust.Identity) {
	l.confined.Store(&who)
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, s := range l.subs {
		var err error
		switch may := l.listens(s.subject); {
		case may && s.sub == nil && l.nc != nil:
			err = s.start(l)
		case !may && s.sub != nil:
			err, s.sub = s.sub.Unsubscribe(), nil
		}
		if err != nil {
			l.log.Warn("subscription not changed for the region", slog.String("subject", s.subject), slog.Any("error", err))
		}
	}
}

// listens reports whether a subscription is to run now; l.mu is held.
func (l *Link) listens(subject string) bool {
	if l.cfg.Admit != nil && !l.up {
		return false
	}
	who := l.confined.Load()
	return who == nil || who.Listens(subject)
}

// mayLeave returns an error for a message that [Link.Confine] keeps here.
func (l *Link) mayLeave(subject string, data []byte) error {
	if who := l.confined.Load(); who != nil {
		if err := who.MayName(subject, data); err != nil {
			return fmt.Errorf("%w for this space: %w", ErrDown, err)
		}
	}
	return nil
}

// Reconnect closes the connection, also one that is being made, and confines the link before it dials again. No message that
// was checked under the earlier identity goes out on the next connection. The caller keeps handshakes from succeeding meanwhile.
func (l *Link) Reconnect(who trust.Identity) error {
	l.mu.Lock()
	nc := l.nc
	l.mu.Unlock()
	if hangUp := l.dialling.Load(); hangUp != nil {
		(*hangUp)()
	}
	if nc != nil {
		if err := nc.ForceReconnect(); err != nil {
			return err
		}
	}
	l.mu.Lock()
	for _, cancel := range l.inflight {
		cancel(ErrDown)
	}
	l.mu.Unlock()
	l.sending.Lock()
	defer l.sending.Unlock()
	l.Confine(who)
	return nil
}
