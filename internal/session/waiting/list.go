package waiting

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/approvals"
)

// Query asks for the sessions that have waited longest.
type Query struct {
	Spaces []string
	Limit  int // 0 only counts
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

	Approvals []approvals.Approval `json:"approvals,omitempty" doc:"those without an outcome, the oldest first"`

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
			if q.Readable != nil && !q.Readable(space, id) {
				continue
			}
			m, err := session.HeadAt(s.Shown, space, id)
			overdue := false
			if err == nil && s.Overdue != nil {
				overdue, err = s.Overdue(space, id, m)
			}
			if err == nil && !overdue {
				err = page.add(&session.Source{Reader: s.Shown, Space: space, Session: id, Head: m})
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
	err := s.describe(&page, q.Allowance.Begin())
	return page, err
}

// labelled returns the sessions of a space that may wait. With an error it returns those that it could read.
func (s *Source) labelled(space string) (ids []string, failed error) {
	ids = slices.Clone(s.Ahead[space])
	for _, reason := range Reasons {
		prefix := session.LabelPrefix(space, reason.hash())
		for e, err := range s.Stored.Scan(prefix, nil, false) {
			if err != nil {
				failed = fmt.Errorf("scan labels: %w", err)
				break
			}
			ids = append(ids, string(e.Key[len(prefix):]))
		}
	}
	slices.Sort(ids)
	return slices.Compact(ids), failed
}

// describe gives the sessions of a page their labels and the names that clients use, and ends the page with the allowance.
func (s *Source) describe(page *Page, allowance *session.Allowance) error {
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
			w.Approvals, _, err = openApprovals(&session.Source{Reader: s.Shown, Space: w.Space, Session: w.ID, Head: m})
			if err := page.passDamage(err); err != nil {
				return err
			}
		}
		w.Labels = m.ShownLabels()
		for key, value := range w.Labels {
			size += len(key) + len(value)
		}
		for i := range w.Approvals {
			for _, text := range w.Approvals[i].Texts() {
				size += len(*text)
			}
		}
		w.ID, err = session.ShownName(s.Shown, w.Space, w.ID)
		if err := cmp.Or(page.passDamage(err), allowance.Take(size)); err != nil {
			return err
		}
	}
	return nil
}

// add takes a session if it waits. Its head may be nil. The session is taken also if its approvals cannot be read.
func (p *Page) add(src *session.Source) (err error) {
	m := src.Head
	if m == nil || !m.Visible() {
		return nil
	}
	if state, _ := m.Life.Shown(); state == session.Ended {
		return nil
	}
	w, labels := Waiter{Space: src.Space, ID: src.Session, stored: src.Session}, m.AllLabels()
	for _, reason := range Reasons {
		if !reason.In(labels) {
			continue
		}
		since, total := reason.since(m), p.Totals[reason]
		if reason == Approval {
			var asked time.Time
			var settled bool
			asked, settled, err = p.Known.firstAsked(src)
			if settled {
				continue
			}
			if !asked.IsZero() { // each request writes the label again
				since = asked
			}
		}
		if w.Reasons == nil || since.Before(w.Since) {
			w.Since = since
		}
		total.Count++
		if total.Oldest == nil || since.Before(*total.Oldest) {
			total.Oldest = &since
		}
		w.Reasons, p.Totals[reason] = append(w.Reasons, reason), total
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
