package listing

import (
	"fmt"
	"iter"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
)

// labelled returns the sessions behind a place that match an indexed query, by activity. It gives at most one more
// than the query's limit. The result is false if more than most sessions have the label, or if there is no index.
func labelled(r session.Reader, space string, q *ListQuery, after place, most int) (list []place, ok bool, err error) {
	if listed, err := session.HasLabels(r); err != nil || !listed {
		return nil, false, err
	}
	names, err := labelledNames(r, space, q.hash(), "", most+1)
	if err != nil || len(names) > most {
		return nil, false, err
	}
	keepFirst := func() {
		slices.SortFunc(list, place.Compare)
		if q.Limit > 0 && len(list) > q.Limit {
			list = list[:q.Limit+1]
		}
	}
	for _, name := range names {
		m, err := session.HeadAt(r, space, name)
		if err != nil {
			return nil, false, err
		}
		if !q.matches(name, m) {
			continue
		}
		if p := (place{Updated: m.Active(), Session: name, Head: m}); p.behind(after) {
			list = append(list, p)
		}
		if q.Limit > 0 && len(list)/2 > q.Limit {
			keepFirst()
		}
	}
	keepFirst()
	return list, true, nil
}

// labelledNames reads up to limit sessions with a label from the index, behind the one named after.
func labelledNames(r session.Reader, space string, hash session.Digest, after string, limit int) (names []string, err error) {
	prefix := session.LabelPrefix(space, hash)
	for e, err := range r.Scan(prefix, append(session.LabelKey(space, hash, after), 0), false) {
		if err != nil {
			return nil, fmt.Errorf("scan labels: %w", err)
		}
		names = append(names, string(e.Key[len(prefix):]))
		if len(names) == limit {
			break
		}
	}
	return names, nil
}

// byLabelAndName yields the sessions behind a name, by name. Among them are all that match the query.
func byLabelAndName(r session.Reader, space string, q *ListQuery, after string) (iter.Seq2[place, error], error) {
	if !q.indexed() {
		return byName(r, space, after), nil
	}
	if listed, err := session.HasLabels(r); err != nil || !listed {
		return byName(r, space, after), err
	}
	return func(yield func(place, error) bool) {
		for {
			names, err := labelledNames(r, space, q.hash(), after, namesAtOnce)
			if err != nil {
				yield(place{}, err)
				return
			}
			if !yieldHeads(r, space, names, yield) || len(names) < namesAtOnce {
				return
			}
			after = names[len(names)-1]
		}
	}, nil
}

// byName yields the sessions behind a name, by name: all that are shown, and some of the hidden ones, whose head may be nil.
//
// The head of an erased, expired or forgotten session stays for good. The index by activity has only the sessions that
// are shown, but it must be read whole to give them by name. So byName walks the heads, and changes to the index as
// soon as the hidden sessions on its way have cost as much as the index does.
func byName(r session.Reader, space, after string) iter.Seq2[place, error] {
	return func(yield func(place, error) bool) {
		for hidden, patience := 0, 1; ; {
			names, err := session.SessionNames(r, space, after, 1)
			if err != nil {
				yield(place{}, err)
			}
			if len(names) == 0 {
				return
			}
			after = names[0]
			m, err := session.HeadAt(r, space, after)
			if !yield(place{Session: after, Head: m, named: true}, err) || err != nil {
				return
			}
			if m != nil && m.Visible() {
				continue
			}
			hidden++
			if hidden != patience || hidden > maxHidden {
				continue
			}
			patience *= 4
			names, rest, err := activeNames(r, space, nil, hidden*keysPerHead)
			if err != nil {
				yield(place{}, err)
				return
			}
			if rest == nil {
				names = slices.DeleteFunc(names, func(name string) bool { return name <= after })
				slices.Sort(names)
				yieldHeads(r, space, names, yield)
				return
			}
		}
	}
}

// yieldHeads yields the named sessions, and reports whether more are wanted.
func yieldHeads(r session.Reader, space string, names []string, yield func(place, error) bool) bool {
	for _, name := range names {
		m, err := session.HeadAt(r, space, name)
		if !yield(place{Session: name, Head: m, named: true}, err) || err != nil {
			return false
		}
	}
	return true
}

// activeNames reads up to limit sessions from the index by activity, from a key on. next is the key of the one that
// follows, nil at the end.
func activeNames(r session.Reader, space string, from []byte, limit int) (names []string, next []byte, err error) {
	for e, err := range r.Scan(session.ActivityPrefix(space), from, false) {
		if err != nil {
			return nil, nil, fmt.Errorf("scan activity: %w", err)
		}
		if len(names) == limit {
			return names, e.Key, nil
		}
		_, name, err := session.ParseActivityKey(space, e.Key)
		if err != nil {
			return nil, nil, err
		}
		names = append(names, name)
	}
	return names, nil, nil
}

// Shown yields the stored names of all sessions of a space that are neither erased nor expired, a few at a time and
// roughly the newest first. The caller may read between two batches, but must not write.
func Shown(r session.Reader, space string) iter.Seq2[[]string, error] {
	return func(yield func([]string, error) bool) {
		for from := session.ActivityPrefix(space); from != nil; {
			names, next, err := activeNames(r, space, from, namesAtOnce)
			if !yield(names, err) {
				return
			}
			from = next
		}
	}
}

// ShownPage is a part of the sessions of a space that are neither erased nor expired.
type ShownPage struct {
	Sessions []string // their stored names, sorted
	Next     string   // the name behind which the next page begins; empty at the end
	Hidden   int      // how many other sessions were read
}

// ShownAfter returns the page behind a name. Unlike the order of [Shown], the order of names does not change with
// writes. The work is bounded, so a page may be short or empty before the end.
//
// A page has want sessions. If it meets more hidden sessions than that, it takes as many as it met, up to most: each
// page pays anew for getting past the hidden ones.
func ShownAfter(r session.Reader, space, after string, want, most int) (page ShownPage, err error) {
	for p, err := range byName(r, space, after) {
		if err != nil {
			return ShownPage{}, err
		}
		if p.Head != nil && p.Head.Visible() {
			page.Sessions = append(page.Sessions, p.Session)
		} else {
			page.Hidden++
		}
		if len(page.Sessions) >= min(max(want, page.Hidden), most) || page.Hidden > maxHidden {
			page.Next = p.Session
			break
		}
	}
	return page, nil
}
