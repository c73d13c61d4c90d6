package trust

import (
	"crypto/sha256"
	"crypto/x509"
	"fmt"
	"slices"
	"strings"
)

// NewsSubject is where edges hear that the core nodes know something new, and where they ask
// for it.
const NewsSubject = "cw.news"

// maxNews bounds the records in an answer, in bytes.
const maxNews = 256 << 10

// NewsAsk asks for the records that edges may have: those of core nodes, of revoked
// nodes, and of revoked tokens.
type NewsAsk struct {
	Sum   []byte `json:"sum"`             // of those that the edge has, see [Ledger.News]
	After string `json:"after,omitempty"` // only those with later names
	Sent  bool   `json:"sent,omitempty"`  // the edge was retired, and the core has all that it wrote
	// Secured says that the edge has the [SecuredRecord]. That record is not part of Sum, which earlier versions calculate without it.
	Secured bool `json:"secured,omitempty"`
	// Map and Concurrent name the records of the maps that are in force at the edge. Maps are not part of Sum either.
	Map        string   `json:"map,omitempty"`
	Concurrent []string `json:"concurrent_maps,omitempty"`
	// Records are those that the edge has and the core lacks; see [NewsTold.Wants]. The answer to them is empty.
	Records []Record `json:"records,omitempty"`
}

func (ask NewsAsk) maps() []string {
	if ask.Map == "" {
		return nil
	}
	return append([]string{ask.Map}, ask.Concurrent...)
}

// NewsTold answers a [NewsAsk]: no record if both sides have the same.
type NewsTold struct {
	Records []Record `json:"records,omitempty"`
	More    bool     `json:"more,omitempty"`    // there are some with later names
	Secured *Record  `json:"secured,omitempty"` // the [SecuredRecord], if there is one
	Placed
	// Wants says that the two sides differ, and that the answers list all that the core has. The edge then sends what the core
	// lacks: the core may have been restored from a backup.
	Wants bool `json:"wants,omitempty"`
	// Certificate is for the edge itself, if it has another one than it showed, with more
	// rights. Issuer is the certificate of its issuer.
	Certificate []byte `json:"certificate,omitempty"`
	Issuer      []byte `json:"issuer,omitempty"`
	// Narrower stands in the place of Certificate if it lacks a right. Earlier versions would take that at once.
	Narrower []byte `json:"narrower,omitempty"`
}

// forEdges reports whether edges may have a record. Invitations hold secrets, and which other
// nodes there are is not for them.
func forEdges(name string) bool {
	return strings.HasPrefix(name, coreRecord) || strings.HasPrefix(name, revokedRecord) || strings.HasPrefix(name, retiredRecord) ||
		strings.HasPrefix(name, tokenRecord)
}

// Sum is the hash of the names of what edges may have.
func (l *Ledger) Sum() []byte {
	sum := sha256.New()
	for _, name := range l.news {
		sum.Write([]byte(name + "\n")) // a hash never returns an error
	}
	return sum.Sum(nil)
}

// Ask returns the question with which an edge begins.
func (l *Ledger) Ask() NewsAsk {
	ask := NewsAsk{Sum: l.Sum(), Secured: l.Has(SecuredRecord)}
	if names := l.maps.Latest(); len(names) > 0 {
		ask.Map, ask.Concurrent = names[0], names[1:]
	}
	return ask
}

// News answers an edge.
func (l *Ledger) News(ask NewsAsk) (told NewsTold) {
	secured, isSecured := l.records[SecuredRecord]
	told.Placed = l.Placed(ask)
	told.Wants = ask.After != "" || string(ask.Sum) != string(l.Sum()) || ask.Secured && !isSecured ||
		slices.ContainsFunc(ask.maps(), func(name string) bool { return !l.Has(name) })
	if isSecured && (told.Wants || !ask.Secured) {
		told.Secured = &secured
	}
	if told.Wants {
		var later []Record
		for _, name := range l.news {
			if name > ask.After {
				later = append(later, l.records[name])
			}
		}
		told.Records = firstPage(later)
		told.More = len(told.Records) < len(later)
	}
	return told
}

// firstPage returns as many of the records as fit into one message.
func firstPage(records []Record) []Record {
	size := 0
	for i, r := range records {
		if size > maxNews {
			return records[:i]
		}
		size += len(r.Name) + len(r.Body) + len(r.Issuer) + len(r.Signature)
	}
	return records
}

// All returns the records in an answer.
func (t NewsTold) All() []Record {
	all := slices.Concat(t.Records, t.Maps())
	if t.Secured != nil {
		all = append(all, *t.Secured)
	}
	return all
}

// Lacking returns the messages with which an edge sends back its records, apart from those that the core has listed.
func (l *Ledger) Lacking(listed map[string]bool) (asks []NewsAsk) {
	latest := l.maps.Latest()
	rest := slices.DeleteFunc(l.Records(), func(r Record) bool {
		return listed[r.Name] || !fromEdges(r.Name) && !slices.Contains(latest, r.Name)
	})
	for len(rest) > 0 {
		ask := l.Ask()
		ask.Records = firstPage(rest)
		asks, rest = append(asks, ask), rest[len(ask.Records):]
	}
	return asks
}

// fromEdges reports whether a core node takes a record from an edge. No such record lets an edge in or gives it a right.
func fromEdges(name string) bool { return forEdges(name) || name == SecuredRecord }

// Shared counts the records that edges have too.
func (l *Ledger) Shared() (n int) {
	for name := range l.records {
		if fromEdges(name) {
			n++
		}
	}
	return n
}

// Returned picks the records that a core node may take from those that an edge has sent back, and gives a reason if it leaves
// out any that are new. An edge is not trusted: a record counts only with the signature of a core node that is not revoked,
// since whoever has the keys of a revoked one can sign anything, with any date. Errors are [ErrRecord].
func (l *Ledger) Returned(records []Record) (good []Record, refused error) {
	for _, r := range records {
		if l.Has(r.Name) {
			continue
		}
		issuer, err := x509.ParseCertificate(r.Issuer)
		if err == nil && l.IssuerOut(issuer) { // an honest edge has such records too, from before the revocation
			refused = fmt.Errorf("record %.80q is signed by a revoked core node: %w", r.Name, ErrRecord)
			continue
		}
		if !fromEdges(r.Name) && !r.isMap() { // only the root key signs a map
			return good, fmt.Errorf("record %.80q is not taken from an edge: %w", r.Name, ErrRecord)
		}
		if _, err := r.Check(l.root); err != nil {
			return good, err // no more signatures are checked for this sender
		}
		good = append(good, r)
	}
	return good, refused
}
