package transfer

import (
	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/internal/session"
)

// The opening of a copy has the shown value of each label. If a label has a conflict, all its values are also changes. An
// import writes those as concurrent ops, so the conflict stays, and an erasure finds the session by each value.

// labelConflicts lists the values of the labels that have a conflict.
func (c *copying) labelConflicts() error {
	for _, values := range c.Head.LabelConflicts() {
		shown := conflict.Value{Dot: values[0].Dot, Stamp: values[0].Stamp}
		for _, v := range values {
			// The value of an opening loses against a change even if its stamp is better. As a change it would be shown, so it
			// is left out.
			if conflict.Beats(conflict.Value{Dot: v.Dot, Stamp: v.Stamp}, shown) {
				continue
			}
			s, err := c.of(v.Dot)
			if err != nil {
				return err
			}
			session.Assign(&s.change.Labels, v.Key, v.Value)
		}
	}
	return nil
}

// relabelling returns the op that writes a change's labels, or nil. It leaves out the labels that are not among the targets in
// written, and those that the session lacks: somebody may have removed them since an earlier import.
func (im *importer) relabelling(c *session.CopiedChange, written map[string]bool) (session.Body, error) {
	if len(c.Labels) == 0 {
		return nil, nil
	}
	var present map[string]string
	if im.Head.Opened() {
		present = im.Head.AllLabels()
	} else {
		present = im.do.Open.Labels
	}
	var x session.Relabel
	for key, value := range c.Labels {
		if _, has := present[key]; has && written[session.ThingLabel+key] {
			session.Assign(&x.Set, key, value)
		}
	}
	if len(x.Set) == 0 {
		return nil, nil
	}
	escapes, err := im.Head.EscapesErasure(im.Tx, im.Cmd.Space, im.Cmd.Session, x)
	if err != nil {
		return nil, err
	}
	if escapes {
		return nil, session.ErrSessionErased
	}
	x.Knew, err = session.ErasuresKnownFor(im.Tx, im.Cmd.Space, x.Set)
	return x, err
}
