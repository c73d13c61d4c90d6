package token

import (
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strings"
	"time"
)

// Revocation takes tokens back: the one with an id, or those of a subject that were made up
// to Before. It may be forgotten when Until has passed: the tokens have expired by then.
type Revocation struct {
	ID      string    `json:"id,omitempty"`
	Subject string    `json:"subject,omitempty"`
	Before  time.Time `json:"before,omitzero"`
	Until   time.Time `json:"until,omitzero"`
}

// Revoked is a set of revocations. The zero value is empty.
type Revoked struct {
	ids      map[string]bool
	subjects map[string]time.Time // the latest Before
}

// Add adds revocations to the set.
func (s *Revoked) Add(list ...Revocation) {
	if s.ids == nil {
		s.ids, s.subjects = map[string]bool{}, map[string]time.Time{}
	}
	for _, r := range list {
		if r.ID != "" {
			s.ids[r.ID] = true
		} else if r.Before.After(s.subjects[r.Subject]) {
			s.subjects[r.Subject] = r.Before
		}
	}
}

// Hits reports whether the token was revoked, or one of the tokens from which it was made.
func (s *Revoked) Hits(c *Claims) bool {
	return s.hits(c.asAncestor()) || slices.ContainsFunc(c.Lineage, s.hits)
}

func (s *Revoked) hits(a Ancestor) bool {
	before, ok := s.subjects[a.Subject]
	return s.ids[a.ID] || ok && (a.Issued <= before.Unix() || strings.HasPrefix(a.ID, filePrefix))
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
}

func (c *Claims) asAncestor() Ancestor { return Ancestor{c.ID, c.Subject, c.Issued.Unix()} }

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
