package search

import (
	"encoding/json"
	"errors"
	"fmt"
	"iter"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
	"google.golang.org/protobuf/encoding/protowire"
	"pgregory.net/rapid"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/merge"
	"github.com/causeway-sync/causeway/internal/session/retention"
	"github.com/causeway-sync/causeway/internal/store/memstore"
	"github.com/causeway-sync/causeway/protocol/replica"
)

const space = "shop"

// site is a node's store in memory.
type site struct {
	rapid.TB
	mem   *memstore.Mem
	rep   *replica.Replica
	wall  uint64
	now   time.Time // see [Source].Now
	reads int
}

func newSite(t rapid.TB) *site {
	s := &site{TB: t, mem: memstore.New(), wall: 1e12}
	s.must(s.mem.View(func(r session.Reader) (err error) {
		s.rep, err = replica.Open(r, "edge~00000000")
		return err
	}))
	return s
}

func (s *site) must(err error) {
	s.Helper()
	if err != nil {
		s.Fatal(err)
	}
}

func (s *site) do(id string, action session.Action) (w session.Written) {
	s.wall += 5000
	s.must(s.mem.Bulk(func(tx session.Tx) (err error) {
		w, err = s.rep.Write(tx, replica.Now{Wall: s.wall}, session.Command{Space: space, Session: id, Do: action})
		return err
	}))
	return w
}

func quoted(text string) []byte {
	b, _ := json.Marshal(text) // a string always encodes
	return b
}

func say(texts ...string) (a session.Append) {
	for _, text := range texts {
		a.Messages = append(a.Messages, session.Draft{Role: "user", Content: quoted(text)})
	}
	return a
}

func (s *site) talk(id string, texts ...string) {
	s.do(id, session.OpenSession{Labels: map[string]string{"user": id}})
	s.do(id, say(texts...))
}

func (s *site) prepare(stale Stale) (u *Update) {
	s.must(s.mem.Update(func(tx session.Tx) error { return Begin(tx, space, stale) }))
	s.must(s.mem.View(func(r session.Reader) (err error) {
		u, err = (&Source{Reader: r, Space: space, Now: s.now}).Prepare(stale.Session)
		return err
	}))
	return u
}

func (s *site) index(all ...Stale) {
	for _, stale := range all {
		for more := true; more; stale.Anew = false {
			u := s.prepare(stale)
			s.must(s.mem.Bulk(u.Commit))
			more = u.More
		}
	}
}

func (s *site) hasRecords(id string) bool {
	return s.mem.Pick(session.SearchPrefix(space, id), rand.New(rand.NewPCG(1, 1))) != nil
}

type counting struct {
	session.Reader
	reads *int
}

func (c counting) Get(key []byte) ([]byte, error) {
	*c.reads++
	return c.Reader.Get(key)
}

func (c counting) Scan(prefix, from []byte, reverse bool) iter.Seq2[session.Entry, error] {
	return func(yield func(session.Entry, error) bool) {
		for e, err := range c.Reader.Scan(prefix, from, reverse) {
			*c.reads++
			if !yield(e, err) {
				return
			}
		}
	}
}

// searchAfter runs a query in a call that has done some work already.
func (s *site) searchAfter(work int64, q Query) (a Answer) {
	s.must(q.Check())
	s.reads = 0
	s.must(s.mem.View(func(r session.Reader) error {
		held, err := replica.Vector(r, space)
		if err == nil {
			a, err = (&Space{Reader: counting{r, &s.reads}, Space: space, Now: s.now, work: work, Held: held}).Run(q)
		}
		return err
	}))
	return a
}

func (s *site) search(q Query) Answer { return s.searchAfter(0, q) }

func snippets(a Answer) (all []string) {
	for _, hit := range a.Hits {
		all = append(all, hit.Snippet)
	}
	return all
}

func TestMatches(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ text, query, marked string }{
		{"😀 Café", "cafe", "Café"}, {"Café", "cafe\u0301", "Café"}, {"Cafe\u0301!", "CAFÉ", "Cafe\u0301"}, {"die Straße", "strasse", "Straße"},
		{"ＡＢＣ１２３", "abc123", "ＡＢＣ１２３"}, {"ｶﾀｶﾅ", "カタカナ", "ｶﾀｶﾅ"}, {"ｶﾞｽ", "ガス", "ｶﾞｽ"}, {"我在北京用iPhone拍", "京 phone", "京Phone"},
		{"ΟΔΌΣ", "οδος", "ΟΔΌΣ"}, {"İzmir", "izmir", "İzmir"}, {"\u1112\u1161\u11ab글", "한", "\u1112\u1161\u11ab"}, {"Йод", "йод", "Йод"},
		{"a red\n\u00a0kettle", `"red kettle"`, "red\n\u00a0kettle"}, {strings.Repeat("é", 200) + "x" + strings.Repeat("ß", 200), "x", "x"},
		{"O’Brien", "O'Brien", "O’Brien"}, {"O'Brien", "‘O’Brien’,", "O'Brien"}, {"мʼята", "м'ята", "мʼята"}, {"ŉ", "'n", "ŉ"},
		{"a kettle", "¿(kettle)?", "kettle"}, {"red kettle", "“red” – kettle ?", "redkettle"}, {"水壶坏了", "水壶？", "水壶"}, {"why??", "??", "??"},
		{"a kettle", `"kettle?"`, ""}, {"C or C#", "c#?", "C#"}, {"env .env", ".env.", ".env"}, {"5 -5%", "-5%", "-5%"},
		{"Isıtıcı", "ısıtıcı", "Isıtıcı"}, {"kapısı kırık.", "KIRIK", "kırık"}, {"IŞIK", "ışık", "IŞIK"}, {"が", "か", ""},
		{"no. AB\u20114711", "AB-4711", "AB\u20114711"}, {"AB-4711", "ab–4711", "AB-4711"}, {"\u22125 °C", "-5", "\u22125"}, {"AB4711", "AB-4711", ""},
		{"\ufeffein\u00ad Wasser\u00adkocher\u200b!", "Wasserkocher", "Wasser\u00adkocher"}, {"kettle", "ket\u200btle \u2060", "kettle"},
		{"red \u200b kettle", `"red kettle"`, "red \u200b kettle"}, {"I \u2764\ufe0f tea", "\u2764", "\u2764"},
		{"Łódź", "lodz", "Łódź"}, {"ガス", "カス", ""}, {"йод", "иод", ""}, {"ข้าว", "ขาว", ""}, {"kettle red", `"red kettle`, ""},
	} {
		s, marked := newSite(t), ""
		s.talk("s", c.text)
		for _, hit := range s.search(Query{Query: c.query}).Hits {
			for _, r := range hit.Ranges {
				marked += string([]rune(hit.Snippet)[r[0]:r[1]])
			}
		}
		if marked != c.marked {
			t.Errorf("%q in %q marks %q, want %q", c.query, c.text, marked, c.marked)
		}
	}
}

func TestEveryMatchHasASnippet(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		text := rapid.StringN(1, 400, -1).Filter(func(text string) bool { return len(Fold(text)) > 0 }).Draw(t, "text")
		folded := []rune(string(Fold(text)))
		from := rapid.IntRange(0, len(folded)-1).Draw(t, "from")
		term := []byte(string(folded[from:rapid.IntRange(from+1, len(folded)).Draw(t, "to")]))
		part, ranges := snippet(text, [][]byte{term}, []int{1})
		if len(ranges) == 0 || ranges[len(ranges)-1][1] > utf8.RuneCountInString(part) || !strings.Contains(text, strings.Trim(part, "…")) {
			t.Fatalf("%q has the ranges %v for %q", part, ranges, term)
		}
	})
}

// Whenever records are made, damaged or dropped, the pages have exactly the messages that a plain loop finds.
func TestRecordsChangeNoAnswer(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		s, texts, pending := newSite(t), map[string]string{}, (*Update)(nil)
		var ids []string
		s.talk("a", "-")
		s.talk("b", "-")
		name, term := rapid.SampledFrom([]string{"a", "b"}), rapid.SampledFrom([]string{"tea", "kettle", "lid"})
		text := rapid.Custom(func(t *rapid.T) string {
			return term.Draw(t, "word") + strings.Repeat(".", rapid.SampledFrom([]int{0, 0, smallBytes, chunkBytes / 2}).Draw(t, "padding"))
		})
		t.Repeat(map[string]func(*rapid.T){
			"append": func(t *rapid.T) {
				id, said := name.Draw(t, "session"), rapid.SliceOfN(text, 1, 3).Draw(t, "texts")
				for i, op := range s.do(id, say(said...)).Ops {
					ids = append(ids, id+session.MessageID(&op))
					texts[ids[len(ids)-1]] = said[i]
				}
			},
			"change": func(t *rapid.T) {
				switch id := rapid.SampledFrom(append(ids, "")).Draw(t, "message"); {
				case texts[id] == "":
				case rapid.Bool().Draw(t, "redact"):
					delete(texts, id)
					s.do(id[:1], session.RedactMessage{ID: id[1:]})
				default:
					texts[id] = text.Draw(t, "text")
					s.do(id[:1], session.EditMessage{ID: id[1:], Content: quoted(texts[id])})
				}
			},
			"index": func(t *rapid.T) {
				if pending != nil {
					s.must(s.mem.Bulk(pending.Commit))
				}
				pending = s.prepare(Stale{Session: name.Draw(t, "session")})
			},
			"harm": func(t *rapid.T) {
				id, random := name.Draw(t, "session"), rand.New(rand.NewPCG(rapid.Uint64().Draw(t, "seed"), 1))
				if key := s.mem.Pick(session.SearchPrefix(space, id), random); key != nil && random.IntN(3) == 0 {
					s.mem.Rot(key, random)
				} else if random.IntN(3) == 0 {
					s.must(s.mem.Bulk(func(tx session.Tx) error { return merge.Rebuild(tx, space, id) }))
				}
			},
			"search": func(t *rapid.T) {
				q := Query{Query: term.Draw(t, "term"), Limit: rapid.IntRange(1, 4).Draw(t, "limit")}
				var got []string
				for more := true; more; more = q.After != "" {
					a := s.search(q)
					for _, hit := range a.Hits {
						got = append(got, hit.Session+hit.Message)
					}
					q.After = a.Next
					if !a.Complete || a.Next != "" && len(a.Hits) != q.Limit {
						t.Fatalf("%d hits before the end, omitted %v", len(a.Hits), a.Omitted)
					}
				}
				want := slices.DeleteFunc(slices.Clone(ids), func(id string) bool { return !strings.Contains(texts[id], q.Query) })
				slices.Sort(got)
				if !slices.Equal(got, slices.Sorted(slices.Values(want))) {
					t.Fatalf("found %v, want %v", got, want)
				}
			},
		})
	})
}

func TestDamagedRecordsAreMadeAgain(t *testing.T) {
	t.Parallel()
	s, q := newSite(t), Query{Query: "absent"}
	s.talk("s", slices.Repeat([]string{strings.Repeat("tea ", 50)}, 1000)...)
	s.index(s.search(q).Stale...)
	s.mem.Rot(session.SearchKey(space, "s", 1), rand.New(rand.NewPCG(1, 1)))
	s.index(s.search(q).Stale...)
	if a := s.search(q); s.reads > 20 || a.Stale != nil {
		t.Errorf("1,000 messages took %d reads; stale: %v", s.reads, a.Stale)
	}
}

func TestErasureDuringAnUpdateLeavesNoRecord(t *testing.T) {
	t.Parallel()
	for _, purges := range []bool{false, true} {
		s := newSite(t)
		s.talk("s", "secret")
		u := s.prepare(Stale{Session: "s"})
		s.do("s", session.EraseSession{})
		if purges {
			s.must(s.mem.Update(func(tx session.Tx) error { _, err := merge.Purge(tx, space, "s", 100); return err }))
		}
		s.must(s.mem.Update(u.Commit))
		s.index(Stale{Session: "s"})
		if s.hasRecords("s") || len(s.search(Query{Query: "secret"}).Hits) > 0 {
			t.Errorf("purged %t: the erased text is there", purges)
		}
	}
}

func TestOmissions(t *testing.T) {
	t.Parallel()
	s, q := newSite(t), Query{Query: "kettle"}
	s.talk("old", slices.Repeat([]string{strings.Repeat("kettle ", 20)}, 10)...)
	s.talk("new", "a kettle")
	first := s.searchAfter(Budget-2*sessionWork, q)
	if rest := s.search(Query{Query: q.Query, After: first.Next}); fmt.Sprint(first.Omitted, len(first.Hits), len(rest.Hits)) != "[budget] 1 10" {
		t.Errorf("at the end of the budget: %+v, and then %d hits", first, len(rest.Hits))
	}
	s.index(Stale{Session: "old"})
	s.must(s.mem.Update(func(tx session.Tx) error {
		version, err := session.Vector(tx, space, "old")
		_, failed := retention.Shed(tx, space, "old", version, s.wall, 100)
		return errors.Join(err, failed)
	}))
	if s.hasRecords("old") {
		t.Error("the text stays although the messages were left at the core")
	}
	for range 2 { // without records, and with them
		a := s.search(q)
		s.index(a.Stale...)
		if a.Complete || fmt.Sprint(a.Omitted, snippets(a)) != "[history_away] [a kettle]" {
			t.Errorf("with history at the core: %+v", a)
		}
	}
}

func TestOtherSessionsChangeNeitherAnswerNorCost(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.must(s.mem.Update(session.LabelsNoted))
	s.talk("ann", "a kettle", "the kettle's lid")
	own := Query{Query: "kettle", Limit: 2, Readable: func(id string) bool { return id == "ann" }}
	labelled := Query{Query: "kettle", Label: "user=ann"}
	want := s.search(own)
	s.search(labelled)
	reads := s.reads
	for i := range 200 {
		s.talk(fmt.Sprint("other-", i), "kettle kettle")
	}
	if got := s.search(own); len(got.Hits) != 2 || !reflect.DeepEqual(got.Hits, want.Hits) || got.Next != "" {
		t.Errorf("beside others: %+v, alone: %+v", got, want)
	}
	s.search(labelled)
	if s.reads != reads {
		t.Errorf("a label takes %d reads beside others, and %d alone", s.reads, reads)
	}
	own.After = s.search(Query{Query: "kettle", Limit: 1, Session: "ann"}).Next
	own.Readable = func(string) bool { return false }
	if len(s.search(own).Hits) > 0 {
		t.Error("the cursor of another client opens its session")
	}
}

func TestQueries(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.talk("ann", "the kettle leaks", "the lid too", "水壶坏了")
	claim := s.do("ann", session.ClaimTool{Tool: "pay", By: "till"}).Ops[0]
	s.do("ann", session.CompleteTool{Claim: claim.Dot, Result: quoted("refunded")})
	s.talk("bob", "the lid")
	s.do("bob", session.Append{Messages: []session.Draft{{Role: "checkpoint", Content: quoted("a copy of the lid")}}})
	s.talk("gone", "the lid")
	s.do("gone", session.ExpireSession{})
	for want, q := range map[string]Query{
		"[the lid too the kettle leaks]": {Query: "kettle lid"},
		"[the lid the lid too]":          {Query: "lid absent", Match: MatchAny},
		"[the kettle leaks]":             {Query: "And the kettle?", Match: MatchAny, Order: ByRelevance, Limit: 1},
		"[水壶坏了]":                         {Query: "我的水壶呢？", Match: MatchAny},
		"[refunded]":                     {Query: "e", Roles: []string{"tool"}},
		"[the lid]":                      {Query: "lid", From: claim.Stamp.Time()},
		"[the lid too]":                  {Query: "lid", Until: claim.Stamp.Time()},
		"[]":                             {Query: "lid", Session: "bob", Label: "user=ann"},
	} {
		if got := fmt.Sprint(snippets(s.search(q))); got != want {
			t.Errorf("%+v finds %s, want %s", q, got, want)
		}
	}
	if hit := s.search(Query{Query: "too", Around: 2}).Hits[0]; len(hit.Before) != 1 || len(hit.After) != 1 || hit.Before[0].Text != "the kettle leaks" {
		t.Errorf("neighbours: %+v", hit)
	}
	q := Query{Query: "lid", Limit: 1}
	q.After = s.search(q).Next
	s.do("ann", say("now in front"))
	if fmt.Sprint(snippets(s.search(q))) != "[the lid too]" {
		t.Error("a session that was written to between two pages is missed")
	}
}

func TestRedactionHidesTheResultInTheLedger(t *testing.T) {
	t.Parallel()
	for _, id := range []string{"call", "result"} {
		s, q := newSite(t), Query{Query: "secret"}
		s.talk("s", "-")
		s.do("s", session.Append{Messages: []session.Draft{{ID: "call", Role: "assistant", ToolCalls: []byte(`[{"id":"c","name":"pay"}]`)}}})
		s.do("s", session.CompleteTool{Claim: s.do("s", session.ClaimTool{Call: "c", By: "till"}).Ops[0].Dot, Result: quoted("secret")})
		s.do("s", session.Append{Messages: []session.Draft{{ID: "result", Role: "tool", ToolCallID: "c", Content: quoted("paid")}}})
		before := s.search(q)
		s.index(before.Stale...)
		s.do("s", session.RedactMessage{ID: id})
		if len(before.Hits) != 1 || len(s.search(q).Hits) != 0 {
			t.Errorf("%d hits before the redaction of the %s, and then %v", len(before.Hits), id, snippets(s.search(q)))
		}
	}
}

func TestDamagedSessionIsOmitted(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.talk("a", "green tea")
	s.talk("b", "black tea")
	s.mem.Rot(session.OpKey(space, s.rep.Origin(), 4), rand.New(rand.NewPCG(1, 1)))
	if a := s.search(Query{Query: "tea"}); fmt.Sprint(a.Omitted, snippets(a)) != "[record_damaged] [green tea]" || a.Damage == nil {
		t.Errorf("got %+v", a)
	}
}

func TestExceptRoles(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.talk("s", "my kettle")
	s.do("s", session.Append{Messages: []session.Draft{{Role: "system", Content: quoted("You sell kettles.")}}})
	if got := fmt.Sprint(snippets(s.search(Query{Query: "kettle", ExceptRoles: []string{"system"}}))); got != "[my kettle]" {
		t.Errorf("without the role system: %s", got)
	}
}

func TestSnippetShowsTheBestMatch(t *testing.T) {
	t.Parallel()
	const best = "The kettle has the serial number KX-4471."
	for gap := range 30 {
		s, filler := newSite(t), strings.Repeat("Мы переехали. ", gap)
		s.talk("s", "What is up with my kettle? "+filler+best+filler+" Is the number wrong?")
		got := snippets(s.search(Query{Query: "What is the serial number of my kettle?", Match: MatchAny}))
		if len(got) != 1 || !strings.Contains(got[0], best) {
			t.Errorf("behind %d sentences: %q", gap, got)
		}
	}
}

func TestRecordsOfEarlierLayoutsAreUsedAndMadeAgain(t *testing.T) {
	t.Parallel()
	for earlier, folded := range map[string]string{
		"1/": "o’brien \u200b kı\u00adrık ab\u20104711", "2/": "o'brien \u200b kı\u00adrık ab\u20104711", "3/": "o'brien kirik ab-4711",
	} {
		s := newSite(t)
		s.talk("s", slices.Concat([]string{"O’Brien \u200b kı\u00adrık AB\u20114711"}, slices.Repeat([]string{""}, 100))...)
		record := append(protowire.AppendString(nil, earlier+norm.Version), 102, 2, 0, 0) // the last slot; an entry's slot, time and omissions
		record = protowire.AppendString(protowire.AppendString(record, "user"), folded)
		s.must(s.mem.Update(func(tx session.Tx) error { return tx.Put(session.SearchKey(space, "s", 1), record) }))
		s.must(s.mem.View(func(r session.Reader) error {
			due, anew, err := (&Source{Reader: r, Space: space}).Due("s")
			if !due || !anew {
				t.Errorf("layout %s: due %t, anew %t", earlier, due, anew)
			}
			return err
		}))
		q := Query{Query: `"O'Brien KIRIK AB-4711"`}
		a := s.search(q)
		if len(a.Hits) != 1 || !a.Complete || s.reads > 50 || !slices.Equal(a.Stale, []Stale{{"s", true}}) {
			t.Errorf("layout %s: got %+v after %d reads", earlier, a, s.reads)
		}
		s.index(a.Stale...)
		a = s.search(q)
		if len(a.Hits) != 1 || a.Stale != nil {
			t.Errorf("layout %s, made again: got %+v", earlier, a)
		}
	}
}

func TestInvisibleQueryIsRefused(t *testing.T) {
	t.Parallel()
	if err := (&Query{Query: "\u200b \u00ad"}).Check(); err == nil {
		t.Error("a query of invisible characters passes")
	}
}

func TestNeighboursLeaveOutExcludedRoles(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.talk("s", "hello")
	for _, role := range []string{"system", "user", "developer", "assistant"} {
		s.do("s", session.Append{Messages: []session.Draft{{Role: role, Content: quoted("by the " + role)}}})
	}
	for _, c := range []struct {
		roles, except []string
		want          string
	}{
		{nil, nil, "system developer"},
		{[]string{"user", "assistant"}, nil, "user assistant"},
		{[]string{"user"}, nil, "user assistant"},
		{[]string{"user", "developer"}, nil, "user developer"},
		{nil, []string{"system"}, "user developer"},
		{[]string{"user"}, []string{"assistant"}, "user"},
	} {
		var got []string
		for _, hit := range s.search(Query{Query: `"the user"`, Around: 1, Roles: c.roles, ExceptRoles: c.except}).Hits {
			for _, n := range slices.Concat(hit.Before, hit.After) {
				got = append(got, n.Role)
			}
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("roles %v except %v: the neighbours are %v, want %s", c.roles, c.except, got, c.want)
		}
	}
}
