package excerpt

import (
	"time"

	"github.com/causeway-sync/causeway/internal/session"
)

// Query selects sessions of one space.
type Query struct {
	Label string    // "key=value"; empty for all sessions
	From  time.Time // only sessions that changed at this time or later
	After string    // the stored name behind which the search begins
	Limit int       // of the sessions that are looked at
}

// Entry is a session that an export has.
type Entry struct {
	Space   string    `json:"space"`
	ID      string    `json:"id"`
	Shared  bool      `json:"shared,omitempty" doc:"other people have asked in it too; its copy with the label has only the person's turns"`
	Updated time.Time `json:"updated_at"`
}

// Found is the result of [Find].
type Found struct {
	Entries  []Entry
	Withheld []string // the sessions with the [MixedLabel], as "space/name"
	Expired  int      // sessions that an erasure would take, but that no client can read
	Looked   int      // sessions that count against the limit
	Last     string   // the stored name of the last of those
}

// Find lists the sessions of a space that an erasure by the label would reach, in the order of their names. In a space
// without the label, it costs one look into the index of labels.
func Find(r session.Reader, space string, q Query) (found Found, err error) {
	var ids []string
	if q.Label == "" {
		ids, err = session.SessionNames(r, space, q.After, q.Limit)
	} else {
		ids, err = session.SessionsToCheck(r, space, session.LabelHash(q.Label), q.After, q.Limit)
	}
	if err != nil {
		return found, err
	}
	for _, id := range ids {
		if err := found.add(r, space, id, &q); err != nil {
			return found, err
		}
		found.Looked, found.Last = found.Looked+1, id
	}
	return found, nil
}

func (found *Found) add(r session.Reader, space, id string, q *Query) error {
	m, err := session.HeadAt(r, space, id)
	if err != nil || m == nil || m.Gone() {
		return err
	}
	entry := Entry{Space: space, Updated: m.Active().Time()}
	if entry.Updated.Before(q.From) {
		return nil
	}
	if session.IsWorkingCopy(id, m.ShownLabels()) && !session.SelectsWorkingCopies(q.Label) {
		repeats, err := hasOriginal(r, space, m.ShownLabels(), q.Label)
		if repeats || err != nil {
			return err
		}
	}
	if q.Label != "" {
		label := session.LabelHash(q.Label)
		writes, err := session.LabelWrites(r, space, id, label)
		if err != nil || len(writes) == 0 {
			return err
		}
		if m.Expired() {
			found.Expired++
		}
		entry.Shared = m.AskersAmongOthers(label) != nil
	}
	if !m.Visible() {
		return nil
	}
	entry.ID, err = session.ShownName(r, space, id)
	if isWithheld(m, q.Label) {
		found.Withheld = append(found.Withheld, space+"/"+entry.ID)
	} else {
		found.Entries = append(found.Entries, entry)
	}
	return err
}

// hasOriginal reports whether an export by a label has a session of which the chain with these labels is a working copy. It has
// none if only the model's settings name the person, for example.
func hasOriginal(r session.Reader, space string, labels map[string]string, label string) (bool, error) {
	for key, name := range labels {
		if session.MainKey(key) != session.CopyLabel || !session.ValidName(name) {
			continue
		}
		id, err := session.Locate(r, space, name)
		if err != nil {
			return false, err
		}
		m, err := session.HeadAt(r, space, id)
		if err != nil {
			return false, err
		}
		if m != nil && m.Visible() && (label == "" || session.HasLabel(m.ShownLabels(), label)) {
			return true, nil
		}
	}
	return false, nil
}
