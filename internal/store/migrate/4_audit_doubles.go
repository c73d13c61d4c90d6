package migrate

import (
	"crypto/sha256"
	"fmt"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// doubles looks for messages that stand twice in a session. In an earlier version two copies of a node could each
// make the same op again after a fork, under different ids. Both have one time and one content, and come from
// different origins of one node.
type doubles struct {
	spaces  []string // left to read: those in which a node has several origins
	session string   // of the first of them, that is being read or was read last
	after   string   // message behind which that goes on; empty: it was read to its end
	seen    map[[sha256.Size]byte]string

	count int
	first string // says where the first one is
}

// note is called with the feeds of a store in their order.
func (d *doubles) note(before, f protocol.Feed) {
	if before.Space == f.Space && before.Origin.Node() == f.Origin.Node() && !slices.Contains(d.spaces, f.Space) {
		d.spaces = append(d.spaces, f.Space)
	}
}

// step reads one page of messages.
func (d *doubles) step(r session.Reader) error {
	space, id := d.spaces[0], d.session
	if d.after == "" {
		names, err := session.SessionNames(r, space, id, 1)
		if err != nil {
			return err
		}
		if len(names) == 0 {
			d.spaces, d.session = d.spaces[1:], ""
			return nil
		}
		id, d.seen = names[0], map[[sha256.Size]byte]string{}
	}
	page, next, err := views.Messages(r, space, id, session.Query{After: d.after, Limit: auditBatch})
	if err != nil && !notShown(err) {
		return err
	}
	d.session, d.after = id, next
	for i := range page {
		m := &page[i]
		if m.Redacted {
			continue
		}
		sum := sha256.Sum256(fmt.Appendf(nil, "%s %d %q %q %q", vclock.Origin(m.Origin).Node(), m.At.UnixMilli(), m.Role, m.Content, m.ToolCalls))
		if origin, twice := d.seen[sum]; !twice {
			d.seen[sum] = m.Origin
		} else if origin != m.Origin {
			d.count++
			if d.count == 1 {
				d.first = fmt.Sprintf("%s of session %s in space %s", m.ID, id, space)
			}
		}
	}
	return nil
}
