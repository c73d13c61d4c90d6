package views

import (
	"fmt"
	"slices"

	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/internal/session"
)

const reasonOpeningLabel = "concurrent; a change outranks the label of an opening"

// labelConflicts lists the labels that have several values, by key. It reads the op of each value, which names the actor.
func labelConflicts(src *session.Source) (conflicts []session.Conflict, _ error) {
	for _, values := range src.Head.LabelConflicts() {
		shown := conflict.Value{Dot: values[0].Dot, Stamp: values[0].Stamp}
		variants := make([]session.Variant, len(values))
		for i, v := range values {
			op, _, err := session.OutlineAt(src.Reader, src.Space, v.Dot)
			if err != nil {
				return nil, fmt.Errorf("read the write of a label of session %s: %w", src.Session, err)
			}
			variants[i] = session.Variant{Value: session.MustEncode(v.Value), At: v.Stamp.Time(), Actor: op.Actor, Origin: string(v.Dot.Origin)}
			switch {
			case i == 0:
			case slices.Contains(src.Head.Relabels, v):
				variants[i].Reason = conflict.Reason(shown, conflict.Value{Dot: v.Dot, Stamp: v.Stamp})
			default:
				variants[i].Reason = reasonOpeningLabel
			}
		}
		conflicts = append(conflicts, session.Conflict{Kind: "label", Path: values[0].Key, Shown: variants[0], Others: variants[1:]})
	}
	return conflicts, nil
}
