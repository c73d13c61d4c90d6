package listing

import (
	"cmp"
	"iter"
	"time"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/internal/format/large"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/vclock"
)

// Bounds of [Recent].
const (
	recentSessions = 1024 // sessions kept, more than the API's largest page; there are up to twice as many entries
	crowdedBucket  = 256  // needless reads of heads after which a first page sets Recent.Wanted
)

// Bounds of the work for a page of sessions.
const (
	rareLabel   = 256    // sessions with one label whose heads are read at once; see [listPage.byActivity]
	commonLabel = 16_384 // sessions with one label whose heads are read at most
	namesAtOnce = 256    // names that one scan of an index gives
	keysPerHead = 64     // keys of an index that [byName] reads in place of the head of one hidden session
	maxHidden   = 1024   // hidden sessions at which [byName] tries the index by activity for the last time
)

// ListQuery filters a list of sessions.
type ListQuery struct {
	State  string    // e.g. "active"; empty for all
	Label  string    // "key=value"; empty for all
	Name   string    // only the session that a client means by this name; empty for all
	From   time.Time // only sessions that changed at this time or later; zero for all
	Until  time.Time // only sessions that did not change after this time; zero for all
	Limit  int       // 0 or less: all
	After  string    // the token from the previous page
	ByName bool      // instead of by activity
	// WithCopies lists working copies too, whatever the label; see [session.SelectsWorkingCopies].
	WithCopies bool
	// Contested leaves out the sessions that cannot have conflicts; see [session.Head.MayHaveConflicts].
	Contested bool
	// Skips bounds the work for a page. After so many sessions that do not match, the page ends with a next, even
	// if it is empty. 0 is no bound.
	Skips int
	// Held is the replica's vector of the space. With it, paging misses no session that moves meanwhile. It is a pointer, so that queries
	// stay comparable.
	Held *vclock.Vector
	// Recent makes the first pages by activity cheap, and changes no answer. It may be nil.
	Recent *Recent
	// Allowance bounds the memory of the page; it may be nil.
	Allowance *session.Allowance
}

// matches reports whether a session passes the filters.
func (q *ListQuery) matches(id string, m *session.Head) bool {
	if m == nil || !m.Visible() || q.Contested && !m.InConflictIndex {
		return false
	}
	if at := m.Active().Time(); at.Before(q.From) || !q.Until.IsZero() && at.After(q.Until) {
		return false
	}
	if state, _ := m.Life.Shown(); q.State != "" && q.State != state.String() {
		return false
	}
	if !q.WithCopies && q.Name == "" && !session.SelectsWorkingCopies(q.Label) && session.IsChain(id) && m.ShownLabels()[session.CopyLabel] != "" {
		return false
	}
	return q.Label == "" || session.HasLabel(m.ShownLabels(), q.Label)
}

// indexed reports whether the label index has all sessions that match under one hash; see [ListQuery.hash].
func (q *ListQuery) indexed() bool { return q.Label != "" || q.Contested }

func (q *ListQuery) hash() session.Digest {
	if q.Label == "" {
		return session.ConflictsHash()
	}
	k, v := CutLabel(q.Label)
	return session.LabelHash(k + "=" + v)
}

// start returns the place behind which a page by activity begins. It is zero for the front of the list.
func (q *ListQuery) start(after place) place {
	if q.After != "" || q.Until.IsZero() {
		return after
	}
	const lastWall = 1<<48 - 1
	return place{Updated: clocksync.Stamp{Wall: uint64(min(max(q.Until.UnixMilli(), 0)+1, lastWall))}}
}

// List returns the sessions of a space that are neither erased nor expired, and the token
// for the next page, empty at the end: those of the newest activity first, or by name. A
// session that is written to between two pages moves to the front. Such sessions follow
// at the end, by name, and may be listed twice.
func List(r session.Reader, space string, q ListQuery) (docs []session.Document, next string, err error) {
	q.Allowance.Begin()
	page := listPage{r: r, space: space, q: q, docs: []session.Document{}}
	switch err := page.fill(); {
	case err != nil:
		return nil, "", err
	case page.more:
		next = page.last.token()
	}
	return page.docs, next, nil
}

// listPage is a page of a list while it is filled.
type listPage struct {
	r     session.Reader
	space string
	q     ListQuery
	visit func(p place, wanted bool) (more bool, err error) // takes the sessions in place of docs; may be nil

	docs    []session.Document
	skipped int   // sessions that were read and did not match
	last    place // of the last session that was taken or skipped: the next page begins behind it
	more    bool  // the page has ended before the list
}

func (page *listPage) fill() (err error) {
	switch page.last, err = ParsePlace(page.r, page.space, page.q.After); {
	case err != nil:
		return err
	case page.q.Name != "":
		return page.addNamed()
	case page.q.ByName || page.last.named:
		return page.fillByName(page.last.Session)
	}
	return page.fillByActivity(page.last)
}

// add takes the next session of the list if it is wanted, or ends the page before that session.
func (page *listPage) add(p place, wanted bool) error {
	if page.visit != nil {
		more, err := page.visit(p, wanted)
		page.more = !more
		return err
	}
	q := &page.q
	if wanted {
		page.more = q.Limit > 0 && len(page.docs) == q.Limit || len(page.docs) > 0 && q.Allowance.Spent()
	} else {
		page.more = q.Skips > 0 && page.skipped >= q.Skips
	}
	if page.more {
		return nil
	}
	page.last.Updated, page.last.Session, page.last.named = p.Updated, p.Session, p.named
	if !wanted {
		page.skipped++
		return nil
	}
	doc, err := views.ViewOf(page.r, page.space, p.Session, p.Head)
	if err != nil {
		return err
	}
	page.docs = append(page.docs, doc)
	return q.Allowance.Take(documentWeight(&doc))
}

func documentWeight(d *session.Document) int {
	n := session.ItemBytes + len(d.Context) + large.Size(d.Context) + len(d.Version)
	for name, value := range d.Labels {
		n += len(name) + len(value)
	}
	for i := range d.Conflicts {
		c := &d.Conflicts[i]
		n += session.ItemBytes + len(c.Shown.Value) + large.Size(c.Shown.Value)
		for j := range c.Others {
			n += len(c.Others[j].Value) + large.Size(c.Others[j].Value)
		}
	}
	return n
}

// addNamed adds the one session of the query's name.
func (page *listPage) addNamed() error {
	id, err := session.Locate(page.r, page.space, page.q.Name)
	if err != nil {
		return err
	}
	m, err := session.HeadAt(page.r, page.space, id)
	if err != nil {
		return err
	}
	return page.add(place{Session: id, Head: m}, page.q.matches(id, m))
}

// fillByName adds the sessions behind a name: all, or those of which something came since the vector in the token.
func (page *listPage) fillByName(after string) error {
	sessions, err := byLabelAndName(page.r, page.space, &page.q, after)
	if err != nil {
		return err
	}
	held := page.last.held
	for p, err := range sessions {
		if err == nil {
			err = page.add(p, page.q.matches(p.Session, p.Head) && (held.IsEmpty() || !held.Includes(p.Head.Vector)))
		}
		if err != nil || page.more {
			return err
		}
	}
	return nil
}

// fillByActivity adds the sessions behind a place, and at the end of the list those that have moved meanwhile.
func (page *listPage) fillByActivity(after place) error {
	q, held := &page.q, *cmp.Or(page.q.Held, new(vclock.Vector))
	if q.After == "" {
		if err := page.last.hold(page.r, page.space, held); err != nil {
			return err
		}
	}
	for p, err := range page.byActivity(q.start(after)) {
		if err != nil {
			return err
		}
		if p.Updated.Time().Before(q.From) { // so are all behind it
			break
		}
		if err := page.add(p, q.matches(p.Session, p.Head)); err != nil || page.more {
			return err
		}
	}
	if q.After == "" || after.held.IsEmpty() || after.held.Includes(held) {
		return nil
	}
	return page.fillByName("")
}

// byActivity yields the sessions behind a place, the newest first. It may leave out those that do not match.
//
// The index of labels is in the order of names, so a page from it needs the heads of all sessions with the label.
// That is cheap for a rare label, while a common label is usually found soon among the newest sessions. So the index
// is tried at once for a rare label, and for ever more common ones as the sessions without the label add up.
func (page *listPage) byActivity(after place) iter.Seq2[place, error] {
	return func(yield func(place, error) bool) {
		q, most, first := &page.q, rareLabel, after.front()
		// fromIndex reports whether the index of labels has given the rest of the list.
		fromIndex := func() bool {
			list, ok, err := labelled(page.r, page.space, q, after, most)
			most *= 4
			if err != nil {
				yield(place{}, err)
				return true
			}
			for _, p := range list {
				if !yield(p, nil) {
					break
				}
			}
			return ok
		}
		if q.indexed() && fromIndex() {
			return
		}
		for bucket, err := range buckets(page.r, page.space, q.Recent, after) {
			if err != nil {
				yield(place{}, err)
				return
			}
			for i, p := range bucket {
				if !p.behind(after) {
					continue
				}
				if !yield(p, nil) {
					if q.Recent != nil && first && len(bucket)-i > crowdedBucket {
						q.Recent.Wanted = true
					}
					return
				}
				after = p
				if q.indexed() && most <= min(4*page.skipped, commonLabel) && fromIndex() {
					return
				}
			}
		}
	}
}
