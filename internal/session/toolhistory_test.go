package session

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"pgregory.net/rapid"
)

// toolHistory drives replicas through conversations with tools.
type toolHistory struct{ history }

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
	return rapid.SampledFrom(list).Draw(h.t, what)
}

func (h *toolHistory) draft(r *replica) Draft {
	d := Draft{Role: "user", Content: []byte(h.pick("content", contentForms))}
	switch rapid.IntRange(0, 5).Draw(h.t, "draft") {
	case 0:
		if d.Role = h.pick("said by", []string{"user", "system", "developer"}); d.Role != "user" {
			d.Content = []byte(`"be brief"`)
			return d
		}
	case 1, 2:
		d.Role, d.ToolCalls = roleAssistant, []byte(h.pick("calls", callForms))
		if rapid.IntRange(0, 7).Draw(h.t, "odd") == 0 {
			d.Role = "user"
		}
	default:
		d.Role, d.Name = roleTool, h.pick("name", []string{"f", "g", ""})
		d.ToolCallID = h.pick("id", []string{"", "", "c1", "c2", "x:0", "y:1"})
		if rapid.IntRange(0, 7).Draw(h.t, "odd") == 0 {
			d.ToolCalls = []byte(h.pick("calls", callForms))
		}
	}
	if rapid.IntRange(0, 4).Draw(h.t, "named") == 0 {
		d.ID = h.pick("message", []string{"x", "y", "z", "rs_1"})
	}
	if d.More = []byte(h.pick("more", moreForms)); len(d.More) > 0 && rapid.Bool().Draw(h.t, "bare") {
		d.Content, d.ToolCalls = nil, nil
	}
	if rapid.IntRange(0, 4).Draw(h.t, "branch") == 0 {
		d.Parent = new(h.anyMessage(r, "s"))
	}
	return d
}

// wild writes an op that no author of ours makes: results that close whatever
// they like, under ids that are taken.
func (h *toolHistory) wild(r *replica) {
	at, err := Vector(r.tx, space, "s")
	if err != nil {
		h.t.Fatal(err)
	}
	m, err := metaAt(r.tx, space, "s")
	if err != nil {
		h.t.Fatal(err)
	}
	put := Put{Role: h.pick("role", []string{roleTool, roleTool, roleAssistant}), Content: []byte(`"wild"`), Parent: h.anyMessage(r, "s")}
	put.ID = h.pick("id", []string{"", "x", "y", "z"})
	if put.CallOf = h.anyMessage(r, "s"); rapid.Bool().Draw(h.t, "named") {
		put.CallOf = h.pick("of", []string{"x", "y", "z"})
	}
	if put.CallOf != "" {
		put.CallIndex = uint32(rapid.IntRange(0, 2).Draw(h.t, "index"))
	}
	if put.Role == roleAssistant {
		put.ToolCalls = []byte(h.pick("calls", callForms))
	}
	stamp, err := r.env().Stamp(m.latest)
	if err != nil {
		h.t.Fatal(err)
	}
	if rapid.Bool().Draw(h.t, "early") {
		stamp.Wall -= 1000 // it then decides over what it was put after
	}
	if err := r.env().Emit(Op{Dot: r.env().Next(), Space: space, Session: "s", Deps: at, Stamp: stamp, Body: put}); err != nil {
		h.t.Fatal(err)
	}
}

func (h *toolHistory) step(wild bool) {
	t := h.t
	r := rapid.SampledFrom(h.rs).Draw(t, "replica")
	r.wall += uint64(rapid.IntRange(0, 40).Draw(t, "wait"))
	switch rapid.IntRange(0, 9).Draw(t, "kind") {
	case 0, 1, 2:
		from, of := rapid.SampledFrom(h.rs).Draw(t, "from"), rapid.SampledFrom(h.rs).Draw(t, "of")
		r.pull(from, of.origin, rapid.IntRange(1, 6).Draw(t, "limit"))
	case 3:
		_, _ = r.try(Command{Session: "s", Do: RedactMessage{ID: h.anyMessage(r, "s")}})
	case 4:
		if at, err := Vector(r.tx, space, "s"); wild && err == nil && !at.IsEmpty() {
			h.wild(r)
		}
	default:
		cmd := Command{Session: "s"}
		do := Append{}
		for range rapid.IntRange(1, 3).Draw(t, "batch") {
			do.Messages = append(do.Messages, h.draft(r))
		}
		cmd.Do = do
		if rapid.IntRange(0, 3).Draw(t, "keyed") == 0 {
			cmd.Key = fmt.Sprintf("key%d", rapid.IntRange(0, 3).Draw(t, "key"))
			cmd.Request = Digest{byte(rapid.IntRange(1, 2).Draw(t, "request"))}
		}
		_, _ = r.try(cmd) // a refusal is fine; try checks that it wrote nothing
	}
	wholeAndStrict(r.tb, r, "s")
}

func TestEveryModelViewIsStrict(t *testing.T) {
	t.Parallel()
	for _, wild := range []bool{false, true} {
		rapid.Check(t, func(rt *rapid.T) {
			h := &toolHistory{history{t: rt}}
			for i := range 3 {
				r := newReplica(t, fmt.Sprintf("n%d", i))
				r.wall += uint64(rapid.IntRange(0, 300).Draw(rt, "skew"))
				h.rs = append(h.rs, r)
			}
			h.rs[0].do("s", OpenSession{Order: Order(rapid.IntRange(0, 1).Draw(rt, "order"))})
			for range rapid.IntRange(1, 40).Draw(rt, "steps") {
				h.step(wild)
			}
			syncAll(h.rs...)
			h.equal()
			validEverywhere(t, h.rs[0], "s")
			for _, r := range h.rs {
				wholeAndStrict(t, r, "s")
				if a, b := marshal(t, h.rs[0].messages("s", Query{Model: true, Repair: true})), marshal(t, r.messages("s", Query{Model: true, Repair: true})); a != b {
					rt.Fatalf("model views differ:\n%s\nand at %s:\n%s", a, r.origin, b)
				}
			}
			h.tails()
			h.unlisted()
			h.rebuilt()
		})
	}
}

// tails checks pages of the line and of the model's view against the whole.
func (h *toolHistory) tails() {
	r := h.rs[0]
	limit := rapid.IntRange(1, 5).Draw(h.t, "limit")
	pagesAgree(r.tb, r, Query{Limit: limit})
	pagesAgree(r.tb, r, Query{Limit: limit, Repair: true})
	spoken := func(page []Message) []Message { // each page has the instructions before it
		return slices.DeleteFunc(page, func(m Message) bool { return m.Role == "system" || m.Role == "developer" })
	}
	whole := spoken(r.messages("s", Query{Model: true, Repair: true}))
	var all []Message
	for q := (Query{Model: true, Repair: true, Last: limit}); ; {
		page, next, err := Messages(r.tx, space, "s", q)
		if err != nil || strict(page) != nil {
			h.t.Fatalf("tail: %v, %v", err, strict(page))
		}
		all = append(spoken(page), all...)
		if q.Before = next; next == "" {
			break
		}
	}
	if len(whole) > 0 && marshal(r.tb, all) != marshal(r.tb, whole) {
		h.t.Fatalf("tails make\n%s\nwant\n%s", marshal(r.tb, all), marshal(r.tb, whole))
	}
}

// unlisted checks that a model is shown the same of a session that an earlier version wrote, which
// has no list of the messages of the system.
func (h *toolHistory) unlisted() {
	r := h.rs[0]
	earlier := newTx()
	earlier.values = maps.Clone(r.tx.values)
	m, err := metaAt(earlier, space, "s")
	if err == nil {
		m.systems = false
		err = putMeta(earlier, space, "s", m)
	}
	if err == nil {
		_, err = clearPrefix(earlier, namedKey(space, "s", recSystem, ""), -1)
	}
	if err != nil {
		h.t.Fatal(err)
	}
	one := func(label string) string {
		if rapid.Bool().Draw(h.t, label) {
			return h.anyMessage(r, "s")
		}
		return ""
	}
	q := Query{Model: true, Repair: true, Last: rapid.IntRange(0, 5).Draw(h.t, "last"), Before: one("before"), After: one("after")}
	now, err := ModelView(r.tx, space, "s", q)
	then, errThen := ModelView(earlier, space, "s", q)
	if a, b := marshal(r.tb, now), marshal(r.tb, then); a != b || fmt.Sprint(err) != fmt.Sprint(errThen) {
		h.t.Fatalf("%+v gives\n%s, %v\nand without the list\n%s, %v", q, a, err, b, errThen)
	}
}
