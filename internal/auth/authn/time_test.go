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
