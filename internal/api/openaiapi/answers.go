package openaiapi

import (
	"slices"
	"sync"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/session"
)

// Some frameworks remove the ids from the items that they resend, or copy into a conversation. A distinctive answer
// that this node has given to only one chat then stands for its id.

// answers remembers digests of the latest answers in chains. The zero value is ready for use.
type answers struct {
	mu         sync.Mutex
	newer, old map[answerKey]origin
}

type answerKey struct {
	space, subject string
	answer         gist
}

// origin says where an answer was given. It is zero if several chats got that answer.
type origin struct {
	chain    string
	question gist
}

func (a *answers) find(key answerKey) origin {
	a.mu.Lock()
	defer a.mu.Unlock()
	if o, known := a.newer[key]; known {
		return o
	}
	return a.old[key]
}

func (a *answers) add(key answerKey, o origin) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, generation := range []map[answerKey]origin{a.old, a.newer} {
		if other, known := generation[key]; known && other.chain != o.chain {
			o = origin{}
		}
	}
	if a.newer == nil || len(a.newer) == knownAnswers {
		a.old, a.newer = a.newer, map[answerKey]origin{}
	}
	a.newer[key] = o
}

// rememberAnswer notes the output of a turn in a chain.
func (e *Endpoint) rememberAnswer(t *turn, output []fields) {
	if !t.store || !isChain(t.at.session) {
		return
	}
	o := origin{chain: t.at.session}
	for i, d := range slices.Backward(t.view.unsaved) {
		if d.Role == modelapi.User {
			o.question = gistsOf(t.view.unsaved[i : i+1])[0]
			break
		}
	}
	for _, item := range output {
		if len(item.text("call_id")) >= distinctCallID || len(plainText(item["content"])) >= distinctText {
			e.answers.add(answerKey{t.cmd.Space, t.cmd.Subject, gistOf(item)}, o)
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
		o := e.answers.find(answerKey{c.space(), c.Command.Subject, g})
		if o.chain != "" && (!withQuestion || slices.Contains(gists, o.question)) {
			c.cited = append(c.cited, ref{session: o.chain})
			return
		}
	}
}
