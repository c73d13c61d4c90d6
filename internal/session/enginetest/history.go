package enginetest

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"pgregory.net/rapid"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/merge"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/vclock"
)

// History drives three replicas through commands and partial exchanges of
// feeds. Values that are written are all different, so that they can be found
// again in what is shown.
type History struct {
	T       *rapid.T
	Rs      []*Replica
	counter int
}

// Value returns a JSON string that was not used before.
func (h *History) Value() string { h.counter++; return fmt.Sprintf(`"v%d;"`, h.counter) }

var contextPaths = []string{`{"a":%s}`, `{"b":%s}`, `{"a":{"c":%s}}`, `{"a":{"d":%s}}`, `{"e":{"f":{"g":%s}}}`, `{"e":{"f":%s}}`}

func (h *History) action(r *Replica, sessionID string) session.Action {
	t := h.T
	pick := func(list []string) string { return rapid.SampledFrom(list).Draw(t, "pick") }
	switch rapid.IntRange(0, 13).Draw(t, "action") {
	case 0, 1, 2:
		return session.Append{Messages: []session.Draft{{Role: "user", Content: []byte(h.Value())}}}
	case 3:
		return session.Append{Messages: []session.Draft{{Role: "user", Content: []byte(h.Value())}, {Role: "tool", Content: []byte(h.Value())}}}
	case 4:
		d := session.Draft{ID: pick([]string{"x", "y"}), Role: "user", Content: []byte(h.Value())}
		if id := h.AnyMessage(r, sessionID); id != "" {
			d.Parent = &id
		}
		return session.Append{Messages: []session.Draft{d}}
	case 5:
		return session.EditMessage{ID: h.AnyMessage(r, sessionID), Content: []byte(h.Value())}
	case 6:
		if rapid.IntRange(0, 3).Draw(t, "redact") == 0 {
			return session.RedactMessage{ID: h.AnyMessage(r, sessionID)}
		}
		return session.Move{To: pick([]string{"active", "paused", "ended", "reopened"})}
	case 7, 8:
		return session.PatchContext{Patch: fmt.Appendf(nil, pick(contextPaths), h.Value())}
	case 9:
		return session.PatchContext{Patch: fmt.Appendf(nil, pick(contextPaths), "null")}
	case 10:
		return session.AdjustContext{Changes: []session.Adjustment{{Path: pick([]string{"/a", "/n", "/a/c"}), By: 3}}}
	case 11:
		kind := session.SetInsert
		if rapid.Bool().Draw(t, "remove") {
			kind = session.SetRemove
		}
		return session.AdjustContext{Changes: []session.Adjustment{{Kind: kind, Path: pick([]string{"/b", "/t"}), Value: []byte(pick([]string{`1`, `"s"`}))}}}
	case 12:
		return session.ExpireSession{}
	default:
		return session.OpenSession{Order: session.Order(rapid.IntRange(0, 1).Draw(t, "order")), TTL: time.Minute, Context: []byte(`{"o":` + h.Value() + `}`)}
	}
}

func (h *History) AnyMessage(r *Replica, sessionID string) string {
	page, _, err := views.Messages(r.Tx, Space, sessionID, session.Query{})
	if err != nil || len(page) == 0 {
		return ""
	}
	return page[rapid.IntRange(0, len(page)-1).Draw(h.T, "message")].ID
}

// Step runs one random command, or one partial exchange of a feed.
func (h *History) Step() {
	t := h.T
	r := rapid.SampledFrom(h.Rs).Draw(t, "replica")
	r.Wall += uint64(rapid.IntRange(0, 40).Draw(t, "wait"))
	r.Trust = clocksync.Trust(rapid.IntRange(0, 2).Draw(t, "trust"))
	if rapid.IntRange(0, 2).Draw(t, "kind") == 0 {
		from, of := rapid.SampledFrom(h.Rs).Draw(t, "from"), rapid.SampledFrom(h.Rs).Draw(t, "of")
		r.Pull(from, of.Origin, rapid.IntRange(1, 6).Draw(t, "limit"))
		return
	}
	sessionID := rapid.SampledFrom([]string{"s", "s", "s", "z"}).Draw(t, "session")
	cmd := session.Command{Session: sessionID, Do: h.action(r, sessionID)}
	if rapid.IntRange(0, 3).Draw(t, "keyed") == 0 {
		cmd.Key, cmd.Request = fmt.Sprintf("key%d", rapid.IntRange(0, 3).Draw(t, "key")), session.Digest{1}
		if values := contextValues(cmd.Do); values != nil { // equal digests would make different values one retried write
			sum := sha256.Sum256(values)
			cmd.Request = session.Digest(sum[:])
		}
	}
	_, _ = r.Try(cmd) // a refusal is fine; Try checks that it wrote nothing
}

// contextValues returns the JSON object that an action writes to the context, or nil.
func contextValues(action session.Action) []byte {
	if patch, ok := action.(session.PatchContext); ok {
		return patch.Patch
	}
	open, _ := action.(session.OpenSession)
	return open.Context
}

// Equal checks that all replicas have the same sessions and digests.
func (h *History) Equal() {
	a := h.Rs[0]
	for _, r := range h.Rs[1:] {
		if x, y := a.Dump("s"), r.Dump("s"); x != y {
			h.T.Fatalf("at %s:\n%s\nat %s:\n%s", a.Origin, x, r.Origin, y)
		}
		if x, y := a.Dump("z"), r.Dump("z"); x != y {
			h.T.Fatalf("at %s:\n%s\nat %s:\n%s", a.Origin, x, r.Origin, y)
		}
		x, n, err := views.SpaceDigest(a.Tx, Space)
		y, k, err2 := views.SpaceDigest(r.Tx, Space)
		if x != y || n != k || n == 0 || err != nil || err2 != nil {
			h.T.Fatalf("digest %x of %d, %v at %s; %x of %d, %v at %s", x, n, err, a.Origin, y, k, err2, r.Origin)
		}
	}
}

// Ordered checks that the tree reads depth first, without interleaving, and
// that what an author had seen stands before what it wrote.
func (h *History) Ordered() {
	r := h.Rs[0]
	tree, _, err := views.Messages(r.Tx, Space, "s", session.Query{Tree: true})
	if err != nil {
		return // expired
	}
	at := map[string]int{}
	for i, m := range tree {
		at[m.ID] = i
	}
	parents := make([]int, len(tree))
	for i, m := range tree {
		parents[i] = -1
		if m.Parent != "" {
			parents[i] = at[m.Parent]
		}
		above := func(x int) bool { // x is an ancestor of the message before i, or that itself
			for y := i - 1; y >= 0; y = parents[y] {
				if y == x {
					return true
				}
			}
			return x == -1
		}
		if parents[i] >= i || !above(parents[i]) {
			h.T.Fatalf("message %d (%s under %d) interrupts another branch:\n%s", i, m.ID, parents[i], Marshal(r.TB, tree))
		}
		for _, child := range m.Children {
			if tree[at[child]].Parent != m.ID {
				h.T.Fatalf("%s is listed as child of %s", child, m.ID)
			}
		}
	}
	if page := r.Messages("s", session.Query{}); len(page) != len(tree) || len(page) != r.View("s").MessageCount {
		h.T.Fatalf("%d messages, %d in the tree, %d counted", len(page), len(tree), r.View("s").MessageCount)
	}
	h.paged(r)
}

// paged checks that pages of any size add up to the whole session, in both directions.
func (h *History) paged(r *Replica) {
	whole := r.Messages("s", session.Query{})
	size := rapid.IntRange(1, 4).Draw(h.T, "page")
	var forth, back []session.Message
	for q := (session.Query{Limit: size}); ; {
		page, next, err := views.Messages(r.Tx, Space, "s", q)
		if err != nil {
			h.T.Fatal(err)
		}
		forth = append(forth, page...)
		q.After = next
		if next == "" {
			break
		}
	}
	for q := (session.Query{Limit: size, Tail: true}); ; {
		page, next, err := views.Messages(r.Tx, Space, "s", q)
		if err != nil {
			h.T.Fatal(err)
		}
		back = append(page, back...)
		q.Before = next
		if next == "" {
			break
		}
	}
	if Marshal(r.TB, forth) != Marshal(r.TB, whole) && len(whole) > 0 || Marshal(r.TB, back) != Marshal(r.TB, whole) && len(whole) > 0 {
		h.T.Fatalf("pages of %d:\n%s\nback:\n%s\nwhole:\n%s", size, Contents(forth), Contents(back), Contents(whole))
	}
	h.changed(r, size)
}

// changed checks that pages of changes hold each op once, also behind a vector
// of the whole space.
func (h *History) changed(r *Replica, size int) {
	var since, all vclock.Vector
	seen := map[string]bool{}
	for {
		changes, next, err := views.Changes(r.Tx, Space, "s", since, size)
		if err != nil {
			h.T.Fatal(err)
		}
		for _, c := range changes {
			if seen[c.Dot] {
				h.T.Fatalf("change %s is listed twice", c.Dot)
			}
			seen[c.Dot] = true
		}
		since = next
		if len(changes) == 0 {
			break
		}
	}
	dots := map[string]vclock.Dot{}
	for origin, feed := range r.Feeds {
		for i := range feed {
			dot := vclock.Dot{Origin: origin, Seq: vclock.Seq(i + 1)}
			all = all.With(dot)
			if op := h.Op(r, dot); op.Session == "s" {
				dots[dot.String()] = dot
			}
		}
	}
	if len(seen) != len(dots) {
		h.T.Fatalf("%d changes are listed, %d ops are held", len(seen), len(dots))
	}
	var some vclock.Vector
	for o, seq := range all.All() {
		some = some.With(vclock.Dot{Origin: o, Seq: vclock.Seq(rapid.Uint64Max(uint64(seq)).Draw(h.T, "seq"))})
	}
	changes, next, err := views.Changes(r.Tx, Space, "s", some, 0)
	if err != nil {
		h.T.Fatal(err)
	}
	want := 0
	for _, dot := range dots {
		if !some.Covers(dot) {
			want++
		}
		if !next.Covers(dot) {
			h.T.Fatalf("%v is not covered after all changes since %v", dot, some)
		}
	}
	if len(changes) != want {
		h.T.Fatalf("%d changes since %v, want %d", len(changes), some, want)
	}
}

func (h *History) Op(r *Replica, dot vclock.Dot) session.Op {
	op, err := session.DecodeOp(r.Feeds[dot.Origin][dot.Seq-1])
	if err != nil {
		h.T.Fatal(err)
	}
	return op
}

// NothingLost is a slow reference for the merge rules: of all writes to a leaf and all edits of a message, those that no other has
// seen must be shown or listed as conflicts.
func (h *History) NothingLost() {
	r := h.Rs[0]
	doc, err := views.View(r.Tx, Space, "s")
	if err != nil {
		return
	}
	shown := Marshal(r.TB, doc, r.Messages("s", session.Query{}))
	type write struct {
		op    session.Op
		value string
	}
	writes := map[string][]write{}
	redacted := map[string]bool{}
	for _, feed := range r.Feeds {
		for _, b := range feed {
			op, err := session.DecodeOp(b)
			if err != nil {
				h.T.Fatal(err)
			}
			if op.Session != "s" {
				continue
			}
			var list []session.Leaf
			switch x := op.Body.(type) {
			case session.Open:
				list = x.Context
			case session.Set:
				list = x.Leaves
			case session.Edit:
				writes[x.Message] = append(writes[x.Message], write{op, string(x.Content)})
			case session.Redact:
				redacted[x.Message] = true
			case session.Transition, session.Put, session.Adjust, session.TextEdit, session.Claim, session.Complete, session.Expire, session.Deadline,
				session.Remove,
				session.Erase, session.Erased, session.Checkpoint, session.Relabel, session.LabelErasure, session.Saw, session.Unknown:
			}
			for _, l := range list {
				writes[l.Path] = append(writes[l.Path], write{op, string(l.Value)})
			}
		}
	}
	for at, list := range writes {
		for _, w := range list {
			covered := slices.ContainsFunc(list, func(o write) bool { return o.op.Deps.Covers(w.op.Dot) })
			var text string
			if covered || redacted[at] || json.Unmarshal([]byte(w.value), &text) != nil {
				continue
			}
			if !strings.Contains(shown, text) {
				h.T.Fatalf("%s written at %s by %v is nowhere in\n%s", text, at, w.op.Dot, shown)
			}
		}
	}
}

// Rebuilt checks that the records can be made anew from the ops, through the
// log or in any order.
func (h *History) Rebuilt() {
	r := h.Rs[1]
	dump, sum := r.Dump("s"), r.Digest("s")
	if err := merge.Rebuild(r.Tx, Space, "s"); err != nil {
		h.T.Fatal(err)
	}
	if r.Dump("s") != dump || r.Digest("s") != sum {
		h.T.Fatal("Rebuild changed the session")
	}
	var dots []vclock.Dot
	for _, of := range h.Rs {
		for i := range r.Feeds[of.Origin] {
			dots = append(dots, vclock.Dot{Origin: of.Origin, Seq: vclock.Seq(i + 1)})
		}
	}
	dots = rapid.Permutation(dots).Draw(h.T, "order")
	r.Tx.Broken[string(session.HeadKey(Space, "s"))] = true
	r.Tx.Broken[string(session.LogKey(Space, "s", 1))] = true
	err := merge.RebuildFrom(r.Tx, Space, "s", func(yield func(vclock.Dot, error) bool) {
		for _, dot := range dots {
			if !yield(dot, nil) {
				return
			}
		}
	})
	if err != nil {
		h.T.Fatal(err)
	}
	if r.Dump("s") != dump || r.Digest("s") != sum {
		h.T.Fatal("RebuildFrom changed the session")
	}
	for k := range r.Tx.Values {
		if strings.HasPrefix(k, "a/") && strings.HasSuffix(k, "\x00s") && !r.mustBeListed() {
			h.T.Fatalf("%q is left over", k)
		}
	}
}

func (r *Replica) mustBeListed() bool {
	m, err := session.HeadAt(r.Tx, Space, "s")
	return err == nil && m != nil && m.Visible()
}
