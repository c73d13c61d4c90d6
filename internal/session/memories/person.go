package memories

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/excerpt"
)

// Caller is the client of a call, as far as memories depend on it.
type Caller struct {
	Subject string // of its token; empty in a cluster without tokens
	// MayUse reports whether the client may use the memories of a person.
	MayUse func(person string) bool
}

// PersonFor returns whose memories a model gets in a session, or "" if it gets none. id is empty for a conversation that is not
// stored, and asker is the name that the request states, if any.
func PersonFor(r session.Reader, space, id, asker string, by Caller) (person string, err error) {
	var head *session.Head
	if id != "" {
		if head, err = session.HeadAt(r, space, id); err != nil {
			return "", err
		}
	}
	person = asker
	if head != nil && head.Visible() {
		names := firstNames(head)
		switch labels := head.AllLabels(); {
		case len(names) == 0 && asker == "", hasSeveral(names, labels):
			return "", nil
		case len(names) == 0, asker == names[0].Value:
		case asker != "" && !slices.Contains(session.NamesIn(labels), asker): // a second person asks
			return "", nil
		default:
			if person, err = vouchedName(r, space, names, by); err != nil {
				return "", err
			}
		}
	}
	if person == "" || !by.MayUse(person) {
		return "", nil
	}
	return person, nil
}

// firstNames returns the values of the label "user". Concurrent writes leave several.
func firstNames(head *session.Head) []session.LabelValue {
	return slices.DeleteFunc(head.StoredLabelValues(), func(v session.LabelValue) bool { return v.Key != session.UserLabel || v.Value == "" })
}

func hasSeveral(names []session.LabelValue, labels map[string]string) bool {
	return excerpt.HasSeveralPeople(labels) || slices.ContainsFunc(names, func(v session.LabelValue) bool { return v.Value != names[0].Value })
}

// vouchedName returns the name that some writes of a label give, unless only customers have claimed it for another person.
func vouchedName(r session.Reader, space string, writes []session.LabelValue, by Caller) (string, error) {
	for _, v := range writes {
		op, _, err := session.OutlineAt(r, space, v.Dot)
		if err != nil {
			return "", err
		}
		writer := cmp.Or(op.Subject, op.Actor)
		if op.Vouches || by.Subject == "" || writer == "" || writer == by.Subject || op.Actor == v.Value {
			return v.Value, nil
		}
	}
	return "", nil
}

// ErrNoPerson refuses to remember a message of which it is not known whose it is.
var ErrNoPerson = fmt.Errorf("a memory needs a person: %w", session.ErrInvalid)

// askerOf returns the names of the person to whom a message belongs. The first one is the name of her memories.
func askerOf(src *session.Source, put *session.Op, by Caller) ([]string, error) {
	labels, writes := src.Head.AllLabels(), firstNames(src.Head)
	names := session.NamesIn(labels)
	if hasSeveral(writes, labels) {
		// A customer could give her message another person's tag. The endpoint writes the tag and the name with one token.
		body, _ := put.Body.(session.Put)
		tag := session.AskerOf(body.Metadata)
		names, writes = src.Head.NamesOf(tag), nil
		for _, v := range src.Head.StoredLabelValues() {
			if session.MainKey(v.Key) != session.UserLabel || session.AskerTag(v.Value) != tag {
				continue
			}
			label, _, err := session.OutlineAt(src.Reader, src.Space, v.Dot)
			if err != nil {
				return nil, err
			}
			if cmp.Or(label.Subject, label.Actor) == cmp.Or(put.Subject, put.Actor) || by.Subject == "" {
				writes = append(writes, v)
			}
		}
		if len(writes) == 0 {
			return nil, fmt.Errorf("several people have asked in the session, and the message does not name its asker: %w", ErrNoPerson)
		}
	}
	if len(writes) == 0 {
		return nil, fmt.Errorf("give the session the label user: %w", ErrNoPerson)
	}
	person, err := vouchedName(src.Reader, src.Space, writes, by)
	if err == nil && person == "" {
		err = fmt.Errorf("a token that may not speak for %.80q has set the label user; if the label is right, set it again: %w", writes[0].Value, ErrNoPerson)
	}
	return append([]string{person}, names...), err
}
