package modelapi

import (
	"encoding/json"
	"fmt"
	"reflect"

	"github.com/cespare/xxhash/v2"

	"github.com/causeway-sync/causeway/internal/format/rawjson"
)

// Prepared is one step in the form of an API. It depends on no other step, so many histories can share it. [Join] applies
// the rules about neighbouring steps, and parses no JSON.
type Prepared struct {
	role    string
	said    []block // messages, items, blocks or parts, as the API has them
	results []block // of its calls
	changed bool    // it was edited or shortened
	unsure  bool    // see [Message]
	files   *taken  // nil if it has none

	fleeting bool // a system message that holds only for the next answer
	inPlace  bool // a system message that makes sense only at its place

	instruction string // Interactions: the text of a system message

	more   json.RawMessage // Anthropic: further members of a system message
	speaks bool            // Anthropic: the user says something
	marks  []mark          // Anthropic, Interactions: about tools that ran at the API; see brokenPairs

	reasons bool    // Responses: it is reasoning
	whole   bool    // Responses: it is sent so that the reasoning before it may be sent too
	item    bool    // Responses: it is sent as loose when a piece of its answer is missing
	loose   []block //
}

// block is a JSON value of a request. Only Anthropic uses all fields.
type block struct {
	kind   string
	json   json.RawMessage
	cached json.RawMessage // cache_control
	part   int             // index of the part that it was made of, plus 1; 0 for a call or a result
	sum    uint64          // hash of json
}

// Placed is a prepared step at its place in a history.
type Placed struct {
	*Prepared
	Gap   bool // what the model or a tool said right before it is not in the history
	Joins bool // it and the step before it are items of one answer of Responses
	Apart bool // it is no reply to the step before it, or does not begin the conversation if it is the first step

	InPlace bool   // a system message: the model takes those in the middle of a conversation
	Prompt  Prompt // what its author was shown
}

// Page is a history in the form of an API.
type Page struct {
	Messages []json.RawMessage
	System   json.RawMessage // where the API has instructions apart; else nil
	Prompt   Prompt          // of an answer to this page; Unrecorded where the API does not need one
}

// Prepare puts a step into the form of an API. The result is valid JSON without whitespace, and shares no memory with the step.
// Its files are those that the API takes in a request without other files; see [Shown.Fits].
// A caller that has the result of [Step.AppendCompletions] passes it, so that the step is not encoded twice.
func Prepare(api API, s *Step, completions ...Completion) (Prepared, error) {
	if !s.hasFiles() {
		return prepareCompact(api, s, completions...)
	}
	alone := Show(api, nil, nil)
	p, err := alone.Prepare(*s)
	p.files = new(alone.taken)
	return p, err
}

func prepareCompact(api API, s *Step, completions ...Completion) (p Prepared, err error) {
	p = prepare(api, s, completions...)
	for _, list := range [...][]block{p.said, p.results, p.loose} {
		for i := range list {
			b := &list[i]
			if b.json, err = rawjson.AppendCompact(nil, b.json); err == nil && b.cached != nil {
				b.cached, err = rawjson.AppendCompact(nil, b.cached)
			}
			if err != nil {
				return Prepared{}, fmt.Errorf("write message %s for %s: %w", s.ID, api, err)
			}
			if api == Anthropic {
				b.sum = xxhash.Sum64(b.json)
			}
		}
	}
	return p, nil
}

func prepare(api API, s *Step, completions ...Completion) Prepared {
	p := Prepared{role: s.Role, changed: s.changed, unsure: s.unsure, fleeting: s.fleeting}
	switch api {
	case Responses:
		p.forResponses(s)
	case Anthropic:
		p.forAnthropic(s)
	case Gemini:
		p.forGemini(s)
	case Interactions:
		p.forInteractions(s)
	default:
		p.forOpenAI(s, completions)
	}
	return p
}

// Bytes returns about how much memory p points to.
func (p *Prepared) Bytes() int {
	n := len(p.instruction) + cap(p.more) + cap(p.marks)*int(reflect.TypeFor[mark]().Size())
	for _, m := range p.marks {
		n += len(m.use) + len(m.result)
	}
	for _, list := range [...][]block{p.said, p.results, p.loose} {
		n += cap(list) * int(reflect.TypeFor[block]().Size())
		for _, b := range list {
			n += len(b.kind) + cap(b.json) + cap(b.cached)
		}
	}
	return n
}

// Join makes a history of steps that were prepared for an API. Consecutive messages, their order and what they hold are as
// the API takes them. The page may share memory with the steps.
func Join(api API, steps []Placed) Page {
	steps = withoutCleared(api, steps)
	switch api {
	case Responses:
		return joinResponses(steps)
	case Anthropic:
		return joinAnthropic(steps)
	case Gemini:
		return joinGemini(steps)
	case Interactions:
		return joinInteractions(steps)
	default:
		return joinOpenAI(steps)
	}
}

// Write prepares and joins steps that follow one another without a gap.
func Write(api API, steps []Step) Page {
	placed := make([]Placed, len(steps))
	for i := range steps {
		placed[i].Prepared = new(prepare(api, &steps[i]))
	}
	return Join(api, placed)
}

// blocksOf makes a block of each value that is not nil.
func blocksOf(values ...json.RawMessage) (list []block) {
	for _, value := range values {
		if value != nil {
			list = append(list, block{json: value})
		}
	}
	return list
}

func appendValues(list []json.RawMessage, blocks []block) []json.RawMessage {
	for i := range blocks {
		list = append(list, blocks[i].json)
	}
	return list
}

// appendArray appends the blocks to b as a JSON array.
func appendArray(b []byte, blocks []block) json.RawMessage {
	b = append(b, '[')
	for i := range blocks {
		if i > 0 {
			b = append(b, ',')
		}
		b = append(b, blocks[i].json...)
	}
	return append(b, ']')
}
