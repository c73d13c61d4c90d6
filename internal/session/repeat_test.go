package session

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/causeway-sync/causeway/conflict/text"
	"github.com/causeway-sync/causeway/vclock"
)

// sites are replicas with one clock, which have a session with a message and a text.
type sites struct {
	t    *testing.T
	rs   map[string]*replica
	wall uint64
	base vclock.Vector
}

func newSites(t *testing.T) *sites {
	s := &sites{t: t, rs: map[string]*replica{}}
	for _, name := range []string{"a", "b", "z"} {
		s.rs[name] = newReplica(t, name)
	}
	a := s.rs["a"]
	a.do("s", OpenSession{})
	a.do("s", Append{Messages: []Draft{{ID: "m", Role: "user", Content: []byte(`"first"`)}}})
	a.do("s", Move{To: "active"})
	s.base = a.do("s", insert("doc", 0, "buy .")).Version
	syncAll(a, s.rs["b"], s.rs["z"])
	s.wall = a.wall
	return s
}

// step is a request at a site under a key. Without an action the site takes in all that the site named by key has written.
type step struct {
	at, key string
	do      Action
}

func (s *sites) run(steps []step) {
	s.t.Helper()
	for _, st := range steps {
		r := s.rs[st.at]
		if st.do == nil {
			r.pull(s.rs[st.key], s.rs[st.key].origin, -1)
			continue
		}
		s.wall += 100
		r.wall = s.wall
		if _, err := r.keyed("s", st.key, st.do); err != nil {
			s.t.Fatalf("%T under %s at %s: %v", st.do, st.key, st.at, err)
		}
	}
}

// summary is what a replica shows of everything that a repeated write could change.
func summary(r *replica) string {
	doc := r.view("s")
	expiry := "never"
	if doc.ExpiresAt != nil {
		expiry = doc.ExpiresAt.Sub(doc.CreatedAt).Round(time.Hour).String()
	}
	var lost []string
	for _, c := range doc.Conflicts {
		for _, v := range c.Others {
			lost = append(lost, string(v.Value))
		}
	}
	return fmt.Sprintf("%s %s %s %q %s %v", doc.Context, doc.State, contents(r.messages("s", Query{})), r.text("s", "doc"), expiry, lost)
}

func patch(json string) Action { return PatchContext{Patch: []byte(json)} }

func adjustment(kind ChangeKind, path, value string) Action {
	if kind == CounterAdd {
		return AdjustContext{Changes: []Adjustment{{Path: path, By: 5}}}
	}
	return AdjustContext{Changes: []Adjustment{{Kind: kind, Path: path, Value: []byte(value)}}}
}

func typing(edits ...text.Edit) Action { return EditText{Name: "doc", Edits: edits} }

// TestRepeatedWriteHasOneEffect sends a request to two sites that are apart, and then overrides it at one of them.
// The result is that of a request which was sent once, whichever site overrides it and whichever op comes first.
func TestRepeatedWriteHasOneEffect(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		retried, later Action
		want           string
	}{
		"value":   {patch(`{"address":"old"}`), patch(`{"address":"new"}`), `{"address":"new"} active first "buy ." never []`},
		"removal": {patch(`{"address":"old"}`), patch(`{"address":null}`), `{} active first "buy ." never []`},
		"element": {adjustment(SetInsert, "/cart", `"tv"`), adjustment(SetRemove, "/cart", `"tv"`), `{} active first "buy ." never []`},
		"set":     {adjustment(SetInsert, "/cart", `"tv"`), patch(`{"cart":1}`), `{"cart":1} active first "buy ." never []`},
		"counter": {adjustment(CounterAdd, "/n", ""), patch(`{"n":null}`), `{} active first "buy ." never []`},
		"state":   {Move{To: "paused"}, Move{To: "active"}, `{} active first "buy ." never []`},
		"expiry":  {SetExpiry{In: 9 * time.Hour}, SetExpiry{In: time.Hour}, `{} active first "buy ." 1h0m0s []`},
		"edit": {EditMessage{ID: "m", Content: []byte(`"old"`), Metadata: []byte(`{"v":1}`)},
			EditMessage{ID: "m", Content: []byte(`"new"`), Metadata: []byte(`{"v":2}`)}, `{} active new "buy ." never []`},
		"text": {typing(text.Edit{Pos: 4, Ins: "a big tv"}), typing(text.Edit{Pos: 6, Del: 4}), `{} active first "buy a tv." never []`},
	} {
		for _, steps := range [][]step{
			{{"a", "k", c.retried}, {"a", "l", c.later}, {"z", "k", c.retried}},
			{{"a", "k", c.retried}, {"z", "k", c.retried}, {"z", "l", c.later}},
			{{"z", "k", c.retried}, {"a", "k", c.retried}, {"b", "a", nil}, {"b", "l", c.later}},
			{{"a", "k", c.retried}, {"z", "k", c.retried}, {"b", "k", c.retried}, {"b", "z", nil}, {"z", "l", c.later}},
		} {
			s := newSites(t)
			s.run(steps)
			rs := []*replica{s.rs["a"], s.rs["b"], s.rs["z"]}
			syncAll(rs...)
			expect(t, rs, "s")
			if got := summary(rs[0]); got != c.want {
				t.Errorf("%s, %d steps from %s: the sites show %s, want %s", name, len(steps), steps[0].at, got, c.want)
			}
		}
	}
}

// TestWhatARetryReplaces: a retry replaces what is older than its first try, and nothing newer.
func TestWhatARetryReplaces(t *testing.T) {
	t.Parallel()
	x, y := patch(`{"v":"x"}`), patch(`{"v":"y"}`)
	put, take := adjustment(SetInsert, "/cart", `"tv"`), adjustment(SetRemove, "/cart", `"tv"`)
	for name, c := range map[string]struct {
		steps []step
		want  string
	}{
		"an older value":         {[]step{{"z", "y", y}, {"a", "x", x}, {"z", "x", x}}, `{"v":"x"} []`},
		"a newer value":          {[]step{{"a", "x", x}, {"z", "y", y}, {"z", "x", x}}, `{"v":"y"} ["x"]`},
		"an older element":       {[]step{{"z", "p", put}, {"a", "t", take}, {"z", "t", take}}, `{} []`},
		"a newer element":        {[]step{{"a", "t", take}, {"z", "p", put}, {"z", "t", take}}, `{"cart":["tv"]} []`},
		"retries in other order": {[]step{{"a", "x", x}, {"a", "y", y}, {"z", "y", y}, {"z", "x", x}}, `{"v":"y"} []`},
		"leaves of one site": {[]step{{"z", "y", patch(`{"v":{"w":1}}`)}, {"a", "x", patch(`{"v":null}`)}, {"z", "x", patch(`{"v":null}`)}},
			`{} []`},
	} {
		s := newSites(t)
		s.run(c.steps)
		rs := []*replica{s.rs["a"], s.rs["b"], s.rs["z"]}
		syncAll(rs...)
		expect(t, rs, "s")
		if got := strings.Replace(summary(rs[0]), ` active first "buy ." never`, "", 1); got != c.want {
			t.Errorf("%s: the sites show %s, want %s", name, got, c.want)
		}
	}
}

// TestHiddenWordsGoWithTheNextEdit: the op of the next edit deletes the words that were hidden, so it means the same
// to a node that hides nothing. A client whose base had hidden words is brought to the node's text.
func TestHiddenWordsGoWithTheNextEdit(t *testing.T) {
	t.Parallel()
	s := newSites(t)
	word := typing(text.Edit{Pos: 4, Ins: "a big tv"})
	s.run([]step{{"a", "k", word}, {"z", "k", word}, {"z", "l", typing(text.Edit{Pos: 6, Del: 4})}})
	a, z := s.rs["a"], s.rs["z"]
	syncAll(a, z)
	base := Vec(t, a)
	a.do("s", typing(text.Edit{Pos: 8, Ins: " today"}))
	o, err := openText(a.tx, nil, textKey{space, "s", "doc"})
	if want := "buy a tv today."; err != nil || o.doc.String() != want {
		t.Fatalf("the document has %q, %v; want %q", o.doc.String(), err, want)
	}
	late := &writer{at: a}
	cmd := Command{Session: "s", Do: EditText{Name: "doc", Base: &base, Edits: []text.Edit{{Pos: 6, Ins: "new "}}}}
	if err := late.send(cmd, "buy a tv."); err != nil || late.text != "buy a new tv today." {
		t.Errorf("an edit of the version with hidden words gives %q, %v", late.text, err)
	}
	syncAll(a, z)
	expect(t, []*replica{a, z}, "s")
}

// TestOldNodeKeepsHiddenWords: a node of release 0.2.0 hides nothing. Its next edit counts the deleted words and keeps them, so
// upgraded nodes must show them too.
func TestOldNodeKeepsHiddenWords(t *testing.T) {
	t.Parallel()
	s := newSites(t)
	word := typing(text.Edit{Pos: 4, Ins: "a big tv"})
	s.run([]step{{"a", "k", word}, {"z", "k", word}, {"z", "l", typing(text.Edit{Pos: 6, Del: 4})}})
	a, z := s.rs["a"], s.rs["z"]
	syncAll(a, z)
	if kept := a.hostile(Vec(t, a), text.Edit{Pos: 100, Ins: "nowhere"}); len(kept) > 0 || a.text("s", "doc") != "buy a tv." {
		t.Fatalf("an op that does not fit keeps %q and leaves %q", string(kept), a.text("s", "doc"))
	}
	kept := a.hostile(Vec(t, a), text.Edit{Pos: 12, Ins: " today"})
	syncAll(a, z)
	if got, want := sameText(t, "doc", a, z), "buy a big tv today."; got != want || !slices.Contains(kept, 'g') {
		t.Errorf("the op keeps %q and leaves %q, want %q", string(kept), got, want)
	}
}

// TestDeleteOfWithdrawnWords: a client still has the text of the second site, which has taken in the first op since.
func TestDeleteOfWithdrawnWords(t *testing.T) {
	t.Parallel()
	s := newSites(t)
	word := typing(text.Edit{Pos: 4, Ins: "a big tv"})
	s.run([]step{{"a", "k", word}, {"z", "k", word}})
	z := s.rs["z"]
	base := Vec(t, z)
	syncAll(s.rs["a"], z)
	late := &writer{at: z}
	cmd := Command{Session: "s", Do: EditText{Name: "doc", Base: &base, Edits: []text.Edit{{Pos: 6, Del: 4}}}}
	if err := late.send(cmd, "buy a big tv."); err != nil || late.text != "buy a tv." {
		t.Errorf("the edit gives %q, %v", late.text, err)
	}
}

// TestRepeatedClaimIsOneClaim: taking over one of the two ops of a claim takes over the claim.
func TestRepeatedClaimIsOneClaim(t *testing.T) {
	t.Parallel()
	s := newSites(t)
	claim := ClaimTool{Tool: "pay", By: "first"}
	s.run([]step{{"a", "k", claim}, {"z", "k", claim}})
	a, z := s.rs["a"], s.rs["z"]
	held, err := ToolOf(z.tx, space, "s", claim)
	if err != nil {
		t.Fatal(err)
	}
	s.run([]step{{"z", "l", ClaimTool{Tool: "pay", By: "second", Over: &held.Claim.dot}}})
	syncAll(a, z)
	got, err := ToolOf(a.tx, space, "s", claim)
	if err != nil || got.Claim.By != "second" || len(got.Others) != 1 || len(a.view("s").Conflicts) > 0 {
		t.Errorf("the call is %+v, %v, with conflicts %+v", got, err, a.view("s").Conflicts)
	}
}

// TestFollowersGetARepeatedWriteOnce follows from the beginning, and goes on at the other site.
func TestFollowersGetARepeatedWriteOnce(t *testing.T) {
	t.Parallel()
	s := newSites(t)
	for _, at := range []string{"a", "z"} {
		s.run([]step{{at, "m", Append{Messages: []Draft{say("1"), say("2")}}}, {at, "p", patch(`{"v":1}`)},
			{at, "i", adjustment(CounterAdd, "/n", "")}, {at, "t", typing(text.Edit{Ins: "x"})}, {at, "s", Move{To: "paused"}}})
	}
	a, z := s.rs["a"], s.rs["z"]
	atA := Vec(t, a)
	syncAll(a, z)
	const once, again = "message message context adjust text transition ", "repeat repeat repeat repeat repeat repeat "
	for _, r := range []*replica{a, z} {
		for since, want := range map[*vclock.Vector]string{&s.base: once + again, &atA: again} {
			var got strings.Builder
			for next, more := *since, true; more; {
				var page []Change
				var err error
				if page, next, more, err = ChangesWithin(r.tx, space, "s", next, Bounds{Count: 5}); err != nil {
					t.Fatal(err)
				}
				for _, c := range page {
					got.WriteString(c.Type + " ")
					if repeat := c.Type == ChangeRepeat; repeat != (c.Repeats != "") || repeat && (c.Key != "" || c.Message != nil) {
						t.Errorf("change %+v", c)
					}
				}
			}
			if got.String() != want {
				t.Errorf("at %s since %v: %s, want %s", r.origin, since, got.String(), want)
			}
		}
	}
}

// TestRepeatsFollowTheRule draws requests, retries at other replicas and partial exchanges. It compares the stored
// items with the rule of repeatmerge.go, worked out from all ops at once.
func TestRepeatsFollowTheRule(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(rt *rapid.T) {
		h := &history{t: rt}
		for i := range 3 {
			r := newReplica(t, fmt.Sprintf("n%d", i))
			r.wall += uint64(rapid.IntRange(0, 100).Draw(rt, "skew"))
			h.rs = append(h.rs, r)
		}
		h.rs[0].do("s", OpenSession{})
		h.rs[0].do("s", Append{Messages: []Draft{{ID: "m", Role: "user", Content: []byte(`"m"`)}}})
		syncAll(h.rs...)
		var sent []Command
		for range rapid.IntRange(1, 40).Draw(rt, "steps") {
			r := rapid.SampledFrom(h.rs).Draw(rt, "replica")
			r.wall += uint64(rapid.IntRange(0, 40).Draw(rt, "wait"))
			switch kind := rapid.IntRange(0, 5).Draw(rt, "kind"); {
			case kind == 0:
				of := rapid.SampledFrom(h.rs).Draw(rt, "of")
				r.pull(of, of.origin, rapid.IntRange(1, 6).Draw(rt, "limit"))
			case kind < 3 && len(sent) > 0:
				_, _ = r.try(rapid.SampledFrom(sent).Draw(rt, "retry")) // a refusal is fine
			default:
				cmd := Command{Session: "s", Key: h.value(), Do: h.itemAction()}
				sum := sha256.Sum256([]byte(cmd.Key))
				cmd.Request = Digest(sum[:16])
				sent = append(sent, cmd)
				_, _ = r.try(cmd)
			}
		}
		syncAll(h.rs...)
		h.equal()
		for _, r := range h.rs {
			if got, want := storedItems(rt, r), h.itemsByTheRule(); !slices.Equal(got, want) {
				rt.Fatalf("%s has the items\n%s\nwant\n%s", r.origin, strings.Join(got, "\n"), strings.Join(want, "\n"))
			}
		}
		h.upgraded()
		h.rebuilt()
	})
}

// upgraded applies all ops as an earlier version did, and checks that the upgrade makes the same session of that.
func (h *history) upgraded() {
	from, old := h.rs[0], newReplica(h.rs[0].tb, "old")
	for dot, err := range Uncovered(from.tx, space, "s", vclock.Vector{}) {
		if err != nil {
			h.t.Fatal(err)
		}
		// With its key hidden, an op repeats none. The key is noted afterwards.
		op := h.op(from, dot)
		key := string(namedKey(space, "s", recKey, op.Key))
		known, err := commandsAt(old.tx, space, "s", op.Key)
		if err == nil && len(known) > 0 {
			err = old.tx.Delete([]byte(key))
		}
		if err == nil {
			err = old.apply(op, from.feeds[dot.Origin][dot.Seq-1])
		}
		if err == nil {
			err = (&applier{tx: old.tx, m: &meta{}, op: &op}).remember(known)
		}
		if err != nil {
			h.t.Fatal(err)
		}
	}
	due, err := Retried(old.tx, space, "s")
	for _, dot := range slices.Concat(due, due) { // a start may be interrupted
		err = errors.Join(err, MergeRetried(old.tx, space, dot))
	}
	if got, want := old.dump("s"), from.dump("s"); err != nil || got != want || old.digest("s") != from.digest("s") {
		h.t.Fatalf("after the upgrade: %v\n%s\nwant\n%s", err, got, want)
	}
}

func (h *history) itemAction() Action {
	pick := func(list ...string) string { return rapid.SampledFrom(list).Draw(h.t, "pick") }
	switch rapid.IntRange(0, 7).Draw(h.t, "action") {
	case 0, 1:
		return patch(fmt.Sprintf(pick(`{"a":%s}`, `{"a":{"b":%s}}`, `{"n":%s}`, `{"a":%s,"t":null}`), pick(h.value(), "null")))
	case 2:
		return adjustment(CounterAdd, "/n", "")
	case 3:
		return adjustment(SetInsert, "/t", pick("1", "2"))
	case 4:
		return adjustment(SetRemove, "/t", pick("1", "2"))
	case 5:
		return EditMessage{ID: "m", Content: []byte(h.value()), Metadata: []byte(pick("", "{}"))}
	case 6:
		return SetExpiry{In: time.Duration(rapid.IntRange(1, 3).Draw(h.t, "hours")) * time.Hour}
	}
	return Move{To: pick("active", "paused", "ended", "reopened")}
}

// itemsByTheRule lists the items that no write has cleared which follows theirs.
func (h *history) itemsByTheRule() (items []string) {
	r := h.rs[0]
	writes := map[string]write{}
	for origin, feed := range r.feeds {
		for i := range feed {
			if op := h.op(r, vclock.Dot{Origin: origin, Seq: vclock.Seq(i + 1)}); op.Key != "" {
				writes[op.Key] = writeOf(&op, writes[op.Key])
			}
		}
	}
	for key, v := range writes {
		fills, _ := cellsOf(v.merged().Body)
	cells:
		for _, c := range fills {
			for other, w := range writes {
				if _, clears := cellsOf(w.merged().Body); other != key && cleared(c, clears) && w.follows(v) {
					if v.follows(w) {
						h.t.Fatalf("%s and %s follow each other", key, other)
					}
					continue cells
				}
			}
			items = append(items, fmt.Sprint(c, v[0].Dot))
		}
	}
	slices.Sort(items)
	return items
}

func storedItems(t *rapid.T, r *replica) (items []string) {
	m, err := metaAt(r.tx, space, "s")
	if err != nil {
		t.Fatal(err)
	}
	l, err := leavesAt(r.tx, space, "s", m)
	e, err2 := editsAt(r.tx, space, "s", "m")
	if err != nil || err2 != nil {
		t.Fatal(err, err2)
	}
	add := func(c cell, dot vclock.Dot) { items = append(items, fmt.Sprint(c, dot)) }
	for path, reg := range l.registers {
		for _, v := range reg.Values {
			add(cell{kind: recRegister, name: path}, v.Dot)
		}
	}
	for path, counter := range l.counters {
		for _, a := range counter.Additions {
			add(cell{kind: recCounter, name: path}, a.Dot)
		}
	}
	for path, set := range l.sets {
		for _, element := range set.Elements {
			for _, dot := range element.Dots {
				add(cell{recSet, path, string(element.Value)}, dot)
			}
		}
	}
	for _, v := range e.content.Values {
		add(cell{recEdits, "m", partContent}, v.Dot)
	}
	for _, v := range e.metadata.Values {
		add(cell{recEdits, "m", partMetadata}, v.Dot)
	}
	for _, move := range m.life.Moves {
		add(cell{kind: recMeta, part: partState}, move.Dot)
	}
	for _, d := range m.deadlines {
		add(cell{kind: recMeta, part: partDeadline}, d.dot)
	}
	slices.Sort(items)
	return items
}

// BenchmarkRepeats takes in a site's retries of n patches of one leaf, all made while the two sites were apart.
func BenchmarkRepeats(b *testing.B) {
	for _, n := range []int{10, 100, 1000} {
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			for b.Loop() {
				b.StopTimer()
				x, z := newReplica(b, "a"), newReplica(b, "z")
				x.do("s", OpenSession{})
				syncAll(x, z)
				for _, r := range []*replica{x, z} {
					for i := range n {
						if _, err := r.keyed("s", fmt.Sprint(i), patch(fmt.Sprintf(`{"v":%d}`, i))); err != nil {
							b.Fatal(err)
						}
					}
				}
				b.StartTimer()
				z.pull(x, x.origin, -1)
			}
		})
	}
}
