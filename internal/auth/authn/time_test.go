package authn

import (
	"crypto/rand"
	"errors"
	"log/slog"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/auth/trust"
)

const day = 24 * time.Hour

// till is an edge with a clock that the test sets.
type till struct {
	*Tokens
	t       *testing.T
	data    string
	set     *credentials.Set
	issuer  trust.Signer
	configs []FileConfig

	wall    time.Time
	up      time.Duration
	vouched bool
	out     bool // the node was revoked
	renewed int
}

func newTill(t *testing.T, wall time.Time, files ...FileConfig) *till {
	t.Helper()
	data, own := founded(t)
	s := &till{t: t, data: data, set: own, issuer: own.Issuer, configs: files}
	own.Issuer.Key = nil
	s.boot(wall)
	return s
}

// boot starts the till as after a power cut.
func (s *till) boot(wall time.Time) {
	s.t.Helper()
	s.wall, s.up = wall, 0
	var err error
	if s.Tokens, err = Open(s.set, s.data, nil, s, slog.New(slog.DiscardHandler)); err != nil {
		s.t.Fatal(err)
	}
	s.KeepFiles(s.configs, func() bool { return s.out }, func(*token.Claims) { s.renewed++ })
}

func (s *till) Moment() clocksync.Moment {
	m := clocksync.Moment{Time: clocksync.NanosOf(s.wall), Known: s.vouched}
	if s.vouched {
		m.Trust = clocksync.Synced
	}
	return m
}

func (s *till) Elapsed() time.Duration           { return s.up }
func (s *till) OnCoreTime(func(time.Time, bool)) {}
func (s *till) pass(d time.Duration)             { s.wall, s.up = s.wall.Add(d), s.up+d }

// ofCore returns a token for an hour.
func (s *till) ofCore(at time.Time) string {
	s.t.Helper()
	text, err := token.Sign(&token.Claims{Subject: "ann", Cluster: "acme", Issued: at, Expires: at.Add(time.Hour)}, s.issuer.Key, rand.Reader)
	if err != nil {
		s.t.Fatal(err)
	}
	return text
}

func (s *till) want(what, text string, want error) {
	s.t.Helper()
	if _, err := s.Check(text); !errors.Is(err, want) {
		s.t.Fatalf("%s: Check = %v, want %v", what, err, want)
	}
}

func TestClockBehind(t *testing.T) {
	t.Parallel()
	now := time.Now().Add(150 * day)
	for _, wall := range []time.Time{time.Unix(0, 0), time.Now(), now} {
		s := newTill(t, wall)
		admin, err := s.set.Administer("root", s.Now())
		if err != nil {
			t.Fatal(err)
		}
		s.want("the administrator", admin, nil)
		text := s.ofCore(now)
		s.want("a new token", text, nil)
		s.pass(61 * time.Minute)
		s.want("after its hour", text, token.ErrExpired)
		s.wall = wall
		s.want("the clock set back", text, token.ErrExpired)
		s.hearCore(now, false)
		s.want("the core's clock set back too", text, token.ErrExpired)
		s.boot(wall)
		s.want("after a power cut", text, token.ErrExpired)

		text = s.ofCore(now.Add(day))
		s.hearCore(now.Add(2*day), false)
		s.keepTime(timeKeptFor)
		s.boot(wall)
		s.want("expired by the core's time, and never shown", text, token.ErrExpired)
	}
}

func TestTimeCountedOfflineIsKept(t *testing.T) {
	t.Parallel()
	now := time.Now()
	s := newTill(t, now)
	s.vouched = true
	s.want("with a source", s.ofCore(now), nil)
	s.vouched = false
	s.pass(day)
	s.keepTime(timeKeptFor)
	s.boot(now)
	s.want("after a restart", s.ofCore(now), token.ErrExpired)
}

func TestClockThatWasAhead(t *testing.T) {
	t.Parallel()
	now := time.Now()
	for what, c := range map[string]struct {
		years int
		mend  func(*till)
	}{
		"far ahead":        {70, func(*till) {}},
		"the core answers": {1, func(s *till) { s.hearCore(now, false) }},
		"a source answers": {1, func(s *till) { s.vouched = true }},
	} {
		s := newTill(t, now.AddDate(c.years, 0, 0))
		s.want(what, s.ofCore(now), token.ErrExpired)
		s.boot(now)
		c.mend(s)
		s.want(what, s.ofCore(now), nil)
		s.want(what, s.ofCore(now.AddDate(70, 0, 0)), token.ErrInvalid)
	}
}

func TestRevocationOutlastsATimeThatWasAhead(t *testing.T) {
	t.Parallel()
	now := time.Now()
	s := newTill(t, now)
	text := s.ofCore(now.Add(-time.Minute))
	for _, subject := range []string{"ann", "bob"} {
		if err := s.add(s.Dated(token.Revocation{Subject: subject})); err != nil {
			t.Fatal(err)
		}
		s.boot(now.Add(150 * day))
	}
	s.wall, s.vouched = now, true
	s.want("when the time is right again", text, token.ErrRevoked)
}

// made returns a token for 90 days that the node makes now.
func (s *till) made(subject string) string {
	s.t.Helper()
	now := s.Now()
	made, err := s.Make(s.t.Context(), token.Claims{Subject: subject, Issued: now, Expires: now.Add(token.MaxLife)})
	if err != nil {
		s.t.Fatal(err)
	}
	return made.Text
}

func (s *till) revoke(subject string) {
	s.t.Helper()
	if _, err := s.Revoke(s.t.Context(), token.Revocation{Subject: subject}, ""); err != nil {
		s.t.Fatal(err)
	}
}

func TestLeapIsTakenBackWithoutASource(t *testing.T) {
	t.Parallel()
	for _, restarts := range []bool{false, true} {
		now := time.Now()
		s := newTill(t, now)
		set := func(wall time.Time) { s.wall = wall }
		if restarts {
			set = func(wall time.Time) {
				s.keepTime(0)
				s.boot(wall.Add(5 * time.Minute))
			}
		}
		older, expired := s.made("ann"), s.ofCore(now.Add(-2*time.Hour))
		set(s.wall.Add(200 * day))
		s.want("during the leap", older, token.ErrExpired)
		set(s.wall.Add(-100 * day))
		s.want("the clock is set back by another span", older, token.ErrExpired)
		set(s.wall.Add(-100 * day))
		s.want("the leap is taken back", older, nil)
		s.want("what had expired before the leap", expired, token.ErrExpired)
		if _, by := s.Behind(); by > time.Minute {
			t.Errorf("the time for tokens is still %v ahead", by)
		}
	}
}

func TestEdgeFollowsTheCoreBackFromALeap(t *testing.T) {
	t.Parallel()
	now := time.Now()
	s := newTill(t, now)
	s.hearCore(now, false)
	s.hearCore(now.Add(200*day), false)
	s.want("during the leap", s.ofCore(now), token.ErrExpired)
	s.hearCore(now, false)
	s.want("after the leap", s.ofCore(now), nil)
}

func TestRevocationsAroundALeap(t *testing.T) {
	t.Parallel()
	now := time.Now()
	s := newTill(t, now)
	before := s.made("ann")
	s.wall = now.Add(30 * day)
	duringOfAnn, duringOfBob := s.made("ann"), s.made("bob")
	s.revoke("ann")
	s.wall = now
	s.pass(time.Minute)
	after := s.made("ann")
	s.want("made before the leap", before, token.ErrRevoked)
	s.want("made during the leap", duringOfAnn, token.ErrRevoked)
	s.want("made after the leap", after, nil)
	s.revoke("bob")
	s.want("dated after its revocation", duringOfBob, token.ErrRevoked)
	s.want("made in the second of the revocation", s.made("bob"), nil)

	unordered := s.ofCore(s.Now())
	s.want("without an order", unordered, token.ErrRevoked)
	s.revoke("ann")
	s.keepTime(0)
	s.boot(s.wall.Add(time.Second))
	for _, text := range []string{before, duringOfAnn, after, unordered} {
		s.want("revoked again", text, token.ErrRevoked)
	}
	s.want("without an order, after the second revocation", s.ofCore(s.Now()), nil)
}
