package trust

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"slices"
	"strconv"

	"github.com/causeway-sync/causeway/internal/session"
)

const deciderRecord = "decider."

// Deciding is the record that says who decides the claims and locks of a space. Package arbiter reads the statement.
type Deciding struct {
	Space     string          `json:"space"`
	Turn      uint64          `json:"turn"` // the highest one counts
	Statement json.RawMessage `json:"statement"`
}

// Record returns the name of the record.
func (d Deciding) Record() string {
	sum := sha256.Sum256([]byte(d.Space))
	return deciderRecord + hex.EncodeToString(sum[:16]) + "." + strconv.FormatUint(d.Turn, 10)
}

func (l *Ledger) addDeciding(body []byte) error {
	var d Deciding
	if err := json.Unmarshal(body, &d); err != nil {
		return err
	}
	if d.Turn > l.deciding[d.Space].Turn {
		l.deciding[d.Space] = d
	}
	return nil
}

// Stated returns the last statement about a space, or nil. The caller must not change it.
func (l *Ledger) Stated(space string) []byte { return l.deciding[space].Statement }

// HandingOver changes who decides in a space. With neither edge, the grants alone say whose the space is.
type HandingOver struct {
	Space string `json:"space"`
	From  string `json:"from,omitempty"` // the core takes over what this edge decides, without asking it
	To    string `json:"to,omitempty"`   // this edge is to keep the space, even if others may write it
}

// Risk says for people what a hand-over with From may cause.
func (h HandingOver) Risk() string {
	return "if " + h.From + " has run a call or granted a lock that the core has not heard of, or does so before it connects, " +
		"then that is granted twice"
}

// SharedSpace is a space that one edge may write by name, and that another edge is about to get too.
type SharedSpace struct {
	Space string `json:"space"`
	Edge  string `json:"edge"`
	Kept  bool   `json:"kept,omitempty" doc:"the edge goes on deciding there; otherwise the core does, once that edge has handed over"`
}

func (l *Ledger) noteWriter(who Identity) {
	for _, g := range who.Spaces {
		if at, known := slices.BinarySearch(l.writers[g.Space], who.Name); g.Write && !known {
			l.writers[g.Space] = slices.Insert(l.writers[g.Space], at, who.Name)
		}
	}
}

// Certified reports whether a node of this name has ever had a certificate.
func (l *Ledger) Certified(name string) bool {
	_, known := l.current(name)
	return known
}

// Barred reports whether a node is revoked, or has no right to write a space. An edge from which the space was withdrawn has
// that right until it has given the space up. Barred reports false for an unknown node, which may have joined after the
// backup from which the core was restored.
func (l *Ledger) Barred(name, space string) bool {
	last, known := l.current(name)
	return known && (l.isRevoked(last.Certificate) || !l.withLeaving(last).Writes(space))
}

// WritesByName reports whether an edge may write a space by its name, and not as one of all spaces.
func (l *Ledger) WritesByName(name, space string) bool {
	last, known := l.current(name)
	return known && session.ValidName(space) && !l.isRevoked(last.Certificate) && slices.Contains(l.withLeaving(last).Spaces, Grant{Space: space, Write: true})
}

// Writers returns up to two of the edges that may write a space by name. That is enough to tell whether one is the only one.
func (l *Ledger) Writers(space string) (names []string) {
	for _, name := range l.writers[space] {
		if len(names) < 2 && l.WritesByName(name, space) {
			names = append(names, name)
		}
	}
	return names
}
