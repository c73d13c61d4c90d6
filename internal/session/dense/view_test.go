package dense

import (
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/approvals"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
	"github.com/causeway-sync/causeway/internal/session/spec"
	"github.com/causeway-sync/causeway/internal/session/texts"
	"github.com/causeway-sync/causeway/internal/session/views"
)

// read reads the session as a client does, and returns it in the terms of the specification.
func (n *node) read() spec.Session {
	doc, err := views.View(n.Tx, space, id)
	switch {
	case errors.Is(err, session.ErrNoSession):
		return spec.Session{Status: spec.Absent}
	case errors.Is(err, session.ErrSessionExpired):
		return spec.Session{Status: spec.Expired}
	case errors.Is(err, session.ErrSessionErased):
		return spec.Session{Status: spec.Erased}
	}
	n.must(err)
	s := spec.Session{
		Status: spec.Visible, Order: doc.Order, State: doc.State, Labels: doc.Labels, Context: string(doc.Context),
		CreatedAt: uint64(doc.CreatedAt.UnixMilli()), UpdatedAt: uint64(doc.UpdatedAt.UnixMilli()),
		Tree: n.readTree(), Listing: enginetest.IDsOf(n.Messages(id, session.Query{})), Texts: n.readTexts(doc.Texts),
		Claims: n.readClaims(), Approvals: n.readApprovals(), Conflicts: n.readConflicts(doc),
		WrittenWith: writtenWith(doc), MissingOps: doc.MissingOps,
	}
	if doc.ExpiresAt != nil {
		s.ExpiresAt = uint64(doc.ExpiresAt.UnixMilli())
	}
	if doc.Owner != nil {
		s.Owner = spec.Owner{Node: doc.Owner.Node, Epoch: doc.Owner.Epoch}
	}
	if doc.MessageCount != len(s.Tree) {
		n.TB.Fatalf("%s counts %d messages, and shows %d", n.name, doc.MessageCount, len(s.Tree))
	}
	return s
}

func (n *node) readTree() (tree []spec.Message) {
	page := n.Messages(id, session.Query{Tree: true})
	for _, m := range page {
		replies := slices.DeleteFunc(slices.Clone(page), func(r session.Message) bool { return r.Parent != m.ID })
		if !slices.Equal(m.Children, enginetest.IDsOf(replies)) {
			n.TB.Fatalf("%s gives %s the children %v, want %v", n.name, m.ID, m.Children, enginetest.IDsOf(replies))
		}
		tree = append(tree, spec.Message{
			ID: m.ID, Parent: m.Parent, Op: m.Dot.String(), Role: m.Role, Content: string(m.Content),
			ToolCalls: string(m.ToolCalls), Metadata: string(m.Metadata), Redacted: m.Redacted, Overtaken: m.Overtaken,
		})
	}
	return tree
}

func (n *node) readTexts(names []string) map[string]spec.Text {
	all := map[string]spec.Text{}
	for _, name := range names {
		read, err := texts.ReadText(n.Tx, n.Texts, space, id, name)
		n.must(err)
		t := spec.Text{Text: read.Text}
		for _, c := range read.Conflicts {
			t.Conflicts = append(t.Conflicts, c.Dot)
		}
		all[name] = t
	}
	return all
}

func (n *node) readClaims() map[string][]spec.Claim {
	ledgers, err := session.ScanNamed(n.Tx, space, id, session.RecTool, session.LedgerDecoder)
	n.must(err)
	all := map[string][]spec.Claim{}
	for key := range ledgers {
		if session.IsApprovalKey(key) {
			continue
		}
		tool, err := views.ToolAt(n.Tx, space, id, key)
		n.must(err)
		for _, c := range append([]views.ToolClaim{*tool.Claim}, tool.Others...) {
			all[key] = append(all[key], spec.Claim{ID: c.ID, By: c.By, Result: string(c.Result), Failed: c.Failed})
		}
	}
	return all
}

func (n *node) readApprovals() (all []spec.Approval) {
	list, err := approvals.List(n.Tx, space, id, approvals.Query{})
	n.must(err)
	stepOf := func(d *approvals.Decision) spec.Step {
		return spec.Step{Name: session.ApprovalStep(d.Verdict), By: d.By, Arguments: string(d.Arguments)}
	}
	for _, read := range list.Approvals {
		a := spec.Approval{Call: read.Call, Message: read.Message, Status: read.Status, Redacted: read.Redacted}
		a.Granted, a.Failed = read.Granted != nil, read.Failure != nil
		a.Request = spec.Step{Name: session.StepAsk, Arguments: string(read.Arguments)}
		for _, d := range read.Decisions {
			a.Decisions = append(a.Decisions, stepOf(d))
		}
		if read.Decision != nil {
			a.Decision = stepOf(read.Decision)
		}
		if o := read.Outcome; o != nil {
			a.Outcome = spec.Step{Name: session.ApprovalStep(o.State), Arguments: string(o.Arguments)}
		}
		all = append(all, a)
	}
	return all
}

func (n *node) readConflicts(doc session.Document) (all []spec.Conflict) {
	for _, c := range doc.Conflicts {
		for _, other := range c.Others {
			lost := string(other.Value)
			var members struct {
				Content json.RawMessage
				Claim   string
			}
			switch {
			case c.Kind == "open":
				lost = other.Origin
			case c.Kind == "label":
				n.must(json.Unmarshal(other.Value, &lost))
			case c.Kind == "context" && !other.Deleted:
				lost = string(session.MustEncode(offeredValue(other)))
			case c.Kind == "tool" || other.Reason == views.ReasonPutAgain:
				n.must(json.Unmarshal(other.Value, &members))
				lost = string(members.Content) + members.Claim
			}
			all = append(all, spec.Conflict{Kind: c.Kind, Path: c.Path, Lost: lost})
		}
	}
	slices.SortFunc(all, spec.Conflict.Compare)
	return slices.Compact(all)
}

// firstDifference returns the name of the first field in which two sessions differ, and its two values. The name is
// empty if the sessions are equal.
func firstDifference(got, want spec.Session) (field, values string) {
	if reflect.DeepEqual(got, want) {
		return "", ""
	}
	other := reflect.ValueOf(want)
	for f, value := range reflect.ValueOf(got).Fields() {
		a, _ := json.Marshal(value.Interface()) // the fields are plain data
		b, _ := json.Marshal(other.FieldByName(f.Name).Interface())
		if string(a) != string(b) {
			return f.Name, fmt.Sprintf("%s\nwant\n%s", a, b)
		}
	}
	return "", ""
}
