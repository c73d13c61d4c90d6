package token

import (
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strings"
	"time"
)

// Revocation takes tokens back: the one with an id, or those of a subject that were made before it.
// It may be forgotten when Until has passed: the tokens have expired by then.
//
// The tokens and revocations of a subject have an order, which is a Lamport clock in seconds since 1970. Each is higher than the
// revocations that its maker knew, so no wrong date locks a subject out. A token without an order, such as that of an identity
// provider, is judged by its date.
type Revocation struct {
	ID      string    `json:"id,omitempty"`
	Subject string    `json:"subject,omitempty"`
	Before  time.Time `json:"before,omitzero"`
	Until   time.Time `json:"until,omitzero"`
	Order   int64     `json:"order,omitempty"` // earlier releases have only Before
	// Corrects has the dates of earlier revocations of the subject that a wrong clock has put into the future, in seconds since 1970.
	Corrects []int64 `json:"corrects,omitempty"`
}

// Revoked is a set of revocations. The zero value is empty.
type Revoked struct {
	ids      map[string]bool
	subjects map[string]revokedSubject
}

// revokedSubject is what the revocations of one subject say together.
type revokedSubject struct {
	order            int64   // the highest
	dates, corrected []int64 // dates has none of the corrected ones
}

// Add adds revocations to the set.
func (s *Revoked) Add(list ...Revocation) {
	if s.ids == nil {
		s.ids, s.subjects = map[string]bool{}, map[string]revokedSubject{}
	}
	for _, r := range list {
		if r.ID != "" {
			s.ids[r.ID] = true
			continue
		}
		all := s.subjects[r.Subject]
		all.order = max(all.order, r.Order, r.Before.Unix())
		all.corrected = append(all.corrected, r.Corrects...)
		all.dates = slices.DeleteFunc(append(all.dates, r.Before.Unix()), func(date int64) bool { return slices.Contains(all.corrected, date) })
		s.subjects[r.Subject] = all
	}
}

// NextOrder returns the order of a token or a revocation that is made for a subject at a time.
func (s *Revoked) NextOrder(subject string, at time.Time) int64 {
	return max(at.Unix(), s.subjects[subject].order+1)
}

// Dates returns when a subject was revoked, in seconds since 1970.
func (s *Revoked) Dates(subject string) []int64 { return slices.Clone(s.subjects[subject].dates) }

// Hits reports whether the token was revoked, or one of the tokens from which it was made.
func (s *Revoked) Hits(c *Claims) bool {
	return s.hits(c.asAncestor()) || slices.ContainsFunc(c.Lineage, s.hits)
}

func (s *Revoked) hits(a Ancestor) bool {
	all, revoked := s.subjects[a.Subject]
	switch {
	case s.ids[a.ID], revoked && strings.HasPrefix(a.ID, filePrefix):
		return true
	case a.Order != 0:
		return revoked && a.Order <= all.order
	}
	return slices.ContainsFunc(all.dates, func(date int64) bool { return a.Issued <= date })
}

// filePrefix begins the ids of [FileID].
const filePrefix = "f-"

// FileID returns the id that all tokens share which a node writes to its token files for a subject. A revocation of the
// subject hits them whatever their date, so neither a renewal nor a wrong clock escapes it.
func FileID(node, subject string) string {
	sum := sha256.Sum256([]byte(node + " " + subject))
	return filePrefix + hex.EncodeToString(sum[:10])
}

// MaxLineage is how many tokens may stand before a token, each made with the one before.
const MaxLineage = 16

// Ancestor is what a token keeps of a token from which it was made: enough to match a revocation.
type Ancestor struct {
	ID      string `json:"jti,omitempty"`
	Subject string `json:"sub"`
	Issued  int64  `json:"iat"` // seconds since 1970
	Order   int64  `json:"ord,omitempty"`
}

func (c *Claims) asAncestor() Ancestor { return Ancestor{c.ID, c.Subject, c.Issued.Unix(), c.Order} }

// ChildLineage returns the lineage of a token that is made with c.
//
// A token of the cluster without an id was signed with the keys in a node's data directory. It stands for that directory,
// which cannot be revoked, and its subject is only the name of an account on that machine. So it begins no lineage.
func (c *Claims) ChildLineage() []Ancestor {
	if c.ID == "" && c.Provider == "" {
		return c.Lineage
	}
	return append(slices.Clone(c.Lineage), c.asAncestor())
}

func checkLineage(lineage []Ancestor) error {
	if len(lineage) > MaxLineage {
		return invalid("it is made from a chain of %d tokens, want at most %d", len(lineage), MaxLineage)
	}
	for _, a := range lineage {
		if !text(a.Subject) || len(a.ID) > maxID || a.Issued < 1 {
			return invalid("lineage has the token %.60q of %.60q, made at %d", a.ID, a.Subject, a.Issued)
		}
	}
	return nil
}
