package texts

import (
	"fmt"
	"strings"

	"github.com/causeway-sync/causeway/conflict/text"
	"github.com/causeway-sync/causeway/vclock"
)

// When an edit is repeated at a second node, the words of the later op are withdrawn and those of the first op stand.
// Somebody at the second node may have deleted the words there. They must not come back with the first op.
//
// The document cannot simply delete them: the positions in an op count every character that the document had, and
// stored ops must keep their meaning. So these characters are hidden from readers, and the next edit deletes them.

// hiddenNow returns the edits that take the hidden characters out of the document's text.
func (o *openedText) hiddenNow() ([]text.Edit, error) {
	if len(o.groups) == 0 {
		return nil, nil
	}
	return o.hiddenAt(o.Doc.Version(), anyOp)
}

// hiddenAt is hiddenNow for an earlier version of the document; sees reports whether that version has the named op.
func (o *openedText) hiddenAt(at text.Version, sees func(vclock.Dot) bool) ([]text.Edit, error) {
	edits, err := o.Doc.DeletedInCopies(at, o.copies(sees), withdraws)
	if err != nil {
		return nil, fmt.Errorf("text %s: %w", o.key.Name, err)
	}
	return edits, nil
}

// copies returns the events of the repeated edits, as far as their ops are taken in and in sight.
func (o *openedText) copies(sees func(vclock.Dot) bool) (all []text.Copies) {
	for _, g := range o.groups {
		var copies text.Copies
		for _, dot := range g {
			if span, taken := o.Made(dot); taken && sees(dot) {
				copies = append(copies, span)
			}
		}
		if len(copies) > 1 {
			all = append(all, copies)
		}
	}
	return all
}

func anyOp(vclock.Dot) bool { return true }

// withdraws reports whether an agent of the document is a [withdrawer].
func withdraws(agent vclock.Origin) bool { return strings.HasPrefix(string(agent), withdrawerPrefix) }

// Shown returns the text that readers get.
func (o *openedText) Shown() (string, error) {
	hidden, err := o.hiddenNow()
	if err != nil || len(hidden) == 0 {
		return o.Doc.String(), err
	}
	return text.Patch(o.Doc.String(), hidden...)
}

// deleteHidden deletes the hidden characters as origin, and returns these edits.
func (o *openedText) deleteHidden(origin vclock.Origin) ([]text.Edit, error) {
	hidden, err := o.hiddenNow()
	if err != nil || len(hidden) == 0 {
		return nil, err
	}
	_, err = o.Doc.Edit(origin, hidden...)
	return hidden, refusedEdit(err)
}

// unhide returns the edits that turn what readers got at a version of the session into the document's text at it.
func (o *openedText) unhide(base vclock.Vector, at text.Version) ([]text.Edit, error) {
	hidden, err := o.hiddenAt(at, base.Covers)
	if err != nil || len(hidden) == 0 {
		return nil, err
	}
	whole, err := o.Doc.TextAt(at)
	if err != nil {
		return nil, refusedEdit(err)
	}
	return text.Invert(whole, hidden...)
}
