package link

import (
	"errors"
	"log/slog"
	"net"
	"strings"
	"sync"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/causeway-sync/causeway/internal/run/lifecycle"
)

// tried tells why core nodes are not reached: each address and reason at once, and then
// ever more rarely. The zero value is ready.
type tried struct {
	mu   sync.Mutex // guards what follows
	told map[string]*lifecycle.Reminder
	last string // the latest failure, for the status
	// refusal is the latest failure in which a proxy, a server in front of the core or another region refused, as
	// long as it is the latest one at its address, refusedAt.
	refusal, refusedAt string

	bypass lifecycle.Reminder
}

// failed takes a call to an address that came to nothing.
func (t *tried) failed(now time.Time, address string, err error, log *slog.Logger) {
	why := reasonOf(err)
	t.mu.Lock()
	defer t.mu.Unlock()
	t.last = address + ": " + why
	if _, refused := errors.AsType[*statusError](err); refused {
		t.refusal, t.refusedAt = t.last, address
	} else if address == t.refusedAt {
		t.refusal, t.refusedAt = "", ""
	}
	t.remind(now, address, why, log)
}

// refused takes a refusal by a core node that the link itself does not dial. It is not the link's latest failure.
func (t *tried) refused(now time.Time, address string, log *slog.Logger) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.refusal, t.refusedAt = address+": "+errNotLetIn.Error(), address
	t.remind(now, address, errNotLetIn.Error(), log)
}

// remind logs a failure if that is due; t.mu is held.
func (t *tried) remind(now time.Time, address, why string, log *slog.Logger) {
	failure := address + ": " + why
	if t.told == nil {
		t.told = make(map[string]*lifecycle.Reminder)
	}
	if t.told[failure] == nil {
		t.told[failure] = new(lifecycle.Reminder)
	}
	if t.told[failure].Due(now) {
		log.Warn("core node not reached", slog.String("address", address), slog.String("why", why))
	}
}

// bypassed takes a connection that was made directly although a proxy applies to its address.
func (t *tried) bypassed(now time.Time, address string, why error, log *slog.Logger) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.bypass.Due(now) {
		log.Warn("core node reached without the proxy; add its host to NO_PROXY if that is intended",
			slog.String("address", address), slog.String("why", why.Error()))
	}
}

// reached forgets what failed before.
func (t *tried) reached() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.told, t.last, t.refusal, t.refusedAt = nil, "", "", ""
}

// latest is the last failure since a core node was reached; empty: none.
func (t *tried) latest() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.last
}

// summary is the last failure, followed by the last refusal if that is another one.
func (t *tried) summary() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.refusal == "" || t.refusal == t.last {
		return t.last
	}
	return t.last + "; before that " + t.refusal
}

// turnedAway notes that whoever answered at a URL did not take the connection.
func (l *Link) turnedAway(at string, err error) {
	l.tried.failed(time.Now(), at, err, l.log)
	if errors.Is(err, errNotLetIn) {
		l.refusedBy(at)
	}
}

// Asked takes the outcome of an [Ask] with this node's certificate, so that [Link.Refusals] yields its refusal too.
func (l *Link) Asked(at string, err error) {
	if !errors.Is(err, nats.ErrAuthorization) {
		return
	}
	l.refusedBy(at)
	if !l.Up() {
		l.tried.refused(time.Now(), at, l.log)
	}
}

func (l *Link) refusedBy(at string) {
	select {
	case l.refusals <- strings.TrimPrefix(at, "nats://"):
	default: // one waits already
	}
}

// Refusals yields the address of a core node that did not let this node in. Some refusals are left out
// while nobody receives.
func (l *Link) Refusals() <-chan string { return l.refusals }

// reasonOf leaves out of an error what differs from one call to the next.
func reasonOf(err error) string {
	if dial, ok := errors.AsType[*dialError](err); ok {
		return dial.Error()
	}
	if dns, ok := errors.AsType[*net.DNSError](err); ok {
		return "its name is not known: " + dns.Err
	}
	if op, ok := errors.AsType[*net.OpError](err); ok {
		if text := err.Error(); !strings.Contains(text, "\n") { // else one for each IP address of a name
			return strings.Replace(text, op.Error(), op.Err.Error(), 1)
		}
		return op.Err.Error()
	}
	return err.Error()
}
