package protocol

import (
	"cmp"

	"github.com/causeway-sync/causeway/vclock"
)

// DigestAsk asks a node for the digest of one session or, without one, of those
// of a space behind the one named After, up to the one named Through; both may be
// empty. It passes by both machines, like [Digest], its answer.
type DigestAsk struct {
	Node           string // who asks
	Space, Session string
	After, Through string
	Limit          int  // sessions; zero: [MaxDigests]
	Each           bool // name each of them
	Brief          bool // leave out the vector of the space
}

// Digest is what a node shows of sessions: equal sums mean equal state. A zero sum
// says that a session cannot be read, and equals nothing.
type Digest struct {
	Node     string // which holds this
	Space    string
	Vector   vclock.Vector // of the session asked for, else of the space; see DigestAsk.Brief
	Sum      Sum
	Sessions int
	Next     string // of several: they end with this name; empty: with the space
	Each     []SessionSum
	Order    Sum // of the order in which the messages are listed; zero from a node of 0.8.0
}

// SessionSum is the digest of one of several sessions.
type SessionSum struct {
	Session string
	Vector  vclock.Vector
	Sum     Sum
	Order   Sum
}

// DigestSubject is where a core node hears a [DigestAsk]; [AllCores] reaches each.
func DigestSubject(core string) string { return "cw.sum." + Token(core) }

func checkDigestAsk(m DigestAsk) error {
	err := cmp.Or(name(m.Node, "node"), name(m.Space, "space"),
		need(m.Limit >= 0, "limit"), most(m.Limit, MaxDigests, "limit"))
	for _, s := range []string{m.Session, m.After, m.Through} {
		err = cmp.Or(err, need(s == "" || validName(s), "session"))
	}
	return err
}

func checkDigest(m Digest) error {
	err := cmp.Or(name(m.Node, "node"), name(m.Space, "space"), need(m.Sessions >= 0, "sessions"),
		most(m.Sessions, MaxDigests, "sessions"), need(m.Next == "" || validName(m.Next), "next"),
		need(len(m.Each) == 0 || len(m.Each) == m.Sessions, "each"))
	last := ""
	for _, s := range m.Each {
		err = cmp.Or(err, name(s.Session, "session"), need(s.Session > last, "order of sessions"))
		last = s.Session
	}
	return err
}
