package guests

import "github.com/causeway-sync/causeway/protocol"

// maxRefreshed is how many released spaces an edge brings up to date at a time.
const maxRefreshed = 32

func (g *Guests) refresh(at protocol.Instant, released []GuestRecord) []GuestRecord {
	room := maxRefreshed
	for _, t := range g.list { // in any order: a count
		if t.brief {
			room--
		}
	}
	for ; g.attached && len(released) > 0 && room > 0 && len(g.list) < g.most; released = released[1:] {
		if r := released[0]; g.list[r.Space] == nil && g.left[r.Space] == nil && r.Space != g.gone {
			g.list[r.Space] = &guest{brief: true, used: at, known: true, before: r.Seen, until: g.patience(at)}
			room--
		}
	}
	return released
}

// due is when a guest is released that nobody uses until then.
func (g *Guests) due(t *guest) protocol.Instant {
	if t.ends {
		return 0
	}
	if t.brief && t.settled {
		return t.since.Later(GuestLag)
	}
	return t.used.Later(g.stay(t))
}
