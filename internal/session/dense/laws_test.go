package dense

import (
	"fmt"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
	"github.com/causeway-sync/causeway/internal/session/merge"
	"github.com/causeway-sync/causeway/internal/session/modelview"
	"github.com/causeway-sync/causeway/internal/session/spec"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/internal/store/migrate"
	"github.com/causeway-sync/causeway/vclock"
)

// law is a check beyond those that every history gets. Together these laws cost several times as much as a history,
// so a drawn history is checked by one of them. A kept plan is checked by all.
type law struct {
	name      string
	afterStep func(*world, *node) // may be nil
	atEnd     func(*world)        // when all nodes have all ops; it must not change the nodes
}

var furtherLaws = []law{
	{name: "nodes agree in every view", atEnd: (*world).checkAllViewsAgree},
	{name: "pages add up to the whole", atEnd: (*world).checkPages},
	{name: "each change is listed once", atEnd: (*world).checkChanges},
	{name: "every model view is strict", afterStep: (*world).checkStrict, atEnd: (*world).checkModelAPIs},
	{name: "the kept conflicts equal a scan", afterStep: (*world).checkConflicts, atEnd: (*world).checkConflictsAtEnd},
	{name: "a conflict offers what was written, and a choice settles it", afterStep: (*world).checkOffers, atEnd: (*world).checkOffersAtEnd},
	{name: "a rebuild takes the ops in any order", atEnd: (*world).checkRebuildWithoutLog},
	{name: "a question waits until staff have seen it", atEnd: (*world).checkWaiting},
	{name: "a copy comes in equal", atEnd: (*world).checkCopy},
	{name: "an upgrade gives the same session", atEnd: (*world).checkUpgrades},
}

// visible returns the first node, and whether it shows the session.
func (w *world) visible() (*node, bool) { return w.nodes[0], w.nodes[0].shown.Status == spec.Visible }

// checkAllViewsAgree compares what the specification leaves out, such as dates, reasons and the view for a model.
func (w *world) checkAllViewsAgree() {
	first, isVisible := w.visible()
	dump := func(n *node) string {
		sum, sessions, err := views.SpaceDigest(n.Tx, space)
		n.must(err)
		all := fmt.Sprintf("%s\n%x of %d sessions", n.Dump(id), sum, sessions)
		if isVisible {
			all += enginetest.Marshal(w, n.Messages(id, session.Query{Model: true, Repair: true}))
		}
		return all
	}
	want := dump(first)
	for _, n := range w.nodes[1:] {
		if got := dump(n); got != want {
			w.Fatalf("%s shows\n%s\nand %s shows\n%s", first.name, want, n.name, got)
		}
	}
}

// checkPages reads the listing and the view for a model in small pages.
func (w *world) checkPages() {
	n, isVisible := w.visible()
	if !isVisible {
		return
	}
	size := 1 + len(w.ops)%4
	enginetest.PagesAgree(w, n.Replica, session.Query{Limit: size})
	enginetest.PagesAgree(w, n.Replica, session.Query{Limit: size, Repair: true})

	spoken := func(page []session.Message) []session.Message { // each page has the instructions before it
		return slices.DeleteFunc(page, func(m session.Message) bool {
			return m.Role == "system" || m.Role == "developer"
		})
	}
	var paged []session.Message
	for q, more := (session.Query{Model: true, Repair: true, Last: size}), true; more; more = q.Before != "" {
		page, next, err := modelview.Messages(n.Tx, space, id, q)
		n.must(err)
		n.must(enginetest.Strict(page))
		paged = append(spoken(page), paged...)
		q.Before = next
	}
	whole := spoken(n.Messages(id, session.Query{Model: true, Repair: true}))
	if got, want := enginetest.Marshal(w, paged), enginetest.Marshal(w, whole); got != want && len(whole) > 0 {
		w.Fatalf("pages of %d for a model make\n%s\nwant\n%s", size, got, want)
	}
}

// checkChanges reads the session's changes in small pages: from the beginning, and behind some version of the space.
func (w *world) checkChanges() {
	n, isVisible := w.visible()
	if !isVisible {
		return
	}
	var some vclock.Vector
	for origin, last := range n.held().All() {
		some = some.With(vclock.Dot{Origin: origin, Seq: vclock.Seq(w.rand.IntN(int(last) + 1))})
	}
	for _, since := range []vclock.Vector{{}, some} {
		var got, want []string
		for _, op := range w.ops {
			if !since.Covers(op.Dot) {
				want = append(want, op.Dot.String())
			}
		}
		cursor := since
		for more := true; more; {
			changes, next, err := views.Changes(n.Tx, space, id, cursor, 1+len(w.ops)%4)
			n.must(err)
			for _, c := range changes {
				got = append(got, c.Dot)
			}
			cursor, more = next, len(changes) > 0
		}
		slices.Sort(got)
		slices.Sort(want)
		if !slices.Equal(got, want) || !cursor.Includes(n.head().Vector) {
			w.Fatalf("the changes since %v are %v, and end at %v; want %v",
				session.DotsOf(since), got, session.DotsOf(cursor), want)
		}
	}
}

func (w *world) checkStrict(n *node) { enginetest.WholeAndStrict(w, n.Replica, id) }

func (w *world) checkModelAPIs() {
	for _, n := range w.nodes {
		w.checkStrict(n)
	}
	enginetest.ValidEverywhere(w, w.nodes[0].Replica, id)
}

func (w *world) checkConflicts(n *node) { enginetest.ConflictsEqualAScan(w, n.Replica) }

// checkConflictsAtEnd also checks that an erasure takes the session out of the index of conflicts.
func (w *world) checkConflictsAtEnd() {
	for _, n := range w.nodes {
		w.checkConflicts(n)
	}
	if first, isVisible := w.visible(); isVisible {
		erased := first.snapshot()
		_, err := erased.write(session.Command{Space: space, Session: id, Do: session.EraseSession{}})
		erased.must(err)
		w.checkConflicts(erased)
	}
}

// checkRebuildWithoutLog damages the head and the log of the session, and builds it again from its shuffled ops.
func (w *world) checkRebuildWithoutLog() {
	original := w.nodes[1]
	if original.head().Erased {
		return
	}
	n := original.snapshot()
	n.Tx.Broken[string(session.HeadKey(space, id))] = true
	n.Tx.Broken[string(session.LogKey(space, id, 1))] = true
	n.must(merge.RebuildFrom(n.Tx, space, id, func(yield func(vclock.Dot, error) bool) {
		for _, i := range w.rand.Perm(len(w.ops)) {
			if !yield(w.ops[i].Dot, nil) {
				return
			}
		}
	}))
	enginetest.Expect(w, []*enginetest.Replica{original.Replica, n.Replica}, id)
	index := string(session.ActivityPrefix(space))
	if got, want := n.KeysBelow(index), original.KeysBelow(index); len(got) != len(want) {
		w.Fatalf("the index of activity has %q, want %q", got, want)
	}
}

// checkCopy exports the session, and imports it elsewhere. A copy of a session with removals lacks the removed ops, and
// so what only those decide, such as the owner. It joins the edits of a message's metadata with those of its content.
// Texts and changes of labels need commands that only the importer sends. Of such sessions, the messages and the
// context must still be the same.
func (w *world) checkCopy() {
	n, isVisible := w.visible()
	if !isVisible || w.plan.has("forge-put", "forge-old", "forge-claim") {
		return
	}
	editsMetadata := slices.ContainsFunc(w.ops, func(op session.Op) bool {
		x, _ := op.Body.(session.Edit)
		return len(x.Metadata) > 0
	})
	if !n.head().HasRemovals() && !editsMetadata && !w.plan.has("type", "label", "ask", "turn", "ask-staff", "staff-reply") {
		enginetest.ComesInEqual(n.Replica, 1+len(w.ops)%5, 1+len(w.plan)%5)
		return
	}
	imported := enginetest.NewReplica(w, "imported")
	imported.Wall = n.now.Wall + 10_000
	for _, do := range enginetest.ImportsOf(w, enginetest.Copied(n.Replica, id, 0), len(w.ops)) {
		imported.Do(id, do)
	}
	w.checkLabelsOfCopy(n, imported)
	// See testdata/known/export-reorders-tree.txt.
	mayReorderTree := w.avoidsKnownFaults && n.head().Order() == session.Chat && len(n.head().Removals.Orders) > 0 && w.plan.has("import")
	contents := func(r *enginetest.Replica) (all []string) {
		for _, q := range []session.Query{{}, {Tree: true}, {Model: true}} {
			first := len(all)
			for _, m := range r.Messages(id, q) {
				all = append(all, fmt.Sprintln(m.Role, string(m.Content), m.Depth, m.At.UnixMilli()))
			}
			if q.Tree && mayReorderTree {
				slices.Sort(all[first:])
			}
		}
		return append(all, string(r.View(id).Context))
	}
	if got, want := contents(imported), contents(n.Replica); !slices.Equal(got, want) {
		w.Fatalf("the copy shows\n%v\nwant\n%v", got, want)
	}
}

// checkUpgrades stores the session as earlier releases did, and runs the migrations of those forms.
func (w *world) checkUpgrades() {
	n, isVisible := w.visible()
	if !isVisible {
		return
	}
	w.checkListOfSystemMessagesIsMade(n)
	// The releases that merged each try as a write of its own had no removals, no changes of labels and no gaps.
	if w.plan.has("retry") && !n.head().HasRemovals() && !w.plan.has("label", "ask", "ask-staff", "staff-reply", "turn", "erase-asker", "release", "vanish") {
		w.checkTriesAreMerged(n)
	}
}

func (w *world) checkListOfSystemMessagesIsMade(n *node) {
	old, head := n.snapshot(), n.head()
	head.Incomplete = true
	old.must(session.PutHead(old.Tx, space, id, head))
	_, err := session.ClearPrefix(old.Tx, session.NamedKey(space, id, session.RecSystem, ""), -1)
	old.must(err)
	_, err = migrate.CompleteHead(old.Tx, space, id)
	old.must(err)

	in := input{node: n, rand: w.rand}
	q := session.Query{Model: true, Repair: true, Last: len(w.ops) % 6}
	q.Before, q.After = in.pick("", in.anyMessage()), in.pick("", in.anyMessage())
	want, wantErr := modelview.Page(n.Tx, space, id, q)
	got, err := modelview.Page(old.Tx, space, id, q)
	a, b := enginetest.Marshal(w, got), enginetest.Marshal(w, want)
	if a != b || fmt.Sprint(err) != fmt.Sprint(wantErr) {
		w.Fatalf("after the migration, %+v gives\n%s, %v\nwant\n%s, %v", q, a, err, b, wantErr)
	}
}

func (w *world) checkTriesAreMerged(n *node) {
	old := enginetest.NewReplica(w, "old")
	for _, op := range w.ops { // each comes after its causes
		// While the record of its key is hidden, an op repeats no other.
		key := session.NamedKey(space, id, session.RecKey, op.Key)
		hidden := old.Tx.Values[string(key)]
		_, edits := op.Body.(session.TextEdit)
		hides := op.KeyIndex == 0 && hidden != nil && !edits
		if hides {
			n.must(old.Tx.Delete(key))
		}
		n.must(old.Apply(op, enginetest.Encode(w, &op)))
		if hides {
			n.must(old.Tx.Put(key, slices.Concat(hidden, old.Tx.Values[string(key)])))
		}
	}
	due, err := migrate.RetriedOps(old.Tx, space, id)
	n.must(err)
	for _, dot := range slices.Concat(due, due) { // a start may be interrupted
		n.must(merge.MergeRetried(old.Tx, space, dot))
	}
	enginetest.Expect(w, []*enginetest.Replica{n.Replica, old}, id)
}
