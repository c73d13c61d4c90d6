package openaiapi

import (
	"slices"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/format/resent"
	"github.com/causeway-sync/causeway/internal/session"
)

// Some frameworks remove the ids from the items that they resend, or copy into a conversation. A distinctive answer
// that this node has given to only one chat then stands for its id.

// origin says where an answer was given. It is zero if several chats got that answer.
type origin struct {
	chain    string
	question string // as a digest
}

// answerKey is the digest under which [Endpoint].answers has the [origin] of an answer.
func answerKey(cmd *session.Command, g resent.Item) string {
	return keyOf(cmd.Space, cmd.Subject, g.Role, g.Call, g.Words)
}

// rememberAnswer notes the output of a turn in a chain.
func (e *Endpoint) rememberAnswer(t *turn, output []fields) {
	if !t.store || !isChain(t.at.session) {
		return
	}
	o := origin{chain: t.at.session}
	for i, d := range slices.Backward(t.view.unsaved) {
		if d.Role == modelapi.User {
			o.question = keyOf(gistsOf(t.view.unsaved[i : i+1])[0].Words)
			break
		}
	}
	for _, item := range output {
		if len(item.text("call_id")) >= distinctCallID || len(plainText(item["content"])) >= distinctText {
			key := answerKey(&t.cmd, gistOf(item))
			if other, known, _ := e.answers.PeekOrAdd(key, o); known && other.chain != o.chain {
				e.answers.Add(key, origin{})
			}
		}
	}
}

// recognise cites the chain of the last known answer among items whose ids cite none. With withQuestion, the items must have
// its question too.
func (e *Endpoint) recognise(c *Call, items []session.Draft, withQuestion bool) {
	if slices.ContainsFunc(c.cited, func(at ref) bool { return isChain(at.session) }) {
		return
	}
	gists := gistsOf(items)
	for _, g := range slices.Backward(gists) {
		o, _ := e.answers.Get(answerKey(&c.Command, g))
		if o.chain != "" && (!withQuestion || slices.ContainsFunc(gists, func(g resent.Item) bool { return keyOf(g.Words) == o.question })) {
			c.cited = append(c.cited, ref{session: o.chain})
			return
		}
	}
}
