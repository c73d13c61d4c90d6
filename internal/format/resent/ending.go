package resent

import (
	"iter"
	"slices"
)

// searchedItems at the end of a session may be the border behind a program's own turns. The limit keeps the cost of the
// search linear in the length of the request.
const searchedItems = 128

// Ending is the end of a session, and what the node knows of the session's past. The zero value is a new session.
type Ending struct {
	Items []Stored
	// Finished is the index behind the last finished turn. Replies of staff and unanswered questions may follow.
	Finished int

	Earlier bool // the session has messages before Items
	Away    bool // some messages could not be read, because only the core has them

	Removed      bool // a message of this chat, or of its person, may have been removed
	Cleared      bool // some of those messages may have left no placeholder
	ClearedSince bool // the session was cleared or compacted, and its last finished turn had not seen that

	Chain    bool // a reply to a response gets its history from this session, which must therefore store summaries too
	Customer bool // the client may not add answers of its own
	Stopped  Item // the question of a turn whose client has left, and which will not be stored
}

// Find returns the index of the latest stored item that a resent item is, or -1.
func (s *Ending) Find(sent Item) int {
	return lastIndex(s.Items, func(item Stored) bool { return item.is(sent) })
}

// Has reports whether a resent item is among the stored ones.
func (s *Ending) Has(sent Item) bool { return s.Find(sent) >= 0 }

// Blank reports whether nobody has asked in the session and nothing was removed. A blank session gets a whole history.
func (s *Ending) Blank() bool {
	return !s.Earlier && !s.Removed && !slices.ContainsFunc(s.Items, Stored.Asks)
}

// isStep reports whether the assistant's item at an index, or -1, is a step of the dialogue. A program may repeat its other
// words, such as an example, in every turn.
func (s *Ending) isStep(i int) bool {
	return i >= 0 && (i >= s.Finished || s.Items[i].ByModel || s.Items[i].Call != "")
}

// LastAnswer returns the index of the input's last answer, or -1. Further messages of the assistant in the same row are the
// program's own. So is a row that ends the input or calls a tool, if the session does not have it.
func (s *Ending) LastAnswer(input []Item) int {
	answer, own := -1, true
	for i, sent := range slices.Backward(input) {
		switch at := s.Find(sent); {
		case sent.Role == Reasoning:
		case !sent.Answers() && answer >= 0:
			return answer
		case !sent.Answers():
			own = false
		case s.isStep(at) && (!own || s.Items[at].Equals(sent)):
			return i
		case sent.Call != "":
			own = true
		case !own:
			answer = i
		}
	}
	return answer
}

// SharedAnswer returns the index of the input's last answer that the session has too, or -1.
func (s *Ending) SharedAnswer(input []Item) int {
	skipped := max(len(s.Items)-searchedItems, 0)
	recent := Ending{Items: s.Items[skipped:], Finished: s.Finished - skipped}
	stored := func(sent Item) bool { return sent.Answers() && recent.isStep(recent.Find(sent)) }
	shared := s.LastAnswer(input)
	if shared >= 0 && !s.isStep(s.Find(input[shared])) {
		shared = lastIndex(input[:shared], stored)
	}
	if shared < 0 || s.hasQuestionOf(input, shared) {
		return shared
	}
	// The program may have answered a question itself, with words that the model has used before.
	at := s.Find(input[shared]) - skipped
	for i, sent := range slices.Backward(input[:shared]) {
		if !stored(sent) {
			continue
		}
		if earlier := recent.Find(sent); earlier > at || earlier == at && recent.hasQuestionOf(input, i) {
			return i
		}
	}
	return shared
}

// hasQuestionOf reports whether the session has the question of the answer at an index, or the input has none.
func (s *Ending) hasQuestionOf(input []Item, answer int) bool {
	question := lastIndex(input[:answer], Item.Asks)
	return question < 0 || s.Has(input[question])
}

// NeedsAll reports whether the plan for a long input depends on its early items, which the caller may otherwise leave out.
// Those are plain messages, and earlyAnswers yields the texts of the assistant's.
func (s *Ending) NeedsAll(late []Item, earlyAnswers iter.Seq[string]) bool {
	if s.Blank() || s.stopsAt(late, -1) {
		return true
	}
	last := lastIndex(s.Items, Stored.isModelsAnswer)
	if s.Customer || s.Removed || last < 0 || s.SharedAnswer(late) >= 0 {
		return false
	}
	for text := range earlyAnswers {
		if s.Items[last].beginsWith(text) {
			return true
		}
	}
	return false
}

// border returns the index of the answer behind which an input is new, or -1 if all is new.
func (s *Ending) border(input []Item) int {
	last := s.LastAnswer(input)
	if s.Customer {
		return last
	}
	if shared := s.SharedAnswer(input); shared != last && s.stopsAt(input, shared) {
		return shared // law 5
	}
	if at := lastIndex(input, s.Stopped.Equals); at >= 0 && at < last { // only the program has the interrupted turn
		return s.LastAnswer(input[:at+1])
	}
	return last // laws 1 and 6
}

// stopsAt reports whether the input's items behind the shared answer are certainly new. They are not if the session has
// later answers that they could reword, or has lost messages that they could repeat. shared may be -1.
func (s *Ending) stopsAt(input []Item, shared int) bool {
	if shared < 0 {
		return !s.Earlier && !s.Removed && !slices.ContainsFunc(s.Items, Stored.Answers)
	}
	at := s.Find(input[shared])
	later := s.Items[at+1:]
	wentOn := slices.ContainsFunc(later, func(item Stored) bool {
		return item.Answers() && item.ByModel && !slices.ContainsFunc(input, item.is)
	})
	call := s.Items[at].Call
	openCall := call != "" && !slices.ContainsFunc(later, func(item Stored) bool { return item.Call == call })
	if s.Removed && !(s.isWholeFrom(at) && s.sharesAnswerBefore(input, shared, at)) {
		return openCall && !wentOn
	}
	return openCall || !wentOn
}

// isWholeFrom reports whether the item at an index belongs to the last finished turn, and no removal has taken anything behind it.
// A chain cannot tell, because a later turn may have gone to another chain.
func (s *Ending) isWholeFrom(at int) bool {
	if s.Chain || s.ClearedSince || at >= s.Finished || slices.ContainsFunc(s.Items[at:s.Finished], Stored.Asks) {
		return false
	}
	return !slices.ContainsFunc(s.Items[at:], func(item Stored) bool { return item.Removed })
}

// sharesAnswerBefore reports whether the input and the session also agree on the question of a shared answer, and on the answer
// before that question. One turn is too little: a stale tab may have said "Hello" too, and gone on with what was removed since.
func (s *Ending) sharesAnswerBefore(input []Item, shared, at int) bool {
	sentQuestion, storedQuestion := lastIndex(input[:shared], Item.Asks), lastIndex(s.Items[:at], Stored.Asks)
	if sentQuestion < 0 || storedQuestion < 0 || !s.Items[storedQuestion].is(input[sentQuestion]) {
		return false
	}
	sent := lastIndex(input[:sentQuestion], Item.Answers)
	stored := lastIndex(s.Items[:storedQuestion], func(item Stored) bool { return item.Answers() && !item.Removed })
	if stored < 0 {
		return s.lostOnlyFirstTurn()
	}
	return sent >= 0 && s.Items[stored].is(input[sent])
}

// lostOnlyFirstTurn reports whether at most one question was removed, as when the first answer is regenerated. No removed turn can
// then follow another one.
func (s *Ending) lostOnlyFirstTurn() bool {
	lost := 0
	for _, item := range s.Items {
		if item.Removed && item.Asks() {
			lost++
		}
	}
	return !s.Cleared && !s.Earlier && lost <= 1
}
