package dense

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/conflict/text"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
	"github.com/causeway-sync/causeway/internal/session/spec"
	"github.com/causeway-sync/causeway/vclock"
)

// requests make the commands of a client's request. All commands of a request are one batch.
var requests = map[string]func(in input) []session.Command{
	"open":     func(in input) []session.Command { return do(in.opening(false)) },
	"renew":    func(in input) []session.Command { return do(in.opening(true)) },
	"expire":   func(input) []session.Command { return do(session.ExpireSession{}) },
	"erase":    func(input) []session.Command { return do(session.EraseSession{}) },
	"move":     input.move,
	"label":    input.label,
	"deadline": input.deadline,
	// A write to another session takes a number of the node's feed.
	"elsewhere": func(in input) []session.Command {
		return []session.Command{{Session: in.word, Do: session.OpenSession{}}}
	},

	"say":        func(in input) []session.Command { return appendOf(in.draft()) },
	"answer":     func(in input) []session.Command { return appendOf(in.draftBy(session.RoleAssistant)) },
	"reply":      func(in input) []session.Command { return in.replyTo(in.target().ID) },
	"regenerate": func(in input) []session.Command { return in.replyTo(in.target().Parent) },
	"put":        input.put,
	"import":     input.importOld,
	"say-after":  input.sayAfter,
	"say-any":    input.sayAny,
	"edit":       input.edit,

	"ask-staff":   input.askStaff,
	"staff-reply": input.staffReply,

	"redact":  func(in input) []session.Command { return do(session.RedactMessage{ID: in.target().ID}) },
	"clear":   func(input) []session.Command { return do(session.ClearSession{}) },
	"compact": input.compact,
	"cut":     input.cut,
	"rewrite": input.rewrite,

	"turn":          input.turn,
	"erase-asker":   input.eraseAsker,
	"reply-as":      input.replyAs,
	"compact-shown": input.compactShown,

	"patch":   input.patch,
	"nest":    input.nest,
	"choose":  input.choose,
	"set-key": input.setKey,
	"add": func(in input) []session.Command {
		return in.adjust(session.Adjustment{Kind: session.CounterAdd, By: 1 << (in.number % 40)})
	},
	"insert": func(in input) []session.Command { return in.changeSet(session.SetInsert) },
	"remove": func(in input) []session.Command { return in.changeSet(session.SetRemove) },
	"type":   input.editText,

	"call":     input.call,
	"result":   input.result,
	"claim":    input.claim,
	"complete": input.complete,
	"ask":      func(in input) []session.Command { return in.approval("ask") },
	"decide":   func(in input) []session.Command { return in.approval(in.variant("approve", "change", "refuse")) },
	"close":    func(in input) []session.Command { return in.approval(in.variant("ran", "refused", "dropped")) },
	"report": func(in input) []session.Command {
		return in.approval(in.variant("failure", "unknown", "handed", "expired"))
	},
}

// input is what a client knows when it makes a request.
type input struct {
	*node
	arg     int
	number  int    // of the request
	word    string // it occurs in no other request, so that the laws can search for it
	version vclock.Vector
	rand    *rand.Rand // seeded by arg
}

func do(action session.Action) []session.Command { return []session.Command{{Do: action}} }

func appendOf(drafts ...session.Draft) []session.Command { return do(session.Append{Messages: drafts}) }

// variant returns the choice that the argument names.
func (in input) variant(choices ...string) string { return choices[in.arg%len(choices)] }

// pick returns any of the choices.
func (in input) pick(choices ...string) string { return choices[in.rand.IntN(len(choices))] }

func (in input) quoted() []byte { return fmt.Appendf(nil, "%q", in.word) }

// filled returns the variant of a JSON text, with the word in place of each $.
func (in input) filled(variants ...string) []byte {
	return []byte(strings.ReplaceAll(in.variant(variants...), "$", string(in.quoted())))
}

func listedMessages(s spec.Session) (list []spec.Message) {
	byID := map[string]spec.Message{}
	for _, m := range s.Tree {
		byID[m.ID] = m
	}
	for _, id := range s.Listing {
		list = append(list, byID[id])
	}
	return list
}

// target returns the message that the argument names, counted from the end.
func (in input) target() spec.Message {
	list := listedMessages(in.shown)
	if len(list) == 0 {
		return spec.Message{ID: "none"}
	}
	return list[len(list)-1-in.arg%len(list)]
}

// anyMessage returns the id of any message, or "" if there is none.
func (in input) anyMessage() string {
	if len(in.shown.Listing) == 0 {
		return ""
	}
	return in.pick(in.shown.Listing...)
}

func (in input) opening(renew bool) session.OpenSession {
	open := session.OpenSession{Renew: renew}
	if in.arg%3 == 1 {
		open.Order = session.Chat
	}
	if in.arg%4 >= 2 {
		open.TTL = 24 * time.Hour
		open.Labels = map[string]string{"k": "opened"}
	}
	if in.arg%2 == 1 {
		open.Context = in.filled(`{"a":{"b":$}}`)
	}
	return open
}

// move makes one of the moves that the present state allows.
func (in input) move() []session.Command {
	state, _ := session.StateOf(in.shown.State)
	return do(session.Move{To: in.variant(conflict.Legal(state)...)})
}

func (in input) label() []session.Command {
	labels := map[string]string{"k": fmt.Sprint("v", in.number)}
	return do([]session.PatchLabels{{Set: labels}, {Remove: []string{"k"}}, session.AddingLabels(labels)}[in.arg%3])
}

func (in input) deadline() []session.Command {
	after := time.Duration(1+in.arg) * time.Hour
	return do([]session.SetExpiry{
		{In: after}, {In: after}, {Never: true}, {Never: true, Lifts: true},
		{In: after, IfUnused: true}, {In: after, OfKeys: true},
	}[in.arg%6])
}

func (in input) draft() session.Draft { return in.draftBy(session.RoleUser) }

func (in input) draftBy(role string) session.Draft {
	return session.Draft{Role: role, Content: in.quoted()}
}

func (in input) replyTo(parent string) []session.Command {
	draft := in.draftBy(in.variant(session.RoleUser, session.RoleAssistant))
	draft.Parent = &parent
	return appendOf(draft)
}

// put appends a message whose id other requests use too.
func (in input) put() []session.Command {
	draft := in.draft()
	draft.ID = in.variant("m", "m", "m", "x")
	if in.arg == 10 {
		draft.Content = []byte(`"the same"`)
	}
	cmds := appendOf(draft)
	cmds[0].Retold = in.arg != 9 // so the node takes a cleared id also without an idempotency key
	return cmds
}

// importOld imports a message of such an id, which was said before the history began.
func (in input) importOld() []session.Command {
	draft := in.draft()
	draft.ID = "m"
	said := session.Said{Op: fmt.Sprint("old~aaaaaaaa:", in.number+1), At: time.UnixMilli(int64(in.now.Wall) - 5000)}
	imported := session.ImportedMessage{Draft: draft, Record: session.MessageRecord{Said: said}}
	return do(session.Import{Messages: []session.ImportedMessage{imported}})
}

// sayAfter is a message of the client that roams between the nodes, and sends the version that it has seen.
func (in input) sayAfter() []session.Command {
	cmds := appendOf(in.draft())
	cmds[0].Saw = &in.version
	cmds[0].SawEarlier = in.arg == 11
	return cmds
}

func (in input) edit() []session.Command {
	edit := session.EditMessage{ID: in.target().ID, Content: in.quoted()}
	if in.arg >= 8 {
		edit.Metadata = in.filled(`{"note":$}`)
	}
	return do(edit)
}

// compact replaces the messages up to the target by a summary. With an odd argument it keeps the target.
func (in input) compact() []session.Command {
	rewrite, target := &session.Rewrite{Compacts: true}, in.target()
	for _, id := range in.shown.Listing {
		rewrite.Replaces = append(rewrite.Replaces, id)
		if id == target.ID {
			break
		}
	}
	if in.arg%2 == 1 && len(rewrite.Replaces) > 0 {
		rewrite.Keep = []session.Kept{{ID: target.ID, Before: 1}}
	}
	return append([]session.Command{{Do: session.ClearSession{}, Rewrite: rewrite}}, appendOf(in.draft())...)
}

// cut removes the target, and writes nothing in its place.
func (in input) cut() []session.Command {
	rewrite := &session.Rewrite{Compacts: true, Replaces: []string{in.target().ID}}
	return []session.Command{{Do: session.ClearSession{}, Rewrite: rewrite}}
}

// rewrite clears the session, and writes a history that has the target again.
func (in input) rewrite() []session.Command {
	drafts := []session.Draft{in.draft()}
	if target := in.target(); target.Content != "" && target.Role != session.RoleTool {
		again := session.Draft{Role: target.Role, Content: []byte(target.Content), ToolCalls: []byte(target.ToolCalls)}
		if session.AskerOf([]byte(target.Metadata)) != "" { // without its tag, the message would no longer be that person's
			again.Metadata = []byte(target.Metadata)
		}
		drafts = append(drafts, again)
	}
	return append(do(session.ClearSession{}), appendOf(drafts...)...)
}

func (in input) patch() []session.Command {
	return do(session.PatchContext{Patch: in.filled(
		`{"a":$}`, `{"a":null}`, `{"a":{"b":$}}`, `{"a":$}`, `{"a":{"c":{"d":$}}}`, `{"a":{"b":null}}`,
		`{"a":7}`, `{"a":$,"n":null}`, `{"a":{}}`, `{"n":$}`, `{"a":{"c":$}}`, `{"a":null}`,
	)})
}

// setKey sets a Redis key, with an odd argument for good.
func (in input) setKey() []session.Command {
	cmds := do(session.PatchContext{Patch: in.filled(`{"` + session.KeysMember + `":{"k":$}}`)})
	cmds[0].Lasting = in.arg%2 == 1
	return cmds
}

func (in input) adjust(change session.Adjustment) []session.Command {
	change.Path = in.variant("/a", "/a", "/a", "/a", "/n", "/a/b")
	return do(session.AdjustContext{Changes: []session.Adjustment{change}})
}

func (in input) changeSet(kind session.ChangeKind) []session.Command {
	element := []string{`1`, `"an element"`}[in.arg/8%2]
	return in.adjust(session.Adjustment{Kind: kind, Value: []byte(element)})
}

// editText inserts the word at the beginning, the end or the middle of a text, deletes a part, or does both.
func (in input) editText() []session.Command {
	length := len(in.shown.Texts["t"].Text)
	edit := text.Edit{Pos: []int{0, length, length / 2}[in.arg%3], Ins: in.word}
	if in.arg >= 6 {
		edit.Del = (length - edit.Pos + 1) / 2
	}
	if in.arg >= 9 && edit.Del > 0 {
		edit.Ins = ""
	}
	version := in.head().Vector
	return do(session.EditText{Name: "t", Base: &version, Edits: []text.Edit{edit}})
}

func (in input) call() []session.Command {
	draft := in.draftBy(session.RoleAssistant)
	draft.ToolCalls = in.filled(
		`[{"id":"c","name":"f","arguments":{"a":$}}]`, `[{"id":"c2","name":"g"},{"id":"c","name":"f"}]`,
	)
	draft.ID = in.variant("", "", "", "m")
	return appendOf(draft)
}

func (in input) result() []session.Command {
	return appendOf(enginetest.ResultOf(in.variant("c", "c", "c2"), "", in.word))
}

// anyClaim returns a claim that the node shows, most often one that holds.
func (in input) anyClaim() vclock.Dot {
	keys := session.SortedKeys(in.shown.Claims)
	if len(keys) == 0 {
		return vclock.Dot{Origin: in.Origin, Seq: 1}
	}
	claims := in.shown.Claims[keys[in.arg%len(keys)]]
	dot, err := vclock.ParseDot(claims[in.arg/8%len(claims)].ID)
	in.must(err)
	return dot
}

// claim claims a call by its id or by its arguments. It may take the call over, or have the consent of the core.
func (in input) claim() []session.Command {
	claim := session.ClaimTool{Call: "c", By: in.variant("p", "q", "r", "s", "t"), Arbitrated: in.arg%6 == 5}
	if in.arg%4 == 3 {
		claim.Tool = "f"
	}
	if in.arg%3 == 1 && len(in.shown.Claims) > 0 {
		claim.Over = new(in.anyClaim())
	}
	return do(claim)
}

func (in input) complete() []session.Command {
	return do(session.CompleteTool{Claim: in.anyClaim(), Result: in.quoted(), Failed: in.arg%3 == 2})
}

func (in input) approval(step string) []session.Command {
	details := in.filled(`{"arguments":{"a":$}}`)
	if step == "approve" || step == "refuse" || step == "failure" {
		details = in.filled(`{"reason":$}`)
	}
	cmds := do(session.RecordApproval{Step: session.ApprovalStep(step), Call: "c", Details: details})
	cmds[0].Actor = in.variant("ann", "bob")
	return cmds
}

// The forms of tool calls, contents and further members that the APIs of models have, and some that none has.
var (
	callForms = []string{
		`[{"id":"c","name":"f","arguments":{"a":[1]}}]`,
		`[{"id":"c2","function":{"name":"g","arguments":"{}"}},{"id":"c","name":"f"}]`,
		`[{"name":"f"},{"name":"g"},{"name":"f"}]`, `{"name":"g"}`, `[{"id":"c","name":"f"},{"id":"c","name":"f"}]`,
		`[{"id":"c 1","type":"custom","custom":{"name":"a tool","input":"x"}},` +
			`{"id":"c","name":"f","arguments":"{\"a\": "}]`,
		`[]`, `null`, `"f"`, `[1,{"id":"c3"},{"name":7}]`, `[{"id":"","name":"f","input":null}]`,
	}
	contentForms = []string{
		`""`, `null`, `{"a":1}`, `[{"type":"text","text":"x"}]`, `[1]`, `[]`, `7`, `"x"`, `" "`,
		`[{"type":"image_url","image_url":{"url":"data:image/png;base64,AAAA"}},{"type":"parcel","id":1}]`,
		`[{"type":"thinking","thinking":"t","signature":"s"},{"type":"tool_use","id":"c2","name":"f","input":{"a":1}}]`,
		`[{"type":"tool_result","tool_use_id":"c2","content":"r"},` +
			`{"type":"text","text":"x","cache_control":{"type":"ephemeral"}}]`,
	}
	moreForms = []string{
		``, ``, ``, `{"refusal":"no"}`, `{"parts":[{"functionCall":{"name":"f"}},{"text":"x"}]}`,
		`{"parts":[{"functionResponse":{"name":"f","response":{"a":1}}}]}`,
		`{"type":"function_call","call_id":"c","arguments":"[]"}`,
		`{"type":"reasoning","summary":[],"encrypted_content":"x"}`,
		`{"type":"function_call_output","call_id":"c","output":""}`,
	}
)

// sayAny appends up to three messages of any role and form.
func (in input) sayAny() []session.Command {
	var drafts []session.Draft
	for range 1 + in.rand.IntN(3) {
		drafts = append(drafts, in.anyDraft())
	}
	return appendOf(drafts...)
}

func (in input) anyDraft() session.Draft {
	oneIn := func(n int) bool { return in.rand.IntN(n) == 0 }
	d := session.Draft{Role: session.RoleUser, Content: []byte(in.pick(contentForms...))}
	switch in.rand.IntN(6) {
	case 0:
		if !oneIn(3) {
			return session.Draft{Role: in.pick("system", "developer"), Content: []byte(`"be brief"`)}
		}
	case 1, 2:
		d.ToolCalls = []byte(in.pick(callForms...))
		if !oneIn(8) {
			d.Role = session.RoleAssistant
		}
	default:
		d.Role = session.RoleTool
		d.Name = in.pick("f", "g", "")
		d.ToolCallID = in.pick("", "", "c", "c2", "m:0", "x:1")
		if oneIn(8) {
			d.ToolCalls = []byte(in.pick(callForms...))
		}
	}
	if oneIn(5) {
		d.ID = in.pick("m", "x", "z", "rs_1")
	}
	d.More = []byte(in.pick(moreForms...))
	if len(d.More) > 0 && oneIn(2) {
		d.Content = nil
		d.ToolCalls = nil
	}
	if oneIn(5) {
		d.Parent = new(in.anyMessage())
	}
	return d
}
