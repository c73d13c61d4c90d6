package resent

import (
	"slices"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
)

// Plan says what a session gets of an input, and how much of the session the model may see.
type Plan struct {
	// Start is the index of the first new item. All items from there on are stored.
	Start int
	// Current is the index of the current question. The new items before it are hearsay: the node has not witnessed them.
	Current int
	// Calls are the indexes of earlier calls that new results need, and that the session lacks. Such a call may have been
	// removed, so it is stored without its arguments.
	Calls []int

	// Again is the id of the stored question, if the input only asks for another answer to it.
	Again string
	// Before is the id of the message before which the model's view of the session ends, or "" if the model sees all.
	Before string

	// Unmatched says that the session lacks an item just before Start. That item is reworded, removed or lost.
	Unmatched bool
}

// Plan decides what is new in an input.
func (s *Ending) Plan(input []Item) Plan {
	var p Plan
	if s.Blank() { // the session may have a greeting
		p.Start = 1 + lastIndex(input, func(sent Item) bool { return sent.Answers() && s.Has(sent) })
		p.Current, _ = currentQuestion(input, p.Start)
		return p
	}
	border := s.border(input)
	p.Start = s.firstNew(input, border)
	if !s.Chain {
		p.Start += 1 + lastIndex(input[p.Start:], func(sent Item) bool { return sent.Summary })
	}
	p.Unmatched = slices.ContainsFunc(input[max(border, 0):p.Start], func(sent Item) bool {
		return sent.Spoken() && !sent.Summary && !s.Has(sent)
	})
	current, end := currentQuestion(input, p.Start)
	p.Current, p.Again = current, s.askedAgain(input[:end], border)
	if p.Again != "" {
		p.Start = end
	}
	p.Calls = s.LackedCalls(input, p.Start)
	p.Before = s.endOfView(input[:end], current, p)
	return p
}

// firstNew returns the index of the first item behind the border that the session has not got yet. The program may have
// sent a question before without keeping an answer, as during a takeover. The current question is always new (law 5).
func (s *Ending) firstNew(input []Item, border int) int {
	start, at := border+1, -1
	since := s.Items[max(lastIndex(s.Items, Stored.Asks), 0):] // what the session has behind the border
	if border >= 0 {
		at, since = s.Find(input[border]), s.Items[s.Finished:]
	}
	if s.isStep(at) {
		since = s.Items[at+1:]
	} else if border >= 0 && at < 0 && s.isGreeting(input, border) {
		start = border
	}
	// If a removal may have taken items without a trace, only the current question is certain to be new (law 1).
	untraceable := s.Removed && slices.ContainsFunc(input, Item.Answers) && (s.ClearedSince || s.Finished == 0 || at < 0)
	current, _ := currentQuestion(input, start)
	for i := start; i < current; i++ {
		sent := input[i]
		same := func(item Stored) bool {
			return item.is(sent) && item.Equals(sent) || item.Removed && item.Role == sent.Role
		}
		if sent.Role != modelapi.System && (untraceable || slices.ContainsFunc(since, same)) {
			start = i + 1
		}
	}
	return start
}

// isGreeting reports whether an answer that the session lacks answers nothing, as a greeting or a summary does. Once a model has
// answered in the session, such an answer may be that one in other words.
func (s *Ending) isGreeting(input []Item, answer int) bool {
	if s.Away || slices.ContainsFunc(input[:answer], Item.Asks) {
		return false
	}
	return input[answer].Summary || !slices.ContainsFunc(s.Items, Stored.isModelsAnswer)
}

// currentQuestion returns the range of the user's message, or of the tool results, with which an input ends. If that question
// is not before start, the program may have added the first words of the answer.
func currentQuestion(input []Item, start int) (from, to int) {
	to = 1 + lastIndex(input, Item.Spoken)
	if asked := lastIndex(input, Item.Asks); asked >= start && to == len(input) {
		to = asked + 1
	}
	if to > 0 && input[to-1].Role == modelapi.User {
		return to - 1, to
	}
	return 1 + lastIndex(input[:to], func(sent Item) bool { return !sent.isResult() }), to
}

// askedAgain returns the id of the session's last question if the input ends with that question behind the same answer.
// Such an input asks for another answer, unless the question was said twice, replies to staff, or has had no answer.
func (s *Ending) askedAgain(input []Item, border int) string {
	if border < 0 || len(input) < border+2 {
		return ""
	}
	at, question := s.Find(input[border]), lastIndex(s.Items, Stored.Asks)
	asked, before := input[len(input)-1], input[len(input)-2]
	if !s.isStep(at) || question <= at || !s.Items[question].is(asked) || asked == before || s.Items[question].Failed {
		return ""
	}
	if slices.ContainsFunc(s.Items[question:], func(item Stored) bool { return item.Answers() && !item.ByModel }) {
		return ""
	}
	return s.Items[question].ID
}

// LackedCalls returns [Plan.Calls] for the results from start on.
func (s *Ending) LackedCalls(input []Item, start int) (calls []int) {
	for i := start; i < len(input); i++ {
		if !input[i].isResult() {
			continue
		}
		if call := callOf(input, i); call >= 0 && call < start && !s.Has(input[call]) {
			calls = append(calls, call)
		}
	}
	return calls
}

// callOf returns the index of the call that the result at an index answers, or -1.
func callOf(input []Item, result int) int {
	return lastIndex(input[:result], func(sent Item) bool { return sent.isCall() && sent.Call == input[result].Call })
}

// endOfView returns [Plan.Before] for an input that ends with its current question (law 4).
func (s *Ending) endOfView(input []Item, current int, p Plan) string {
	if current == len(input) || !input[current].isResult() {
		return p.Again // the model does not see the answer that it replaces
	}
	// A model gets each result right behind its call, so it must not get what was said since the call.
	last := -1
	for i := current; i < len(input); i++ {
		call := callOf(input, i)
		if call >= p.Start {
			return ""
		}
		if call >= 0 {
			last = max(last, s.Find(input[call]))
		}
	}
	if last < 0 {
		return ""
	}
	rest := s.Items[last:]
	for len(rest) > 0 && (rest[0].ByModel || rest[0].isCall()) { // the rest of the call's response
		rest = rest[1:]
	}
	for len(rest) > 0 && rest[0].isResult() {
		rest = rest[1:]
	}
	if len(rest) == 0 {
		return ""
	}
	return rest[0].ID
}

// Fork decides what a new session gets of an input that began in this one. It returns the indexes of the earlier items that
// this session still has (law 1), and the plan for the rest. System messages are kept if keepSystem is set.
func (s *Ending) Fork(input []Item, keepSystem bool) (kept []int, _ Plan) {
	start := s.Plan(input).Start
	var fork Ending
	for i, sent := range input[:start] {
		called := !sent.isResult() || slices.ContainsFunc(fork.Items, func(item Stored) bool { return item.Call == sent.Call })
		if called && (s.Has(sent) || sent.Role == modelapi.System && keepSystem) {
			kept = append(kept, i)
			fork.Items = append(fork.Items, Stored{Item: sent})
		}
	}
	return kept, Plan{Start: start, Calls: fork.LackedCalls(input, start)}
}
