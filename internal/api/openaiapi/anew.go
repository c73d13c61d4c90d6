package openaiapi

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/format/rawjson"
	"github.com/causeway-sync/causeway/internal/format/responses"
)

// When a server breaks off, the next server can answer anew. A stream then has the fragment, a message with a break, and
// the complete answer. Only that answer is stored, and only that answer is in the output of the finished response.

const (
	breakText = " " + responses.BreakMark + "\n\n"
	// breakPrefix begins the id of a break. The number of the fragment's items follows, for programs that resend only ids.
	breakPrefix = "msg_break_"
)

// fragment returns what the stream has told of the current answer, whether the client has seen any of it, and whether
// another answer may follow it.
func (m *emitter) fragment(visible bool) (items []*sentItem, seen, replaceable bool) {
	items = sentItems(m.r.read(0).events, len(m.t.abandoned))
	if slices.ContainsFunc(items, func(it *sentItem) bool { return !it.plain() }) {
		return nil, false, false
	}
	seen = slices.ContainsFunc(items, func(it *sentItem) bool { return !m.r.chat || it.hasWords() }) // chunks show no reasoning
	format := fieldsOf(fieldsOf(m.t.request["text"])["format"]).text("type")
	freeText := (format == "" || format == "text") && !responses.BindsForm(m.t.request)
	return items, seen, !seen || visible && freeText
}

// mayAnew is [modelserver.Request].MayAnew.
func (m *emitter) mayAnew(visible bool) bool {
	_, _, replaceable := m.fragment(visible)
	return replaceable
}

// anew is [modelserver.Request].Anew. If it returns true, it has closed the fragment.
func (m *emitter) anew(visible bool) bool {
	items, seen, replaceable := m.fragment(visible)
	if !replaceable {
		return false
	}
	fits := true // else the turn fails as the server has left it
	add := func(kind string, f fields) { fits = fits && m.add(kind, f) == nil }
	for _, it := range items {
		it.close(len(m.t.abandoned), add)
		m.t.abandoned = append(m.t.abandoned, it.item.text("id"))
	}
	if seen {
		id := fmt.Sprintf("%s%d_%s", breakPrefix, len(items), keyOf(m.t.key, strconv.Itoa(len(m.t.abandoned))))
		item := fields{"id": encode(id), "role": encode(modelapi.Assistant), "status": encode(completed), "content": encode(breakText)}
		completeMessage(item)
		replayItem(len(m.t.abandoned), item, add)
		m.t.abandoned = append(m.t.abandoned, id)
	}
	m.forgetItems()
	return fits
}

// sentItem is an output item as far as a stream has told it.
type sentItem struct {
	item     fields
	parts    []json.RawMessage // those that are done
	part     fields            // the open part, or nil
	text     []byte            // of the open part
	textDone bool
	done     bool
}

// sentItems reads the items from an output_index on out of the events of a run.
func sentItems(events [][]byte, first int) (items []*sentItem) {
	for _, event := range events {
		_, data, _ := bytes.Cut(event, []byte("\ndata: "))
		f := fieldsOf(bytes.TrimSpace(data))
		i := f.number("output_index") - first
		if f["output_index"] == nil || i < 0 {
			continue
		}
		if i == len(items) { // items are numbered without gaps
			items = append(items, &sentItem{parts: []json.RawMessage{}})
		}
		switch it := items[i]; f.text("type") {
		case "response.output_item.added":
			it.item = fieldsOf(f["item"])
		case "response.content_part.added":
			it.part, it.text, it.textDone = fieldsOf(f["part"]), nil, false
		case responses.TextDelta:
			it.text = append(it.text, f.text("delta")...)
		case "response.output_text.done":
			it.textDone = true
		case "response.content_part.done":
			it.parts, it.part = append(it.parts, f["part"]), nil
		case "response.output_item.done":
			it.item, it.done = fieldsOf(f["item"]), true
			it.parts, _ = modelapi.Elements(it.item["content"])
		}
	}
	return items
}

// plain reports whether the item is only text or reasoning. A program may already have acted on anything else.
func (it *sentItem) plain() bool {
	refuses := it.part.text("type") == "refusal" ||
		slices.ContainsFunc(it.parts, func(part json.RawMessage) bool { return fieldsOf(part).text("type") == "refusal" })
	return it.item.text("type") == reasoning || it.item.text("type") == "message" && !refuses
}

func (it *sentItem) hasWords() bool {
	return it.item.text("type") == "message" && (len(it.text) > 0 || len(it.parts) > 0)
}

// close calls add with the events that end an open item. SDKs refuse to complete a response that has an open item.
func (it *sentItem) close(index int, add func(kind string, f fields)) {
	if it.done {
		return
	}
	if it.part.text("type") == "output_text" {
		ofPart := partEvents(index, len(it.parts), it.item, add)
		it.part["text"] = encode(string(it.text))
		if !it.textDone {
			ofPart("response.output_text.done", fields{"text": it.part["text"], "logprobs": json.RawMessage("[]")})
		}
		ofPart("response.content_part.done", fields{"part": encode(it.part)})
		it.parts = append(it.parts, encode(it.part))
	}
	it.item["status"], it.item["content"] = encode("incomplete"), encode(it.parts)
	add("response.output_item.done", fields{"output_index": encode(index), "item": encode(it.item)})
}

// withoutFragments removes the fragments and breaks from resent items. It overwrites the list.
func withoutFragments(items []json.RawMessage) []json.RawMessage {
	kept := items[:0]
	for _, raw := range items {
		if !mayHaveBreak(raw) {
			kept = append(kept, raw)
			continue
		}
		item := fieldsOf(raw)
		if n := fragmentItems(item); n > 0 {
			for ; n > 0 && len(kept) > 0 && mayBeFragment(fieldsOf(kept[len(kept)-1])); n-- {
				kept = kept[:len(kept)-1]
			}
			continue
		}
		switch answer, found := afterBreak(item["content"]); {
		case !found || item.text("role") != modelapi.Assistant:
			kept = append(kept, raw)
		case plainText(answer) != "":
			item["content"] = answer
			kept = append(kept, encode(item))
		}
	}
	return kept
}

// mayHaveBreak is a quick test of JSON for the id of a break, or for the arrow of [responses.BreakMark], which may be escaped.
func mayHaveBreak(raw []byte) bool {
	return slices.ContainsFunc([]string{breakPrefix, "↻", `\u21bb`, `\u21BB`}, func(s string) bool { return bytes.Contains(raw, []byte(s)) })
}

// fragmentItems returns how many items before a break are its fragment. It returns 0 if the item is not just a break.
func fragmentItems(item fields) int {
	if rest, is := strings.CutPrefix(item.text("id"), breakPrefix); is {
		count, _, _ := strings.Cut(rest, "_")
		if n, err := strconv.Atoi(count); err == nil {
			return n
		}
	}
	if item.text("role") == modelapi.Assistant && plainText(item["content"]) == responses.BreakMark {
		return 1
	}
	return 0
}

func mayBeFragment(item fields) bool {
	kind := item.text("type")
	return item.text("role") == modelapi.Assistant || kind == reasoning || kind == "item_reference" || len(item) == 1 && item["id"] != nil
}

// afterBreak returns what follows the last break in a content, which is a string or a list of parts.
func afterBreak(content json.RawMessage) (_ json.RawMessage, found bool) {
	if text, ok := rawjson.String(content); ok {
		i := strings.LastIndex(text, responses.BreakMark)
		if i < 0 {
			return nil, false
		}
		return encode(strings.TrimLeft(text[i+len(responses.BreakMark):], " \r\n")), true
	}
	parts, _ := modelapi.Elements(content)
	for i := range slices.Backward(parts) {
		part := fieldsOf(parts[i])
		if kindOf(part["text"]) != aString {
			continue
		}
		part["text"], found = afterBreak(part["text"])
		if !found {
			continue
		}
		if part.text("text") == "" {
			return encode(parts[i+1:]), true
		}
		parts[i] = encode(part)
		return encode(parts[i:]), true
	}
	return nil, false
}
