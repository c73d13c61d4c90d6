package openaiapi

import (
	"cmp"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/format/closing"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
)

// Most frameworks send the whole history with each request. The new turn is what follows the last answer in that history.
// Earlier items are never added to a session that has a dialogue, so it does not matter how a program trims or rewords them.

const reasoning = "reasoning"

// gist is what an item says, without the ids, defaults and spacing that frameworks change.
type gist struct {
	role  string // for a model, or reasoning
	call  string // the id of a tool call, also in its result
	words string
}

// gistOf leaves out the arguments of a call, which frameworks encode anew. The id and the name tell calls apart.
func gistOf(item fields) gist {
	g := gist{modelapi.RoleFor(roleOf(item)), item.text("call_id"), plainText(item["content"]) + plainText(item["output"])}
	if isCall(item) {
		g.words = item.text("name")
	} else if item.text("type") == reasoning {
		g.role, g.words = reasoning, item.text("encrypted_content")
	}
	g.words = withoutSpacing.Replace(g.words)
	return g
}

var withoutSpacing = strings.NewReplacer(" ", "", "\n", "", "\r", "", "\t", "")

func gistsOf(drafts []session.Draft) []gist {
	gists := make([]gist, len(drafts))
	for i := range drafts {
		gists[i] = gistOf(itemsOf("", messageOf(&drafts[i]))[0])
	}
	return gists
}

func (g gist) asks() bool    { return g.role == modelapi.User || g.role == modelapi.Tool }
func (g gist) answers() bool { return g.role == modelapi.Assistant }

// storedItem is an item at the end of a session.
type storedItem struct {
	gist
	id      string
	removed bool // it was redacted or edited, so only its role is known
	byModel bool // it is in the output of a response
}

// is reports whether a resent item is this one. A voice agent resends only the part of an answer that it has spoken.
func (s storedItem) is(g gist) bool {
	return !s.removed && s.role == g.role && s.call == g.call && (s.words == g.words || g.answers() && strings.HasPrefix(s.words, g.words))
}

// ending is the end of a session.
type ending struct {
	views.Provenance
	items    []storedItem
	parents  map[string]string // of the messages that were read
	finished int               // the index behind the last finished turn. Replies of staff and unanswered questions may follow.
	away     bool              // some of the messages could not be read, because they are only at the core
}

// readEnding reads up to a number of messages at the end of a session.
func (e *Endpoint) readEnding(c *Call, t *turn, id string, most int) (_ *ending, err error) {
	s := &ending{parents: map[string]string{}}
	q := views.ProvenanceQuery{Session: id, Labels: withNames(t.labels, t.names)}
	rec := &record{}
	for msg, err := range e.backwards(service.WithMarks(c.ctx(), 0), c.space(), id, most, c.Allowance) {
		if err != nil {
			return nil, err
		}
		s.parents[msg.ID] = msg.Parent
		if closing.Is(msg.ID) {
			rec, _ = recordOf(msg)
			q.Since = cmp.Or(q.Since, msg.ID)
			continue
		}
		item := storedItem{id: msg.ID, removed: msg.Redacted || msg.EditedAt != nil, byModel: slices.Contains(rec.Output, msg.ID)}
		gists := []gist{{role: modelapi.RoleFor(msg.Role)}}
		if !item.removed {
			gists = storedGists([]session.Message{*msg})
		}
		for _, item.gist = range slices.Backward(gists) {
			s.items = append(s.items, item)
		}
		if q.Since != "" {
			s.finished += len(gists)
		}
	}
	slices.Reverse(s.items)
	s.Provenance, err = e.node.Provenance(c.ctx(), c.space(), q)
	return s, err
}

// find returns the index of the latest stored item that a resent item is, or -1.
func (s *ending) find(g gist) int {
	return lastIndex(s.items, func(item storedItem) bool { return item.is(g) })
}

// isAnswer reports whether the assistant's item at an index, or -1, is a step of the dialogue. A program may repeat its other
// words, such as an example, in every turn.
func (s *ending) isAnswer(i int) bool {
	return i >= 0 && (i >= s.finished || s.items[i].byModel || s.items[i].call != "")
}

// position says where the new turn of an input begins.
type position struct {
	start  int    // the index of the first new item
	stored int    // the index of the input's last answer in the [ending], or -1
	again  string // the stored question, if the input only asks for another answer to it
}

// lastAnswer returns the index of the input's last answer, or -1. Further messages of the assistant in the same row are the
// program's own. So is a row that ends the input or calls a tool, if the session does not have it.
func (s *ending) lastAnswer(input []gist) int {
	answer, own := -1, true
	for i, g := range slices.Backward(input) {
		switch at := s.find(g); {
		case g.role == reasoning:
		case !g.answers() && answer >= 0:
			return answer
		case !g.answers():
			own = false
		case s.isAnswer(at) && (!own || s.items[at].gist == g):
			return i
		case g.call != "":
			own = true
		case !own:
			answer = i
		}
	}
	return answer
}

// newTurn finds the new turn of an input, behind the answer at an index or -1.
func (s *ending) newTurn(input []gist, answer int) position {
	p := position{start: answer + 1, stored: -1}
	question := lastIndex(s.items, storedItem.asks)
	since := s.items[max(question, 0):] // what the session has behind that answer
	if answer >= 0 {
		p.stored, since = s.find(input[answer]), s.items[s.finished:]
	}
	if s.isAnswer(p.stored) {
		since = s.items[p.stored+1:]
	} else if answer >= 0 && p.stored < 0 && !s.away && !slices.ContainsFunc(input[:answer], gist.asks) {
		p.start = answer // a greeting, which answers nothing
	}
	// The program may have sent a question before without keeping an answer, as during a takeover. If a removal may have
	// taken such items without a trace, only the current question is certain to be new.
	untraceable := s.Removed && slices.ContainsFunc(input, gist.answers) && (s.ClearedSince || s.finished == 0 || p.stored < 0)
	current, end := currentQuestion(input)
	for i := p.start; i < current; i++ {
		sent := func(item storedItem) bool { return item.gist == input[i] || item.removed && item.role == input[i].role }
		if input[i].role != modelapi.System && (untraceable || slices.ContainsFunc(since, sent)) {
			p.start = i + 1
		}
	}
	// The same question behind the same answer asks for another answer, unless it was said twice or replies to staff.
	byStaff := func(item storedItem) bool { return item.answers() && !item.byModel }
	if s.isAnswer(p.stored) && question > p.stored && s.items[question].is(input[end-1]) && input[end-1] != input[end-2] &&
		!slices.ContainsFunc(s.items[question:], byStaff) {
		p.start, p.again = end, s.items[question].id
	}
	return p
}

// currentQuestion returns the range of the user's message, or of the tool results, with which an input ends.
func currentQuestion(input []gist) (from, to int) {
	to = 1 + lastIndex(input, func(g gist) bool { return g.asks() || g.answers() })
	if to > 0 && input[to-1].role == modelapi.User {
		return to - 1, to
	}
	return 1 + lastIndex(input[:to], func(g gist) bool { return g.role != modelapi.Tool }), to
}

// withCalls returns the new turn, and before it the calls that its tool results need and the session lacks. Such a call may
// have been removed, so it comes without its arguments.
func (s *ending) withCalls(input []session.Draft, gists []gist, start int) (turn []session.Draft) {
	for i, result := range gists[start:] {
		call := lastIndex(gists[:start+i], func(g gist) bool { return g.answers() && g.call == result.call })
		if result.role != modelapi.Tool || call < 0 || call >= start || s.find(gists[call]) >= 0 {
			continue
		}
		bare := fields{"type": encode("function_call"), "call_id": encode(result.call), "name": encode(cmp.Or(input[call].Name, "tool")), "arguments": encode("{}")}
		turn = append(turn, draftOf(bare, input[call].ID, ""))
	}
	return append(turn, input[start:]...)
}

// lastIndex returns the index of the last element that satisfies a test, or -1.
func lastIndex[T any](list []T, test func(T) bool) int {
	for i := range slices.Backward(list) {
		if test(list[i]) {
			return i
		}
	}
	return -1
}
