package keyexpiry

import (
	"bytes"
	"cmp"
	"encoding/json"
	"maps"
	"slices"

	"github.com/causeway-sync/causeway/internal/format/rawjson"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/contexts"
)

// ConversationMark is the member of the context, below "redis", that marks a session as a conversation before its first message.
const ConversationMark = "conversation"

// MayHaveKeys is false if a context has no Redis keys.
func MayHaveKeys(context []byte) bool {
	return bytes.Contains(context, []byte(`"`+session.KeysMember+`":`))
}

// HideInDocument takes the values of expired keys out of the session's context and conflicts.
func (c *Check) HideInDocument(doc *session.Document) (err error) {
	if err := c.hideListConflicts(doc); err != nil {
		return err
	}
	if doc.Context, err = c.withoutExpired(doc.Context); err != nil {
		return err
	}
	doc.Conflicts = slices.DeleteFunc(slices.Clone(doc.Conflicts), func(x session.Conflict) bool {
		return x.Kind == "context" && c.offersExpired(&x, &err)
	})
	for i := range doc.Conflicts {
		x := &doc.Conflicts[i]
		x.Others = slices.Clone(x.Others)
		for _, v := range variantsOf(x) {
			v.With = slices.DeleteFunc(slices.Clone(v.With), func(path string) bool { return c.hidesOrFails(path, &err) })
		}
	}
	return err
}

// offersExpired reports whether a conflict of the context has the value of an expired key, perhaps inside an object.
func (c *Check) offersExpired(x *session.Conflict, failed *error) bool {
	var hides func(path string, value []byte) bool
	hides = func(path string, value []byte) bool {
		if c.hidesOrFails(path, failed) {
			return true
		}
		if !contexts.Related(path, "/"+session.KeysMember) {
			return false
		}
		members := membersOf(value)
		return slices.ContainsFunc(session.SortedKeys(members), func(name string) bool { return hides(session.PointerTo(path, name), members[name]) })
	}
	return slices.ContainsFunc(variantsOf(x), func(v *session.Variant) bool { return hides(x.Path, v.Value) })
}

func variantsOf(x *session.Conflict) []*session.Variant {
	variants := []*session.Variant{&x.Shown}
	for i := range x.Others {
		variants = append(variants, &x.Others[i])
	}
	return variants
}

// HideInCopy takes the values of expired keys out of the first part of the session's copy.
func (c *Check) HideInCopy(first *session.Copy) (err error) {
	if first.Session.Context, err = c.withoutExpired(first.Session.Context); err != nil {
		return err
	}
	left := first.Changes[:0]
	for _, x := range first.Changes {
		hidden := deleteHidden(c, x.Set, &err) + deleteHidden(c, x.Add, &err) + deleteHidden(c, x.Insert, &err)
		if hidden == 0 || x.Open != nil || len(x.Set)+len(x.Unset)+len(x.Add)+len(x.Insert) > 0 {
			left = append(left, x)
		}
	}
	first.Changes = left
	return err
}

// deleteHidden deletes the paths that c hides, and counts them.
func deleteHidden[V any](c *Check, byPath map[string]V, failed *error) int {
	before := len(byPath)
	maps.DeleteFunc(byPath, func(path string, _ V) bool { return c.hidesOrFails(path, failed) })
	return before - len(byPath)
}

// hidesOrFails is [Check.Hides] that keeps its first error in failed.
func (c *Check) hidesOrFails(path string, failed *error) bool {
	hides, err := c.Hides(path)
	*failed = cmp.Or(*failed, err)
	return hides
}

// membersOf returns the members of a JSON object, or nil for any other value.
func membersOf(value []byte) (members map[string]json.RawMessage) {
	if json.Unmarshal(value, &members) != nil {
		return nil
	}
	return members
}

func (c *Check) withoutExpired(context json.RawMessage) (_ json.RawMessage, err error) {
	if _, spares := c.Source.Head.SparingDeadline(); !spares && !bytes.Contains(context, []byte(`"until":`)) {
		return context, nil
	}
	top, changed := membersOf(context), false
	parts := membersOf(top[session.KeysMember])
	for _, name := range slices.Sorted(maps.Keys(parts)) {
		if !c.hidesOrFails(partsPath+name+"/"+valueFields[0], &err) {
			continue
		}
		fields := membersOf(parts[name])
		before := len(fields)
		maps.DeleteFunc(fields, func(field string, _ json.RawMessage) bool { return slices.Contains(valueFields, field) })
		if len(fields) < before {
			parts[name], changed = rawjson.MustMarshal(fields), true
		}
	}
	if !changed {
		return context, err
	}
	top[session.KeysMember] = rawjson.MustMarshal(parts)
	return rawjson.MustMarshal(top), err
}

// hasOnePart reports whether the session has exactly one part.
func (c *Check) hasOnePart() (bool, error) {
	leaves, err := session.LeavesAt(c.Source.Reader, c.Source.Space, c.Source.Session, c.Source.Head)
	if err != nil {
		return false, err
	}
	context, _ := contexts.Render(&leaves)
	parts := membersOf(membersOf(session.MustEncode(context))[session.KeysMember])
	delete(parts, contexts.TallyNotesPart)
	delete(parts, ConversationMark)
	return len(parts) == 1, nil
}
