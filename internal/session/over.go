package session

import (
	"fmt"

	"github.com/causeway-sync/causeway/vclock"
)

// Ended and expired sessions have their own index, by the time at which the node noticed that they are over. Any op of the session
// resets that time. So nothing was written since then, whatever the clocks showed. The caller of [NoticeOver] chooses the time scale.

// Over is a session that has ended or expired.
type Over struct {
	Space, Session string
	At             uint64        // when that was noticed; 0: not yet
	Expired        bool          // false: the session has ended, and is still visible
	Version        vclock.Vector // the session's vector as it was found
}

// IsOver reports whether the session has ended or expired and is not erased.
func (m *Head) IsOver() bool {
	if !m.Opened() || m.Erased {
		return false
	}
	state, _ := m.Life.Shown()
	return state == Ended || m.Expired()
}

// MoveOver moves the session in the index. at is the time plus one, or 0 to remove the entry.
func MoveOver(tx Tx, space, session string, m *Head, at uint64) error {
	if at == m.OverIndex {
		return nil
	}
	if err := MoveKey(tx, m.OverIndex, at, func(n uint64) []byte { return OverKey(n, space, session) }); err != nil {
		return fmt.Errorf("index session %s as over: %w", session, err)
	}
	m.OverIndex = at
	return nil
}

// ListOver lists up to limit sessions that were noticed to be over between from and by, earliest first. Sessions that were not noticed
// yet have time 0.
func ListOver(r Reader, from, by uint64, limit int) ([]Over, error) {
	return ListOverFrom(r, Over{At: from}, by, limit)
}

// ListOverFrom is [ListOver] from a place in the index on.
func ListOverFrom(r Reader, from Over, by uint64, limit int) ([]Over, error) {
	var list []Over
	for e, err := range r.Scan([]byte(OverPrefix), OverKey(from.At+1, from.Space, from.Session), false) {
		if err != nil {
			return nil, fmt.Errorf("scan sessions that are over: %w", err)
		}
		d, err := ParseTimedKey(OverPrefix, e.Key)
		if err != nil {
			return nil, err
		}
		if d.At > by+1 || len(list) >= limit {
			break
		}
		list = append(list, Over{Space: d.Space, Session: d.Session, At: max(d.At, 1) - 1})
	}
	for i := range list {
		o := &list[i]
		m, err := HeadAt(r, o.Space, o.Session)
		if err != nil {
			return nil, err
		}
		if m != nil {
			o.Expired, o.Version = m.Expired(), m.Vector
		}
	}
	return list, nil
}

// NoticeOver records the time, above 0, at which a session was found to be over. It leaves a session alone that has moved in the index
// since [ListOver].
func NoticeOver(tx Tx, o Over, at uint64) error {
	m, err := HeadAt(tx, o.Space, o.Session)
	if err != nil {
		return err
	}
	if m == nil || m.OverIndex != o.At+1 {
		return tx.Delete(OverKey(o.At+1, o.Space, o.Session))
	}
	if err := MoveOver(tx, o.Space, o.Session, m, at+1); err != nil {
		return err
	}
	return PutHead(tx, o.Space, o.Session, m)
}

// LatestNotice is the last moment at which any session was noticed to be over, 0
// if there is none.
func LatestNotice(r Reader) (uint64, error) {
	for e, err := range r.Scan([]byte(OverPrefix), nil, true) {
		if err != nil {
			return 0, fmt.Errorf("scan sessions that are over: %w", err)
		}
		d, err := ParseTimedKey(OverPrefix, e.Key)
		return max(d.At, 1) - 1, err
	}
	return 0, nil
}
