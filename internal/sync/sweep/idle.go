package sweep

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/timesync"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/limits"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// Idle decides which sessions a node may expire. An expiry counts for everybody, so no wrong
// clock may bring it about, neither the node's own nor that of the last author. So besides the
// clocks, the node itself must not have seen a change of the session for its idle time, by the
// time for which it has been running. What it saw before its start, or what is too long ago to
// be remembered, is left to the clocks if both are vouched for; else the node waits for that
// long. A deadline is left to the clocks if both are vouched for. The time sources alone
// cannot vouch for an expiry: the system clock must also say that it is due.
//
// The zero value is that of a node that has just started.
type Idle struct {
	Limits *limits.Set // for the simulator; nil everywhere else

	recent, former map[place]protocol.Instant // when sessions last changed
	since          protocol.Instant           // all changes from then on are in these
	turned         protocol.Instant           // when recent began
	after          session.Due                // the last that was looked at
	refused        map[place]vclock.Vector    // the versions at which clients were told that sessions have expired
}

type place struct{ space, session string }

// Changed notes that sessions have changed: their ops were committed.
func (i *Idle) Changed(at protocol.Instant, space string, sessions ...string) {
	if i.recent == nil {
		i.recent = make(map[place]protocol.Instant)
	}
	for _, id := range sessions {
		i.recent[place{space, id}] = at
	}
	if i.Limits.Full(limits.IdleNotes, len(i.recent), MaxIdleNotes) {
		i.since = i.turned
		i.former, i.recent, i.turned = i.recent, nil, at
	}
}

// RemembersFrom returns the moment from which all changes are remembered. Earlier ones are left to the clocks.
func (i *Idle) RemembersFrom() protocol.Instant { return i.since }

// Changed names sessions of a space that have changed.
type Changed struct {
	Space    string
	Sessions []string
}

// Since lists by name what has changed from a moment on, as far as it is remembered.
func (i *Idle) Since(from protocol.Instant) []Changed {
	sessions := map[string][]string{}
	for _, notes := range []map[place]protocol.Instant{i.former, i.recent} {
		for p, at := range notes { // in any order: they are sorted
			if at >= from {
				sessions[p.space] = append(sessions[p.space], p.session)
			}
		}
	}
	var list []Changed
	for _, space := range slices.Sorted(maps.Keys(sessions)) {
		slices.Sort(sessions[space])
		list = append(list, Changed{space, slices.Compact(sessions[space])})
	}
	return list
}

// Due is [Idle.DueAt] for a node whose system clock agrees with now.
func (i *Idle) Due(r session.Reader, at protocol.Instant, now replica.Now, grace time.Duration) ([]session.Due, error) {
	return i.due(r, at, now, 0, grace)
}

// DueAt lists sessions for which [Expiry] or [session.Postpone] is due now, with what
// [SweepCutoff] says about the node's grace. It looks at [SweepBatch] sessions, at others
// each time.
func (i *Idle) DueAt(r session.Reader, at protocol.Instant, now clocksync.Moment, grace time.Duration) ([]session.Due, error) {
	return i.due(r, at, replica.Now{Wall: now.Millis(), Trust: now.Trust}, timesync.Dispute(now), grace)
}

func (i *Idle) due(r session.Reader, at protocol.Instant, now replica.Now, dispute, grace time.Duration) ([]session.Due, error) {
	cutoff := SweepCutoff(now.Wall, grace)
	list, err := session.ExpiredAfter(r, i.after, cutoff, SweepBatch)
	if err != nil {
		return nil, err
	}
	i.after = (session.Due{})
	if i.Limits.Note(limits.SweepBatch, len(list) == SweepBatch) {
		i.after = list[len(list)-1]
	}
	systemCutoff := SweepCutoff(cutoff, max(dispute, 0))
	due := list[:0]
	for _, d := range list {
		over := !d.Idle
		if !over {
			if over, err = i.over(r, at, &d, now.Trust, d.Expires > systemCutoff); err != nil {
				return nil, err
			}
		}
		if over {
			due = append(due, d)
		}
	}
	return due, nil
}

// Overdue reports whether [Idle.DueAt] would list a session as idle, if the node had no grace.
func (i *Idle) Overdue(r session.Reader, at protocol.Instant, now clocksync.Moment, d session.Due) (bool, error) {
	if !d.Idle {
		return false, nil
	}
	return i.over(r, at, &d, now.Trust, d.Expires > SweepCutoff(now.Millis(), max(timesync.Dispute(now), 0)))
}

// Refuse notes that a client was told that a session has expired. No clock takes that back, but a write does.
func (i *Idle) Refuse(d session.Due) {
	if i.refused == nil {
		i.refused = make(map[place]vclock.Vector)
	}
	i.refused[place{d.Space, d.Session}] = d.Version
}

// Refused reports whether [Idle.Refuse] was called for this version of a session.
func (i *Idle) Refused(d session.Due) bool {
	version, refused := i.refused[place{d.Space, d.Session}]
	return refused && version.Includes(d.Version)
}

// Refusals lists the sessions of [Idle.Refuse] by name, so that their expiry can be written.
func (i *Idle) Refusals() (list []session.Due) {
	for p, version := range i.refused { // in any order: they are sorted
		list = append(list, session.Due{Space: p.space, Session: p.session, Version: version, Idle: true})
	}
	slices.SortFunc(list, func(a, b session.Due) int {
		return cmp.Or(cmp.Compare(a.Space, b.Space), cmp.Compare(a.Session, b.Session))
	})
	return list
}

// Settle forgets a refusal, once the session has an op that the refusal did not know of.
func (i *Idle) Settle(d session.Due) {
	p := place{d.Space, d.Session}
	if d.Version.Includes(i.refused[p]) { // or else a later version was refused meanwhile
		delete(i.refused, p)
	}
}

// over reports whether a session has been idle for long enough, as far as the node saw.
func (i *Idle) over(r session.Reader, at protocol.Instant, d *session.Due, trust clocksync.Trust, disputed bool) (bool, error) {
	if disputed {
		if d.TTL == 0 { // a date that had passed by the disputed clock when it was set
			return false, nil
		}
		trust = clocksync.Unsynced
	}
	if d.Deadline && trust == clocksync.Synced {
		return true, nil
	}
	last, known := i.recent[place{d.Space, d.Session}]
	if !known {
		last, known = i.former[place{d.Space, d.Session}]
	}
	if !known && trust == clocksync.Synced {
		if told, err := session.LastTrusted(r, d.Space, d.Session); told || err != nil {
			return told, err
		}
	}
	return at >= max(last, i.since).Later(d.TTL), nil
}
