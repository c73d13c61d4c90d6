package link

import (
	"errors"
	"log/slog"
	"net"
	"net/url"
	"sync"
	"time"

	"github.com/causeway-sync/causeway/internal/lifecycle"
)

// tried tells why core nodes are not reached: each address and reason at once, and then
// ever more rarely. The zero value is ready.
type tried struct {
	mu   sync.Mutex // guards what follows
	told map[string]*lifecycle.Reminder
	last string // the latest failure, for the status
}

// failed takes a call to an address that came to nothing.
func (t *tried) failed(now time.Time, address string, err error, log *slog.Logger) {
	why := reasonOf(err)
	t.mu.Lock()
	defer t.mu.Unlock()
	t.last = address + ": " + why
	if t.told == nil {
		t.told = make(map[string]*lifecycle.Reminder)
	}
	if t.told[t.last] == nil {
		t.told[t.last] = new(lifecycle.Reminder)
	}
	if t.told[t.last].Due(now) {
		log.Warn("core node not reached", slog.String("address", address), slog.String("why", why))
	}
}

// reached forgets what failed before.
func (t *tried) reached() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.told, t.last = nil, ""
}

// latest is the last failure since a core node was reached; empty: none.
func (t *tried) latest() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.last
}

// turnedAway notes that whoever answered at a URL did not take the connection.
func (l *Link) turnedAway(at string, err error) {
	l.tried.failed(time.Now(), at, err, l.log)
	if u, bad := url.Parse(at); bad == nil && errors.Is(err, errNotLetIn) {
		select {
		case l.refusals <- u.Host:
		default: // one waits already
		}
	}
}

// Refusals yields the address, HOST:PORT, of a core node that did not let this node in. Some refusals are left out
// while nobody receives.
func (l *Link) Refusals() <-chan string { return l.refusals }

// reasonOf leaves out of an error what differs from one call to the next.
func reasonOf(err error) string {
	if dns, ok := errors.AsType[*net.DNSError](err); ok {
		return "its name is not known: " + dns.Err
	}
	if op, ok := errors.AsType[*net.OpError](err); ok {
		return op.Err.Error()
	}
	return err.Error()
}
