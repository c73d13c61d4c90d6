package openaiapi

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/said"
)

// The states of a response that the endpoint sets. A model's server may also end one as incomplete.
const (
	inProgress = "in_progress"
	completed  = "completed"
	failed     = "failed"
	cancelled  = "cancelled"
)

// record is what is stored of a response beside its items. It has none of their text, so redacting an item leaves no copy.
type record struct {
	Response fields   `json:"response"`           // without the id, the output and defaults
	Input    []string `json:"input,omitempty"`    // ids of messages
	Output   []string `json:"output,omitempty"`   // likewise
	Request  string   `json:"request,omitempty"`  // see [Call.keyedDigest]; empty without an idempotency key
	Node     string   `json:"node,omitempty"`     // that has answered, or runs a background response
	Fallback bool     `json:"fallback,omitempty"` // see [modelserver.Result]

	Asked   string            `json:"asked,omitempty"`   // see [Call.asked]
	Same    map[string]string `json:"same,omitempty"`    // for each field that Response leaves out, the closing message that has it
	Again   string            `json:"again,omitempty"`   // the question of an earlier response that this one answers anew
	Waiting []string          `json:"waiting,omitempty"` // the questions for which the session stays on the waiting list
	Apart   *apart            `json:"apart,omitempty"`
	Doubt   said.Doubt        `json:"doubt,omitzero"`

	message string // that has the record
}

func (r *record) draft(id string) session.Draft {
	return session.Draft{ID: id, Role: modelapi.Assistant, Content: []byte(`""`), Metadata: encode(object{said.ResponseMember: r})}
}

// recordOf reads the record of a closing message. If it was deleted or overwritten, the record is empty and ok is false.
func recordOf(msg *session.Message) (rec *record, ok bool) {
	rec = &record{message: msg.ID}
	if json.Unmarshal(fieldsOf(msg.Metadata)[said.ResponseMember], rec) != nil || rec.Response == nil || max(len(rec.Input), len(rec.Output)) > MaxItems {
		return &record{}, false
	}
	return rec, true
}

// wholeInput returns the messages of the input, with those that earlier responses have stored.
func (r *record) wholeInput() []span {
	if r.Apart != nil && r.Apart.Input != nil {
		return r.Apart.Input
	}
	if r.Again != "" {
		return spansOf([]string{r.Again}, nil)
	}
	return spansOf(r.Input, nil)
}

func (r *record) created() time.Time { return time.Unix(int64(r.Response.number("created_at")), 0) }

func (r *record) status() string { return r.Response.text("status") }

// answered reports whether a model has ended the response.
func (r *record) answered() bool {
	return !slices.Contains([]string{inProgress, failed, cancelled}, r.status())
}

// fail marks the response as failed. SDKs accept only OpenAI's codes here, so ours is in the message.
func (r *record) fail(why *Error) {
	r.Response["status"] = encode(failed)
	r.Response["error"] = encode(object{"code": "server_error", "message": why.Code + ": " + why.Message})
}

// readRecord reads the record of a response. A background response that no node works on any more has failed.
func (e *Endpoint) readRecord(c *Call, at ref) (*record, error) {
	running := func() bool {
		r := e.runs.find(runKey{c.space(), at})
		return r != nil && !r.ended()
	}
	ran := running() // a run may end or begin during the reads
	msg, err := e.node.MessageByID(c.ctx(), c.space(), at.session, at.message)
	if errors.Is(err, session.ErrNoMessage) {
		msg, err = e.node.MessageByID(c.ctx(), c.space(), at.session, at.start())
	}
	if err != nil {
		return nil, err
	}
	rec, ok := recordOf(&msg)
	if !ok {
		return nil, notFound("response")
	}
	if rec.status() == inProgress && !ran && !running() && (rec.Node == e.o.Name || time.Since(msg.At) > MaxRunTime+storeTime) {
		rec.fail(&Error{Code: "interrupted", Message: "the node that made the response has stopped, or cannot be reached"})
	}
	return rec, nil
}

// awaitRecord is [Endpoint.readRecord] for an id that may come from another node.
func (e *Endpoint) awaitRecord(c *Call, at ref) (rec *record, err error) {
	err = e.await(c, at.session, func() error {
		rec, err = e.readRecord(c, at)
		return err
	})
	return rec, err
}

// storedItems reads messages of c.Session as items.
func (e *Endpoint) storedItems(c *Call, ids []string) (items []fields, err error) {
	for _, id := range ids {
		msg, err := e.node.MessageByID(c.ctx(), c.space(), c.Session, id)
		if err == nil {
			err = c.Allowance.Reserve(len(msg.Content) + len(msg.More))
		}
		if err != nil {
			return nil, err
		}
		items = append(items, itemsOf(c.Session, &msg)...)
	}
	return items, nil
}

// marks are what the endpoint notes in the metadata of the messages of one commit.
type marks struct {
	asker string // see [session.AskerTag]; may be empty
	aside bool   // see [turn]
	// sparesRules leaves system messages without the asker. Outside a turn they belong to the conversation.
	sparesRules bool
}

// on returns copies of drafts that have the marks.
func (m marks) on(drafts []session.Draft) []session.Draft {
	drafts = slices.Clone(drafts)
	for i := range drafts {
		d := &drafts[i]
		if m.aside && !said.IsClosing(d.ID) && !modelapi.Aside(d.Metadata) {
			d.Metadata = modelapi.Joined(d.Metadata, encode(object{modelapi.AsideMember: true}))
		}
		if m.asker != "" && !(m.sparesRules && instructs(*d)) {
			d.Metadata = modelapi.Joined(d.Metadata, encode(object{session.AskerMember: m.asker}))
		}
	}
	return drafts
}

// appendItems appends messages to the session of cmd in one commit, between before and after. A session takes only
// one result for a call, so a call that gets another result is stored again. aside marks the messages as a side question.
func (e *Endpoint) appendItems(ctx context.Context, cmd session.Command, drafts []session.Draft, m marks, before, after []session.Command) error {
	write := func(drafts []session.Draft) error {
		cmd.Do, cmd.Retold = session.Append{Messages: m.on(drafts)}, true
		_, err := e.node.WriteAll(ctx, slices.Concat(before, []session.Command{cmd}, after), "")
		return err
	}
	err := write(drafts)
	if !errors.Is(err, session.ErrCallAnswered) {
		return err
	}
	if drafts[0].Parent != nil {
		drafts, err = e.withAnswerAgain(ctx, &cmd, drafts)
	} else {
		drafts, err = e.withCallsAgain(ctx, &cmd, drafts)
	}
	if err != nil {
		return err
	}
	return write(drafts)
}

// withAnswerAgain puts copies of the calls of the answer that drafts reply to before them. The copies begin a branch beside
// their originals, so that each branch shows one result.
func (e *Endpoint) withAnswerAgain(ctx context.Context, cmd *session.Command, drafts []session.Draft) ([]session.Draft, error) {
	last, err := e.node.MessageByID(ctx, cmd.Space, cmd.Session, *drafts[0].Parent)
	if err != nil {
		return nil, err
	}
	rec, ok := recordOf(&last)
	if !ok {
		return nil, session.ErrCallAnswered
	}
	var again []session.Draft
	var parent *string
	for _, id := range rec.Output {
		msg, err := e.node.MessageByID(ctx, cmd.Space, cmd.Session, id)
		if err != nil {
			return nil, err
		}
		for _, item := range itemsOf(cmd.Session, &msg) {
			if isCall(item) {
				parent = cmp.Or(parent, &msg.Parent)
				again = append(again, copyOf(item, id, repeatID(drafts[0].ID, len(again)), givenID(&msg)))
			}
		}
	}
	first := len(again)
	if first == 0 {
		return nil, session.ErrCallAnswered
	}
	again = append(again, drafts...)
	again[first].Parent = nil
	again[0].Parent = parent
	return again, nil
}

// withCallsAgain puts copies of the answered calls that drafts have results for before them.
func (e *Endpoint) withCallsAgain(ctx context.Context, cmd *session.Command, drafts []session.Draft) ([]session.Draft, error) {
	q := session.Query{Tail: true, Limit: scanPage, Allowance: &session.Allowance{Bytes: session.MaxBatchBytes}}
	msgs, _, err := e.node.Messages(ctx, cmd.Space, cmd.Session, q)
	if err != nil {
		return nil, err
	}
	calls, answered, callers := map[string]fields{}, map[string]bool{}, map[string]string{}
	for i := range msgs {
		for _, item := range itemsOf(cmd.Session, &msgs[i]) {
			if id := item.text("call_id"); isCall(item) {
				callers[id] = msgs[i].ID
				calls[id], answered[id] = item, i+1 < len(msgs) && msgs[i+1].Role == modelapi.Tool // a result stands behind its call
			}
		}
	}
	var again []session.Draft
	for i := range drafts {
		if id := modelapi.CallOf(drafts[i].More); answered[id] {
			again = append(again, copyOf(calls[id], callers[id], repeatID(drafts[0].ID, len(again)), ""))
		}
	}
	return append(again, drafts...), nil
}

func isCall(item fields) bool { return strings.HasSuffix(item.text("type"), "_call") }

// copyOf is [draftOf] for a call that the message original has too.
func copyOf(call fields, original, id, given string) session.Draft {
	d := draftOf(call, id, given)
	d.Metadata = modelapi.Joined(d.Metadata, encode(object{"copy_of": original}))
	return d
}

// withCopies adds the copies of calls to messages of a session, which are in their order. A copy stands behind its original.
func (e *Endpoint) withCopies(c *Call, sessionID string, ids []string) ([]string, error) {
	first := slices.IndexFunc(ids, func(id string) bool { return !strings.HasPrefix(id, "msg_cw") && !said.IsClosing(id) })
	if first < 0 {
		return ids, nil
	}
	for q := (session.Query{Limit: scanPage, After: ids[first], Allowance: c.Allowance}); q.After != ""; {
		msgs, next, err := e.node.Messages(service.WithMarks(c.ctx(), 0), c.space(), sessionID, q)
		if err != nil {
			return nil, err
		}
		for i := range msgs {
			if slices.Contains(ids, fieldsOf(msgs[i].Metadata).text("copy_of")) && !slices.Contains(ids, msgs[i].ID) {
				ids = append(ids, msgs[i].ID)
			}
		}
		q.After = next
	}
	return ids, nil
}

// repeatID returns the id of a copy that stands before the message first.
func repeatID(first string, index int) string { return itemID("", first, index) }
