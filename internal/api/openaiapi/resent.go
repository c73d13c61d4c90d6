package openaiapi

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/format/closing"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/format/rawjson"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
)

// Most frameworks send the whole history with each request. This file finds out which of those items a session has
// already. That decides only what is stored: the model gets the history as the client sent it.

// gist is what an item says, without the ids, defaults and spacing that frameworks change.
type gist struct {
	role string            // for a model, or reasoning
	sum  [sha256.Size]byte // zero for a message that was redacted or edited
}

const reasoning = "reasoning"

func gistOf(item fields) gist {
	var arguments any
	if json.Unmarshal([]byte(item.text("arguments")), &arguments) != nil {
		arguments = item["arguments"]
	}
	g := gist{role: modelapi.RoleFor(roleOf(item))}
	if item.text("type") == reasoning {
		g.role = reasoning
	}
	g.sum = sha256.Sum256(encode([]any{item.text("type"), item.text("call_id"), item.text("input"), item.text("encrypted_content"),
		arguments, plainText(item["content"]), plainText(item["output"])}))
	return g
}

// plainText joins the texts of a content, and the data of its pictures and files.
func plainText(content json.RawMessage) string {
	text, _ := rawjson.String(content)
	texts := []string{text}
	parts, _ := modelapi.Elements(content)
	for i := range parts {
		part := fieldsOf(parts[i])
		texts = append(texts, cmp.Or(part.text("text"), part.text("refusal"), part.text("image_url"), part.text("file_data")))
	}
	return strings.TrimSpace(strings.Join(texts, ""))
}

func gistsOf(drafts []session.Draft) []gist {
	gists := make([]gist, len(drafts))
	for i := range drafts {
		gists[i] = gistOf(itemsOf("", messageOf(&drafts[i]))[0])
	}
	return gists
}

func (g gist) removed() bool { return g.sum == [sha256.Size]byte{} }

// spoken reports whether the item is a step of the dialogue. Frameworks add, move and drop the others.
func (g gist) spoken() bool { return g.role != modelapi.System && g.role != reasoning }

// The places of input items that are not among the stored ones.
const (
	fresh   = -1 // it is to be stored
	removed = -2 // it may be a message that was redacted or edited, and must not come back
)

// overlap is how an input lies over the stored items.
type overlap struct {
	places   []int // for each item of the input: its index among the stored items, fresh or removed
	answered bool  // the input has a stored answer
	gapless  bool  // all spoken items before that answer are stored too
	atEnd    bool  // the stored dialogue has nothing behind the input
}

// overlay finds an input among stored items. The last answer that both have divides the input. What follows that answer
// is stored only if it follows there too, so the same words in a later turn are new.
func overlay(input, stored []gist) overlap {
	o := overlap{places: slices.Repeat([]int{fresh}, len(input)), gapless: true}
	where := map[gist][]int{}
	for i, g := range stored {
		where[g] = append(where[g], i)
	}
	answer, next := len(input)-1, 0
	for answer >= 0 && (input[answer].role != modelapi.Assistant || where[input[answer]] == nil) {
		answer--
	}
	for i, before := answer, len(stored); i >= 0; i-- {
		switch same := where[input[i]]; {
		case same != nil:
			n, _ := slices.BinarySearch(same, before)
			if o.places[i] = same[max(n-1, 0)]; input[i].spoken() {
				before = o.places[i]
			}
		case input[i].role == reasoning || where[gist{role: input[i].role}] != nil:
			o.places[i] = removed
		case input[i].spoken():
			o.gapless = false
		}
	}
	if o.answered = answer >= 0; o.answered {
		next = o.places[answer] + 1
	}
	for i := answer + 1; i < len(input); i++ {
		last, rest := i == len(input)-1, stored[next:]
		n := slices.IndexFunc(rest, func(g gist) bool { return g == input[i] || g.removed() && g.role == input[i].role && !last })
		// The current question is old only if its answer is regenerated: it has a history, and is the last one stored.
		if n >= 0 && (!last || o.answered && !slices.ContainsFunc(rest[n+1:], func(g gist) bool { return g.role == modelapi.User })) {
			o.places[i], next = next+n, next+n+1
		} else if input[i].spoken() {
			break
		}
	}
	o.atEnd = !slices.ContainsFunc(stored[next:], gist.spoken)
	return o
}

// resent is an [overlap] with a session.
type resent struct {
	overlap
	ids     []string          // the message of each stored item
	parents map[string]string // of all messages that were read
}

// compare lays an input over the end of a session.
func (e *Endpoint) compare(c *Call, id string, input []gist) (resent, error) {
	r := resent{parents: map[string]string{}}
	var stored []gist
	for msg, err := range e.backwards(service.WithMarks(c.ctx(), 0), c.space(), id, resentSpread*len(input)+scanPage, c.Allowance) {
		if err != nil {
			return r, err
		}
		if r.parents[msg.ID] = msg.Parent; (msg.Redacted || msg.EditedAt != nil) && !closing.Is(msg.ID) {
			stored, r.ids = append(stored, gist{role: modelapi.RoleFor(msg.Role)}), append(r.ids, msg.ID)
			continue
		}
		for _, item := range slices.Backward(itemsOf(id, msg)) {
			stored, r.ids = append(stored, gistOf(item)), append(r.ids, msg.ID)
		}
	}
	slices.Reverse(stored)
	slices.Reverse(r.ids)
	r.overlap = overlay(input, stored)
	return r, nil
}

// keepFresh makes a turn store only the items that its session lacks.
func (t *turn) keepFresh(r *resent) {
	var all []string
	var kept []session.Draft
	for i, d := range t.input {
		switch place := r.places[i]; place {
		case removed:
			t.unproven = append(t.unproven, d.ID)
		case fresh:
			if len(kept) > 0 {
				r.parents[d.ID] = kept[len(kept)-1].ID
			}
			all, kept = append(all, d.ID), append(kept, d)
		default:
			all = append(all, r.ids[place])
		}
	}
	t.input, t.rec.Apart = kept, &apart{Input: spansOf(all, r.parents)}
}
