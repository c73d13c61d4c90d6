package repair

import (
	"cmp"
	"errors"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// This file hashes the state of sessions, so that two nodes can be compared.

// DigestOf answers a DigestAsk; the caller adds its name. A session that is not held
// counts for nothing. damage names a record to be repaired; the digest says then
// that it is worth nothing.
func DigestOf(r session.Reader, ask protocol.DigestAsk) (d protocol.Digest, damage, err error) {
	d.Space = ask.Space
	if ask.Session == "" {
		return digests(r, ask)
	}
	one, err := views.DigestsOf(r, ask.Space, ask.Session)
	if errors.Is(err, session.ErrNoSession) {
		return d, nil, nil
	}
	if damage, err = storeread.SplitDamage(err); err != nil {
		return d, nil, err
	}
	if d.Sessions = 1; damage != nil {
		return d, damage, nil
	}
	d.Sum, d.Order = one.Sum, one.Order
	d.Vector, err = session.Vector(r, ask.Space, ask.Session)
	return d, nil, err
}

func digests(r session.Reader, ask protocol.DigestAsk) (d protocol.Digest, damage, err error) {
	d = protocol.Digest{Space: ask.Space, Next: ask.Through}
	if !ask.Brief {
		if d.Vector, err = replica.Vector(r, ask.Space); err != nil {
			return d, nil, err
		}
	}
	limit := cmp.Or(ask.Limit, protocol.MaxDigests)
	all, bytes, messages, anyAway := views.NewCombined(), 0, uint64(0), false
	for one, err := range views.Digests(r, ask.Space, ask.After, ask.Through) {
		bad, err := storeread.SplitDamage(err)
		if err != nil {
			return d, nil, err
		}
		if bad != nil {
			one.Sum, one.Order = protocol.Sum{}, protocol.Sum{}
		}
		away := errors.Is(bad, session.ErrHistoryAway)
		if anyAway = anyAway || away; !away { // contents are fetched for the digest of one session
			damage = cmp.Or(damage, bad)
		}
		all.Add(&one)
		if ask.Each {
			d.Each = append(d.Each, protocol.SessionSum{Session: one.Session, Vector: one.Version, Sum: one.Sum, Order: one.Order})
			bytes += len(one.Session) + len(one.Sum) + len(one.Order) + len(one.Version.AppendBinary(nil))
		}
		d.Sessions++
		messages += one.Messages
		if d.Sessions == limit || messages >= DigestMessages || bytes >= DigestBytes {
			d.Next = one.Session
			break
		}
	}
	if damage == nil && !anyAway {
		d.Sum, d.Order = all.Sum(), all.Order()
	}
	return d, damage, nil
}
