package authn

import (
	"crypto"
	"errors"
	"log/slog"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/token"
)

// clock is the time for tokens. The caller holds the lock.
func (t *Tokens) clock() token.Clock { return t.time.See(t.moment(), t.elapsed()) }

// Now implements [service.Tokens]. It is not before a time that has certainly come, or new
// tokens would be over at once, and revoked ones hold on.
func (t *Tokens) Now() time.Time {
	now, behind := t.Behind()
	return now.Add(behind)
}

// Behind returns what the node's clock shows, and by how much that is before the time for tokens.
func (t *Tokens) Behind() (shown time.Time, by time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()
	m := t.moment()
	return m.Time.Time(), max(t.time.See(m, t.elapsed()).Earliest().Sub(m.Time.Time()), 0)
}

// resumeTime goes on from the time that an earlier run has kept.
func (t *Tokens) resumeTime() {
	t.time = token.Vouched{Floor: t.kept.Floor, Elapsed: t.elapsed()}
	if t.time.Latest().IsZero() && token.Unset(t.moment().Time.Time()) {
		t.time.Own = t.own.Certificate().NotBefore
	}
}

// hearCore takes the time that a core node has just told.
func (t *Tokens) hearCore(at time.Time, vouched bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.time.Hear(at, vouched, t.elapsed())
}

// learnTime takes the date of a valid token that a core node has made. Without that, an edge that is cut off and months
// behind would accept the token for those months.
func (t *Tokens) learnTime(text string, c *token.Claims, now token.Clock) {
	if t.own.Issuer.Key != nil || c.Provider != "" || c.Outsider != nil {
		return
	}
	if _, err := token.Check(text, []crypto.PublicKey{t.own.Key.Public()}, c.Cluster, now); errors.Is(err, token.ErrInvalid) {
		t.mu.Lock()
		defer t.mu.Unlock()
		t.time.Learn(c.Issued, t.elapsed())
	}
}

// keepTime writes the time for tokens if it moved by at least a span.
func (t *Tokens) keepTime(span time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.clock()
	if t.time.Latest().Sub(t.kept.Latest()).Abs() >= span || t.time.Time.IsZero() != t.kept.Time.IsZero() {
		t.writeTime()
	}
}

// keepExpired writes the time before a token is refused, so that the token stays refused after a power cut. Tokens end at
// whole seconds, so this writes at most once a second.
func (t *Tokens) keepExpired(end time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if end.After(t.written) && !end.After(t.time.Latest()) {
		t.writeTime()
	}
}

// writeTime only logs a failure: a full disk must not stop the checks. The caller holds the lock.
func (t *Tokens) writeTime() {
	kept := t.kept
	kept.Floor, t.written = t.time.Floor, t.time.Latest()
	if err := t.keep(kept); err != nil {
		t.log.Warn("trusted time not kept", slog.Any("error", err))
	}
}
