package copies

import (
	"cmp"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/format/resent"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/said"
)

// This file pairs the turns that a program has resent with their originals.

// clockError is by how many milliseconds two trusted clocks may differ.
const clockError = 1000

// resentRows returns the hearsay of each request. A row counts only when the op behind it has arrived.
func resentRows(feed []*write) (rows [][]*message) {
	var row []*message
	for _, op := range feed {
		m := op.message
		if m != nil && session.IsMoved(m.id) {
			if m.write == op {
				rows = append(rows, []*message{m})
			}
		} else if m != nil && m.hearsay {
			if m.write == op {
				row = append(row, m)
			}
			continue
		}
		if len(row) > 0 {
			rows = append(rows, row)
		}
		row = nil
	}
	return rows
}

// pairResent finds the copies in the hearsay of one request.
func (w *window) pairResent(row []*message) {
	unspoken := func(m *message) bool {
		return said.IsClosing(m.id) || m.role == modelapi.System || m.role == resent.Reasoning
	}
	spoken, missed := slices.DeleteFunc(slices.Clone(row), unspoken), slices.DeleteFunc(w.missedBy(row), unspoken)
	var resentBefore conflict.Rank // the program has sent what is older with an earlier request, if at all
	compared := row[0].comparedVersion()
	for _, m := range w.messages {
		if (m.hearsay || m.lacksEarlierTurns()) && m.seenBy(compared) {
			resentBefore = m.rank()
		}
	}
	a := align(spoken, missed, func(i, j int) likeness {
		like := compareResent(spoken[i], missed[j])
		if like == textless && (missed[j].rank().Compare(resentBefore) < 0 || !session.IsOfEndpoint(missed[j].id)) {
			return unlike // only the turns of the endpoint are certainly in some program's history
		}
		if like == textless && answerAt(missed, j) && j > 0 && !answerAt(missed, j-1) && isOwnWords(spoken, i) {
			return unlike
		}
		if like == textless && otherHalfIsElsewhere(spoken, missed, i, j) {
			return unlike
		}
		return like
	})
	a.unpairUncertain()
	a.pairReworded()
	a.dropCopies()
	for i := len(row) - 2; i >= 0; i-- { // reasoning goes with its answer
		if row[i].role == resent.Reasoning && row[i+1].drop {
			row[i].drop = true
		}
	}
}

// otherHalfIsElsewhere reports whether the row has the rest of the turn of missed[j], but not beside row[i].
func otherHalfIsElsewhere(row, missed []*message, i, j int) bool {
	step := 1
	if answerAt(missed, j) {
		step = -1
	}
	i, j = i+step, j+step
	if j < 0 || j == len(missed) || answerAt(missed, j) == (step < 0) {
		return false
	}
	fits := func(m *message) bool { return compareResent(m, missed[j]) >= similar }
	return (i < 0 || i == len(row) || !fits(row[i])) && slices.ContainsFunc(row, fits)
}

// isOwnWords reports whether the assistant's message at i follows another one of the assistant, and so answers no question.
func isOwnWords(row []*message, i int) bool {
	if i == 0 {
		return row[0].put().Parent != ""
	}
	return answerAt(row, i-1)
}

func compareResent(hearsay, m *message) likeness {
	switch {
	case hearsay.drop && hearsay.survivor == m.id || m.drop && m.survivor == hearsay.id:
		return paired
	case hearsay.drop || m.drop && !m.live || hearsay.role != m.role, hearsay.result != "" && m.result != "" && hearsay.result != m.result:
		return unlike
	case hearsay.hasItemIDOf(m):
		return named
	case hearsay.words != "" && hearsay.words == m.words, hearsay.hasCallIDOf(m):
		return equal
	case resembles(hearsay.words, m.words):
		return similar
	case m.removedWithoutSeeing(hearsay) && !certainlyLater(m, hearsay): // law 1: one node would not have stored it either
		return textless
	}
	return unlike
}

// hasItemIDOf reports whether a piece of hearsay came with the item id of a message, or with the same one as that message.
func (m *message) hasItemIDOf(original *message) bool {
	return m.tag != "" && (m.tag == original.itemTag || m.tag == original.tag && strings.HasPrefix(m.id, "msg_"))
}

// hasCallIDOf reports whether a piece of hearsay is a call or a result with the call id of a message. A program may number its own calls
// anew in each turn, and a tool may run twice. So the id decides only for the model's calls, and if a text is gone.
func (m *message) hasCallIDOf(original *message) bool {
	id := cmp.Or(original.call, original.result)
	if id == "" || id != cmp.Or(m.call, m.result) && m.tag != session.TagOfCall(id) {
		return false
	}
	return original.call != "" && !original.hearsay || m.isEmptied() || original.isEmptied()
}

// resembles reports whether a program may have made a text from another, by wrapping or shortening it.
func resembles(sent, stored string) bool {
	if sent == "" || stored == "" {
		return false
	}
	return strings.Contains(sent, stored) || strings.HasPrefix(stored, sent) || strings.HasSuffix(stored, sent) ||
		2*len(sent) >= len(stored) && strings.Contains(stored, sent)
}

func certainlyLater(m, than *message) bool {
	return m.Stamp.Trust == clocksync.Synced && than.Stamp.Trust == clocksync.Synced && m.Stamp.Wall > than.Stamp.Wall+clockError
}

// unpairUncertain undoes the pairs behind the last answer that is certainly a copy, unless they are certain by themselves.
// Nothing before that answer is new (law 6).
func (a *alignment) unpairUncertain() {
	for i, v := range slices.Backward(a.row) {
		if !a.has(i) || a.byPlaceAlone(i) {
			continue
		}
		if v.role == modelapi.User {
			answerIsGone := answerAt(a.row, i+1) && a.row[i+1].isEmptied()
			if a.like[i] < named && !a.has(i+1) && !answerIsGone && (a.like[i] == similar || a.answeredDifferently(i)) {
				a.unpair(i)
			}
			continue
		}
		// A program may give the same answer of its own to many questions.
		if i == 0 || a.has(i-1) || a.like[i] >= named {
			return
		}
		questionIsGone := a.row[i-1].role == modelapi.User && a.row[i-1].isEmptied()
		if (a.like[i] == equal || questionIsGone) && !a.missed[a.at[i]].hearsay {
			return
		}
		a.unpair(i)
	}
}

// byPlaceAlone reports whether the messages at i were paired only by their position, because a text is gone. Such a
// pair proves nothing about its neighbours.
func (a *alignment) byPlaceAlone(i int) bool {
	return a.like[i] == textless || a.like[i] == paired && a.missed[a.at[i]].removedWithoutSeeing(a.row[i])
}

// answeredDifferently reports whether both questions of a pair have an answer with a text. People repeat themselves.
func (a *alignment) answeredDifferently(i int) bool {
	return answerAt(a.row, i+1) && answerAt(a.missed, a.at[i]+1) && a.row[i+1].words != ""
}

func answerAt(list []*message, i int) bool {
	return i < len(list) && list[i].role == modelapi.Assistant
}

// pairReworded pairs messages by their neighbours, because the program has reworded them or their text is gone.
func (a *alignment) pairReworded() {
	free, firstFree := 0, 0 // where the unpaired messages before i begin, in the row and among the missed ones
	for i := range a.row {
		if !a.has(i) {
			asked := a.has(i-1) && a.like[i-1] >= similar && a.row[i-1].role == modelapi.User
			if !asked || a.row[i].words != "" || !answerAt(a.row, i) || !answerAt(a.missed, firstFree) || slices.Contains(a.at, firstFree) {
				continue
			}
			a.at[i], a.like[i] = firstFree, similar
		}
		j := a.at[i]
		if !a.byPlaceAlone(i) {
			a.pairBefore(i, a.row[free:i], a.missed[firstFree:j])
		}
		free, firstFree = i+1, j+1
	}
}

// pairBefore looks at the unpaired messages before the pair at i. If an answer is paired, so is its question. Earlier
// turns are paired if there are equally many, and if the original's node had found all turns of its request.
func (a *alignment) pairBefore(i int, row, missed []*message) {
	count, original := 0, a.missed[a.at[i]]
	if len(row) > 0 && len(missed) > 0 && original.role == modelapi.Assistant && !answerAt(missed, len(missed)-1) {
		count = 1
	}
	if len(row) == len(missed) && (original.turn == nil || !original.turn.Doubt.Unmatched) {
		count = len(row)
	}
	row, missed = row[len(row)-count:], missed[len(missed)-count:]
	if !slices.EqualFunc(row, missed, func(x, y *message) bool { return x.role == y.role }) {
		return
	}
	for n := 1; n <= count; n++ {
		a.at[i-n], a.like[i-n] = a.at[i]-n, similar
	}
}
