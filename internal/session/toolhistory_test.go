package session_test

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
	"github.com/causeway-sync/causeway/internal/session/modelview"
	"github.com/causeway-sync/causeway/internal/store/migrate"
)

// toolHistory drives replicas through conversations with tools.
type toolHistory struct{ enginetest.History }

var (
	callForms = []string{
		`[{"id":"c1","name":"f","arguments":{"a":[1]}}]`, `[{"id":"c2","function":{"name":"g","arguments":"{}"}},{"id":"c1","name":"f"}]`,
		`[{"name":"f"},{"name":"g"},{"name":"f"}]`, `{"name":"g"}`, `[{"id":"c1","name":"f"},{"id":"c1","name":"f"}]`,
		`[{"id":"c 1","type":"custom","custom":{"name":"a tool","input":"x"}},{"id":"c1","name":"f","arguments":"{\"a\": "}]`,
		`[]`, `null`, `"f"`, `[1,{"id":"c3"},{"name":7}]`, `[{"id":"","name":"f","input":null}]`,
	}
	contentForms = []string{`""`, `null`, `{"a":1}`, `[{"type":"text","text":"x"}]`, `[1]`, `[]`, `7`, `"x"`, `" "`,
		`[{"type":"image_url","image_url":{"url":"data:image/png;base64,AAAA"}},{"type":"parcel","id":1}]`,
		`[{"type":"thinking","thinking":"t","signature":"s"},{"type":"tool_use","id":"c2","name":"f","input":{"a":1}}]`,
		`[{"type":"tool_result","tool_use_id":"c2","content":"r"},{"type":"text","text":"x","cache_control":{"type":"ephemeral"}}]`}
	moreForms = []string{``, ``, ``, `{"refusal":"no"}`, `{"parts":[{"functionCall":{"name":"f"}},{"text":"x"}]}`,
		`{"parts":[{"functionResponse":{"name":"f","response":{"a":1}}}]}`, `{"type":"function_call","call_id":"c1","arguments":"[]"}`,
		`{"type":"reasoning","summary":[],"encrypted_content":"x"}`, `{"type":"function_call_output","call_id":"c1","output":""}`}
)

func (h *toolHistory) pick(what string, list []string) string {
	return rapid.SampledFrom(list).Draw(h.T, what)
}

func (h *toolHistory) draft(r *enginetest.Replica) session.Draft {
	d := session.Draft{Role: "user", Content: []byte(h.pick("content", contentForms))}
	switch rapid.IntRange(0, 5).Draw(h.T, "draft") {
	case 0:
		d.Role = h.pick("said by", []string{"user", "system", "developer"})
		if d.Role != "user" {
			d.Content = []byte(`"be brief"`)
			return d
		}
	case 1, 2:
		d.Role, d.ToolCalls = session.RoleAssistant, []byte(h.pick("calls", callForms))
		if rapid.IntRange(0, 7).Draw(h.T, "odd") == 0 {
			d.Role = "user"
		}
	default:
		d.Role, d.Name = session.RoleTool, h.pick("name", []string{"f", "g", ""})
		d.ToolCallID = h.pick("id", []string{"", "", "c1", "c2", "x:0", "y:1"})
		if rapid.IntRange(0, 7).Draw(h.T, "odd") == 0 {
			d.ToolCalls = []byte(h.pick("calls", callForms))
		}
	}
	if rapid.IntRange(0, 4).Draw(h.T, "named") == 0 {
		d.ID = h.pick("message", []string{"x", "y", "z", "rs_1"})
	}
	d.More = []byte(h.pick("more", moreForms))
	if len(d.More) > 0 && rapid.Bool().Draw(h.T, "bare") {
		d.Content, d.ToolCalls = nil, nil
	}
	if rapid.IntRange(0, 4).Draw(h.T, "branch") == 0 {
		d.Parent = new(h.AnyMessage(r, "s"))
	}
	return d
}

// wild writes an op that no author of ours makes: results that close whatever
// they like, under ids that are taken.
func (h *toolHistory) wild(r *enginetest.Replica) {
	at, err := session.Vector(r.Tx, enginetest.Space, "s")
	if err != nil {
		h.T.Fatal(err)
	}
	m, err := session.HeadAt(r.Tx, enginetest.Space, "s")
	if err != nil {
		h.T.Fatal(err)
	}
	put := session.Put{Role: h.pick("role", []string{session.RoleTool, session.RoleTool, session.RoleAssistant}), Content: []byte(`"wild"`),
		Parent: h.AnyMessage(r, "s")}
	put.ID = h.pick("id", []string{"", "x", "y", "z"})
	put.CallOf = h.AnyMessage(r, "s")
	if rapid.Bool().Draw(h.T, "named") {
		put.CallOf = h.pick("of", []string{"x", "y", "z"})
	}
	if put.CallOf != "" {
		put.CallIndex = uint32(rapid.IntRange(0, 2).Draw(h.T, "index"))
	}
	if put.Role == session.RoleAssistant {
		put.ToolCalls = []byte(h.pick("calls", callForms))
	}
	stamp, err := r.Env().Stamp(m.Latest)
	if err != nil {
		h.T.Fatal(err)
	}
	if rapid.Bool().Draw(h.T, "early") {
		stamp.Wall -= 1000 // it then decides over what it was put after
	}
	if err := r.Env().Emit(session.Op{Dot: r.Env().Next(), Space: enginetest.Space, Session: "s", Deps: at, Stamp: stamp, Body: put}); err != nil {
		h.T.Fatal(err)
	}
}

func (h *toolHistory) step(wild bool) {
	t := h.T
	r := rapid.SampledFrom(h.Rs).Draw(t, "replica")
	r.Wall += uint64(rapid.IntRange(0, 40).Draw(t, "wait"))
	switch rapid.IntRange(0, 9).Draw(t, "kind") {
	case 0, 1, 2:
		from, of := rapid.SampledFrom(h.Rs).Draw(t, "from"), rapid.SampledFrom(h.Rs).Draw(t, "of")
		r.Pull(from, of.Origin, rapid.IntRange(1, 6).Draw(t, "limit"))
	case 3:
		_, _ = r.Try(session.Command{Session: "s", Do: session.RedactMessage{ID: h.AnyMessage(r, "s")}})
	case 4:
		if at, err := session.Vector(r.Tx, enginetest.Space, "s"); wild && err == nil && !at.IsEmpty() {
			h.wild(r)
		}
	default:
		cmd := session.Command{Session: "s"}
		do := session.Append{}
		for range rapid.IntRange(1, 3).Draw(t, "batch") {
			do.Messages = append(do.Messages, h.draft(r))
		}
		cmd.Do = do
		if rapid.IntRange(0, 3).Draw(t, "keyed") == 0 {
			cmd.Key = fmt.Sprintf("key%d", rapid.IntRange(0, 3).Draw(t, "key"))
			cmd.Request = session.Digest{byte(rapid.IntRange(1, 2).Draw(t, "request"))}
		}
		_, _ = r.Try(cmd) // a refusal is fine; try checks that it wrote nothing
	}
	enginetest.WholeAndStrict(r.TB, r, "s")
}

func TestEveryModelViewIsStrict(t *testing.T) {
	t.Parallel()
	for _, wild := range []bool{false, true} {
		rapid.Check(t, func(rt *rapid.T) {
			h := &toolHistory{enginetest.History{T: rt}}
			for i := range 3 {
				r := enginetest.NewReplica(t, fmt.Sprintf("n%d", i))
				r.Wall += uint64(rapid.IntRange(0, 300).Draw(rt, "skew"))
				h.Rs = append(h.Rs, r)
			}
			h.Rs[0].Do("s", session.OpenSession{Order: session.Order(rapid.IntRange(0, 1).Draw(rt, "order"))})
			for range rapid.IntRange(1, 40).Draw(rt, "steps") {
				h.step(wild)
			}
			enginetest.SyncAll(h.Rs...)
			h.Equal()
			enginetest.ValidEverywhere(t, h.Rs[0], "s")
			for _, r := range h.Rs {
				enginetest.WholeAndStrict(t, r, "s")
				if a, b := enginetest.Marshal(t, h.Rs[0].Messages("s", session.Query{Model: true, Repair: true})),
					enginetest.Marshal(t, r.Messages("s", session.Query{Model: true, Repair: true})); a != b {
					rt.Fatalf("model views differ:\n%s\nand at %s:\n%s", a, r.Origin, b)
				}
			}
			h.tails()
			h.unlisted()
			h.Rebuilt()
		})
	}
}

// tails checks pages of the line and of the model's view against the whole.
func (h *toolHistory) tails() {
	r := h.Rs[0]
	limit := rapid.IntRange(1, 5).Draw(h.T, "limit")
	enginetest.PagesAgree(r.TB, r, session.Query{Limit: limit})
	enginetest.PagesAgree(r.TB, r, session.Query{Limit: limit, Repair: true})
	spoken := func(page []session.Message) []session.Message { // each page has the instructions before it
		return slices.DeleteFunc(page, func(m session.Message) bool { return m.Role == "system" || m.Role == "developer" })
	}
	whole := spoken(r.Messages("s", session.Query{Model: true, Repair: true}))
	var all []session.Message
	for q := (session.Query{Model: true, Repair: true, Last: limit}); ; {
		page, next, err := modelview.Messages(r.Tx, enginetest.Space, "s", q)
		if err != nil || enginetest.Strict(page) != nil {
			h.T.Fatalf("tail: %v, %v", err, enginetest.Strict(page))
		}
		all = append(spoken(page), all...)
		q.Before = next
		if next == "" {
			break
		}
	}
	if len(whole) > 0 && enginetest.Marshal(r.TB, all) != enginetest.Marshal(r.TB, whole) {
		h.T.Fatalf("tails make\n%s\nwant\n%s", enginetest.Marshal(r.TB, all), enginetest.Marshal(r.TB, whole))
	}
}

// unlisted checks that a model is shown the same of a session that an earlier version wrote, which
// has no list of the messages of the system until it is migrated.
func (h *toolHistory) unlisted() {
	r := h.Rs[0]
	earlier := enginetest.NewStore()
	earlier.Values = maps.Clone(r.Tx.Values)
	m, err := session.HeadAt(earlier, enginetest.Space, "s")
	if err == nil {
		m.Incomplete = true
		err = session.PutHead(earlier, enginetest.Space, "s", m)
	}
	if err == nil {
		_, err = session.ClearPrefix(earlier, session.NamedKey(enginetest.Space, "s", session.RecSystem, ""), -1)
	}
	if err == nil {
		_, err = migrate.CompleteHead(earlier, enginetest.Space, "s")
	}
	if err != nil {
		h.T.Fatal(err)
	}
	one := func(label string) string {
		if rapid.Bool().Draw(h.T, label) {
			return h.AnyMessage(r, "s")
		}
		return ""
	}
	q := session.Query{Model: true, Repair: true, Last: rapid.IntRange(0, 5).Draw(h.T, "last"), Before: one("before"), After: one("after")}
	now, err := modelview.Page(r.Tx, enginetest.Space, "s", q)
	then, errThen := modelview.Page(earlier, enginetest.Space, "s", q)
	if a, b := enginetest.Marshal(r.TB, now), enginetest.Marshal(r.TB, then); a != b || fmt.Sprint(err) != fmt.Sprint(errThen) {
		h.T.Fatalf("%+v gives\n%s, %v\nand after the migration\n%s, %v", q, a, err, b, errThen)
	}
}

// A put with an early stamp wins although its author had seen a reply to the message, as an import can bring about. A node
// that meets this cycle in a chain lists later branches like a node that had them before.
func TestCycleInAChainListsAlikeEverywhere(t *testing.T) {
	t.Parallel()
	a, b := enginetest.NewReplica(t, "a"), enginetest.NewReplica(t, "b")
	a.Do("s", session.OpenSession{})
	enginetest.SyncAll(a, b)
	b.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("concurrent")}})
	first := enginetest.Say("first")
	first.ID = "x"
	a.Do("s", session.Append{Messages: []session.Draft{first, enginetest.Say("reply")}})
	seen, err := session.Vector(a.Tx, enginetest.Space, "s")
	if err != nil {
		t.Fatal(err)
	}
	early := session.Op{Dot: a.Env().Next(), Space: enginetest.Space, Session: "s", Deps: seen,
		Stamp: clocksync.Stamp{Wall: a.Wall - 1000}, Body: session.Put{ID: "x", Role: "user", Content: []byte(`"early"`)}}
	if err := a.Env().Emit(early); err != nil {
		t.Fatal(err)
	}
	enginetest.SyncAll(a, b)
	enginetest.Expect(t, []*enginetest.Replica{a, b}, "s")
}
