package waiting

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/approvals"
)

// Query asks for the sessions that have waited longest.
type Query struct {
	Spaces []string
	Name   string    // only the session of this name; empty: all
	Limit  int       // 0 only counts
	Now    time.Time // at which the deadlines of approvals are judged
	// Readable reports whether the client may read a session; nil allows all.
	Readable func(space, session string) bool
	// Allowance bounds the memory of the page; it may be nil.
	Allowance *session.Allowance
}

// Page is the front of the list.
type Page struct {
	Waiting    []Waiter `json:"waiting" doc:"the oldest first"`
	Count      int      `json:"count" doc:"of all sessions that wait, also beyond the limit"`
	Incomplete bool     `json:"incomplete,omitempty" doc:"more may wait: the node is still fetching a space, or repairs a record"`

	Totals map[Reason]Total `json:"-"`
	Damage error            `json:"-"` // one of the damaged records that were passed over
	Known  Summaries        `json:"-"` // for [Source.Known] of the next list
}

// Waiter is a session that waits.
type Waiter struct {
	Space   string            `json:"space"`
	ID      string            `json:"id"`
	Reasons []Reason          `json:"reasons" doc:"handoff, approval or failed"`
	Since   time.Time         `json:"since" doc:"when it began to wait"`
	Labels  map[string]string `json:"labels"`

	Approvals     []approvals.Approval `json:"approvals,omitempty" doc:"those without an outcome, the oldest first"`
	MoreApprovals bool                 `json:"more_approvals,omitempty" doc:"the page had no room for all; list the session's approvals"`
	WaitsFor      string               `json:"waits_for,omitempty" doc:"an edge that is away, and without which the call of an approval cannot be claimed"`

	stored string
}

// StoredID returns the id under which the node has the session.
func (w *Waiter) StoredID() string { return w.stored }

// Total sums up the sessions that wait for one reason.
type Total struct {
	Count  int
	Oldest *time.Time // nil if none waits
}

// Source is one snapshot of a node.
type Source struct {
	Shown  session.Reader      // as clients see it
	Stored session.Reader      // without the sessions in Ahead
	Ahead  map[string][]string // by space, the sessions that have come ahead of it, which no index lists yet
	// Overdue reports whether the time of a session is over, although no op says so yet. It may be nil.
	Overdue func(space, id string, m *session.Head) (bool, error)
	// AbsentDecider returns the WaitsFor of a session that has its approvals. It may be nil.
	AbsentDecider func(w *Waiter) (string, error)
	// Known is what an earlier list of this node has found out. It may be nil.
	Known Summaries
}

// List reads only the sessions that have a waiting label. It leaves out those that have ended or expired, since nobody can
// reply there. Beyond the page, it reads only the head of a session that has not changed since [Source.Known].
func (s *Source) List(q Query) (Page, error) {
	page := Page{Waiting: []Waiter{}, Totals: map[Reason]Total{}, Known: Summaries{}}
	maps.Copy(page.Known, s.Known)
	for _, space := range q.Spaces {
		ids, err := s.labelled(space)
		if err := page.passDamage(err); err != nil {
			return Page{}, err
		}
		page.Known.keepOnly(space, ids)
		for _, id := range ids {
			if name, _ := session.NameOf(id); q.Name != "" && name != q.Name || q.Readable != nil && !q.Readable(space, id) {
				continue
			}
			m, err := session.HeadAt(s.Shown, space, id)
			overdue := false
			if err == nil && s.Overdue != nil {
				overdue, err = s.Overdue(space, id, m)
			}
			if err == nil && !overdue {
				err = page.add(&session.Source{Reader: s.Shown, Space: space, Session: id, Head: m}, q.Now)
			}
			if err := page.passDamage(err); err != nil {
				return Page{}, err
			}
			if len(page.Waiting) > 2*q.Limit {
				page.keepOldest(q.Limit)
			}
		}
	}
	page.keepOldest(q.Limit)
	err := s.describe(&page, q.Now, q.Allowance.Begin())
	return page, err
}

// labelled returns the sessions of a space that may wait. With an error it returns those that it could read.
func (s *Source) labelled(space string) (ids []string, failed error) {
	ids = slices.Clone(s.Ahead[space])
	for _, reason := range Reasons {
		some, err := reason.sessions(s.Stored, space)
		ids, failed = append(ids, some...), cmp.Or(err, failed)
	}
	slices.Sort(ids)
	return slices.Compact(ids), failed
}

// describe gives the sessions of a page their labels and the names that clients use, and ends the page with the allowance.
func (s *Source) describe(page *Page, now time.Time, allowance *session.Allowance) error {
	for i := range page.Waiting {
		if allowance.Spent() {
			page.Waiting = page.Waiting[:i]
			break
		}
		w, size := &page.Waiting[i], session.ItemBytes
		m, err := session.HeadAt(s.Shown, w.Space, w.ID)
		if err != nil {
			return err
		}
		if slices.Contains(w.Reasons, Approval) {
			err = w.addApprovals(approvals.RecordOf(&session.Source{Reader: s.Shown, Space: w.Space, Session: w.ID, Head: m}, now), allowance)
			if err == nil && s.AbsentDecider != nil {
				w.WaitsFor, err = s.AbsentDecider(w)
			}
			if err := page.passDamage(err); err != nil {
				return err
			}
		}
		w.Labels = m.ShownLabels()
		for key, value := range w.Labels {
			size += len(key) + len(value)
		}
		w.ID, err = session.ShownName(s.Shown, w.Space, w.ID)
		if err := cmp.Or(page.passDamage(err), allowance.Take(size)); err != nil {
			return err
		}
	}
	return nil
}

// addApprovals lists the open approvals of a waiter, as far as the allowance goes.
func (w *Waiter) addApprovals(rec *approvals.Record, allowance *session.Allowance) error {
	for a, err := range rec.Open() {
		if err != nil {
			return err
		}
		if allowance.Spent() {
			w.MoreApprovals = true
			break
		}
		w.Approvals = append(w.Approvals, *a)
		if err := allowance.Take(a.Size()); err != nil {
			return err
		}
	}
	return nil
}

// add takes a session if it waits. Its head may be nil. The session is taken also if its approvals cannot be read.
func (p *Page) add(src *session.Source, now time.Time) (err error) {
	m := src.Head
	if m == nil || !m.Visible() {
		return nil
	}
	if state, _ := m.Life.Shown(); state == session.Ended {
		return nil
	}
	w, labels := Waiter{Space: src.Space, ID: src.Session, stored: src.Session}, m.AllLabels()
	var open summary
	if Approval.In(labels) {
		open, err = p.Known.of(src, now)
	}
	for _, reason := range Reasons {
		var since time.Time
		if reason.In(labels) {
			since = reason.Began(m).Time()
		}
		switch {
		case reason == Approval && (open.settled || !open.asked.IsZero()): // each request writes the label again
			since = open.asked
		case reason == Failed:
			since = earlier(since, open.failed)
		}
		if since.IsZero() {
			continue
		}
		total := p.Totals[reason]
		total.Count++
		if total.Oldest == nil || since.Before(*total.Oldest) {
			total.Oldest = &since
		}
		w.Since, w.Reasons, p.Totals[reason] = earlier(w.Since, since), append(w.Reasons, reason), total
	}
	if w.Reasons != nil {
		p.Waiting, p.Count = append(p.Waiting, w), p.Count+1
	}
	return err
}

func (p *Page) keepOldest(n int) {
	slices.SortFunc(p.Waiting, func(a, b Waiter) int {
		return cmp.Or(a.Since.Compare(b.Since), cmp.Compare(a.Space, b.Space), cmp.Compare(a.ID, b.ID))
	})
	p.Waiting = p.Waiting[:min(n, len(p.Waiting))]
}

// passDamage notes a damaged record, which must not hide the other sessions, and returns any other error.
func (p *Page) passDamage(err error) error {
	if !errors.Is(err, session.ErrCorrupt) {
		return err
	}
	p.Incomplete, p.Damage = true, err
	return nil
}
