package dense

import (
	"encoding/json"
	"errors"
	"maps"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/contexts"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
	"github.com/causeway-sync/causeway/internal/session/spec"
)

// nest writes objects with several members, and replaces or deletes them at each depth.
func (in input) nest() []session.Command {
	return do(session.PatchContext{Patch: in.filled(
		`{"a":{"b":$,"c":$}}`, `{"a":{"b":$,"c":$,"e":$}}`, `{"a":$}`, `{"a":null}`, `{"a":{"b":$}}`, `{"a":{"b":null}}`,
		`{"a":{"c":{"d":$,"e":$}}}`, `{"a":{"c":null}}`, `{"a":{"c":{"d":null}}}`, `{"a":{"b":$,"c":{"d":$}}}`, `{"a":{"c":{}}}`, `{"a":null}`,
	)})
}

// choose settles a conflict of the context or of a label that the node shows. Without one it writes a message.
func (in input) choose() []session.Command {
	conflicts := in.choosable()
	if len(conflicts) == 0 {
		return appendOf(in.draft())
	}
	c := conflicts[in.arg/3%len(conflicts)]
	offers := offersOf(c)
	return do(in.choiceOf(c, offers[in.arg%len(offers)]))
}

// choosable returns the conflicts of the context and of labels.
func (n *node) choosable() []session.Conflict {
	if n.shown.Status != spec.Visible {
		return nil
	}
	return slices.DeleteFunc(n.View(id).Conflicts, func(c session.Conflict) bool { return c.Kind != "context" && c.Kind != "label" })
}

func offersOf(c session.Conflict) []session.Variant {
	return append([]session.Variant{c.Shown}, c.Others...)
}

// choiceOf returns the write that the manual tells a client to make: the offered value, at the path of the conflict.
func (n *node) choiceOf(c session.Conflict, v session.Variant) session.Action {
	if c.Kind == "label" {
		var value string
		n.must(json.Unmarshal(v.Value, &value))
		return session.PatchLabels{Set: map[string]string{c.Path: value}}
	}
	var patch any
	if !v.Deleted {
		patch = v.Value
	}
	for _, name := range slices.Backward(session.PointerMembers(c.Path)) {
		patch = map[string]any{name: patch}
	}
	return session.PatchContext{Patch: session.MustEncode(patch)}
}

// offeredValue returns the value that a variant stands for, or nil. The nulls of an offered object say what it lacks.
func offeredValue(v session.Variant) any {
	if v.Deleted {
		return nil
	}
	value := session.DecodeValue(v.Value)
	dropNulls(value)
	return value
}

func dropNulls(value any) {
	object, _ := value.(map[string]any)
	maps.DeleteFunc(object, func(_ string, member any) bool {
		dropNulls(member)
		return string(session.MustEncode(member)) == "null"
	})
}

func valueAt(context []byte, path string) any {
	at := session.DecodeValue(context)
	for _, name := range session.PointerMembers(path) {
		object, _ := at.(map[string]any)
		at = object[name]
	}
	return at
}

func writtenWith(doc session.Document) (paths []string) {
	for _, c := range doc.Conflicts {
		for _, v := range offersOf(c) {
			paths = append(paths, v.With...)
		}
	}
	slices.Sort(paths)
	return slices.Compact(paths)
}

func (w *world) checkOffersAtEnd() { w.checkOffers(w.nodes[0]) }

// checkOffers holds each offered value against the ops, and then chooses it at a copy of the node. It does not ask the
// specification, and so checks that too.
func (w *world) checkOffers(n *node) {
	for _, c := range n.choosable() {
		if got, want := offeredJSON(c.Shown), shownAt(n.View(id), c); got != want {
			w.Fatalf("the conflict at %s says that %s is shown, and the session has %s", c.Path, got, want)
		}
		for _, v := range offersOf(c) {
			if c.Kind == "label" {
				w.checkLabelWasWritten(n, c.Path, v)
			} else {
				w.checkWasWritten(c.Path, offeredValue(v))
			}
			if n.shown.State != session.Ended.String() || c.Kind == "label" {
				w.checkChoice(n, c, v)
			}
		}
	}
}

func offeredJSON(v session.Variant) string { return string(session.MustEncode(offeredValue(v))) }

// shownAt returns the JSON that a session has where a conflict is.
func shownAt(doc session.Document, c session.Conflict) string {
	if c.Kind == "label" {
		return string(session.MustEncode(doc.Labels[c.Path]))
	}
	return string(session.MustEncode(valueAt(doc.Context, c.Path)))
}

// checkWasWritten fails unless an op has each leaf of a value at its path. An op deletes an object by deleting its leaves.
func (w *world) checkWasWritten(path string, value any) {
	if object, _ := value.(map[string]any); len(object) > 0 {
		for name, member := range object {
			w.checkWasWritten(session.PointerTo(path, name), member)
		}
		return
	}
	encoded := string(session.MustEncode(value))
	sets := func(l session.Leaf) bool {
		if value == nil {
			return l.Deleted && len(l.Path) >= len(path) && contexts.Related(l.Path, path)
		}
		return l.Path == path && string(l.Value) == encoded
	}
	adjusts := func(x session.Adjustment) bool { // the specification checks sums and elements
		_, isNumber := value.(json.Number)
		_, isList := value.([]any)
		return x.Path == path && (isNumber && x.Kind == session.CounterAdd || isList && x.Kind == session.SetInsert)
	}
	for _, op := range w.ops {
		leaves, _ := session.LeavesOf(op.Body)
		x, _ := op.Body.(session.Adjust)
		if slices.ContainsFunc(leaves, sets) || slices.ContainsFunc(x.Changes, adjusts) {
			return
		}
	}
	w.Fatalf("a conflict offers %s at %s, which nobody wrote there", encoded, path)
}

// checkLabelWasWritten also checks that an erasure or an export by the offered value finds the session.
func (w *world) checkLabelWasWritten(n *node, key string, v session.Variant) {
	value := offeredValue(v).(string)
	wrote := slices.ContainsFunc(w.ops, func(op session.Op) bool {
		labels, _, _ := session.LabelsOf(op.Body)
		return labels[key] == value && string(op.Dot.Origin) == v.Origin
	})
	found, err := session.SessionsToCheck(n.Tx, space, session.LabelHash(key+"="+value), "", allOps)
	n.must(err)
	if !wrote || !slices.Contains(found, id) {
		w.Fatalf("a conflict offers %s=%s of %s; written: %v; that label finds %v", key, value, v.Origin, wrote, found)
	}
}

// checkChoice chooses a value at a copy of a node.
func (w *world) checkChoice(n *node, c session.Conflict, v session.Variant) {
	chooser, choice := n.snapshot(), n.choiceOf(c, v)
	_, err := chooser.write(session.Command{Space: space, Session: id, Do: choice})
	if patch, relabels := choice.(session.PatchLabels); relabels && errors.Is(err, session.ErrSessionErased) {
		escapes, unread := n.head().EscapesErasure(n.Tx, space, id, session.Relabel{Set: patch.Set})
		n.must(unread)
		if escapes { // no change of a label may take turns away from an erasure that is due
			return
		}
	}
	chooser.must(err)
	doc := chooser.View(id)
	if got, want := shownAt(doc, c), offeredJSON(v); got != want {
		w.Fatalf("choosing %s at %s gives %s", want, c.Path, got)
	}
	for _, left := range doc.Conflicts {
		if left.Kind == c.Kind && (left.Path == c.Path || c.Kind == "context" && len(left.Path) > len(c.Path) && contexts.Related(left.Path, c.Path)) {
			w.Fatalf("choosing %s at %s leaves a conflict at %s", offeredJSON(v), c.Path, left.Path)
		}
	}
}

// checkLabelsOfCopy fails unless an imported copy shows the same labels, and offers each value that a change has given them.
func (w *world) checkLabelsOfCopy(n *node, imported *enginetest.Replica) {
	doc := imported.View(id)
	if !maps.Equal(doc.Labels, n.shown.Labels) {
		w.Fatalf("the copy has the labels %v, want %v", doc.Labels, n.shown.Labels)
	}
	for _, v := range slices.Concat(n.head().LabelConflicts()...) {
		offers := func(c session.Conflict) bool {
			isValue := func(o session.Variant) bool { return offeredValue(o) == v.Value }
			return c.Kind == "label" && c.Path == v.Key && slices.ContainsFunc(offersOf(c), isValue)
		}
		isChange := slices.Contains(n.head().Relabels, v)
		if isChange && v.Value != doc.Labels[v.Key] && !slices.ContainsFunc(doc.Conflicts, offers) {
			w.Fatalf("no conflict of the copy offers %s=%s: %s", v.Key, v.Value, enginetest.Marshal(w, doc.Conflicts))
		}
	}
}
