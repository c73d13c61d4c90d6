package openaiapi

import (
	"cmp"
	"context"
	"encoding/json"
	"net/http"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/format/responses"
	"github.com/causeway-sync/causeway/internal/modelserver"
	"github.com/causeway-sync/causeway/internal/service"
)

// A vendor's compaction item can be read only by that vendor. So the node asks the model for a summary, and puts that
// text into the item. Every model can go on from it.

const (
	summaryMark = "[Summary of the conversation so far]\n" // begins the content of a compaction item
	summaryTask = "Summarise this conversation for the assistant that will continue it. Keep names, numbers, decisions, the user's " +
		"wishes and constraints, results of tools and open tasks. Write in the conversation's language. Answer only with the summary."
)

func (e *Endpoint) compact(c *Call) error {
	service.Committed(c.ctx())
	f, err := c.readBody(append(responses.PrivacyFields(), "model", "input", "previous_response_id")...)
	if err != nil {
		return err
	}
	f["store"], f["truncation"] = encode(false), encode("disabled")
	if err := c.checkRequest(f); err != nil {
		return err
	}
	c.headers = headers{} // the summary is of the request's history
	t, err := e.newTurn(c, f, false)
	if err != nil {
		return err
	}
	t.view.memories = "" // a summary would keep a memory after its removal
	history, _, err := e.history(c.ctx(), t, c.Allowance, modelapi.OpenAI, 0)
	if err != nil {
		return err
	}
	summary, usage, err := e.summarise(c, t, responses.Transcript(history))
	if err != nil {
		return err
	}
	output, source := []fields{}, ref{session: c.Session, message: "cmp_cw" + t.key}
	if cited := c.citedSessions(); !t.exists && len(cited) > 0 {
		source.session = cited[0] // the next turn gets its labels
	}
	for i, raw := range history { // rules stay as they are
		if m := fieldsOf(raw); m.text("role") == modelapi.System {
			id := ref{session: source.session, message: itemID("message", t.key, i)}
			item := fields{"id": encode(id.String()), "status": encode(completed), "role": m["role"], "content": encode(plainText(m["content"]))}
			completeMessage(item)
			output = append(output, item)
		}
	}
	output = append(output, fields{"id": encode(source.String()), "type": encode("compaction"), "encrypted_content": encode(summary)})
	return c.reply(object{"id": t.at.String(), "object": "response.compaction", "created_at": time.Now().Unix(), "output": output, "usage": usage})
}

// summarise has the model read all of a transcript. A small model reads it in parts, each with the summary so far.
func (e *Endpoint) summarise(c *Call, t *turn, rest string) (summary string, usage object, err error) {
	ctx, stop := c.untilRevoked()
	defer stop()
	var input, output, taken int
	for first := true; first || rest != ""; first, rest = false, rest[taken:] {
		request := e.modelRequest(t)
		request.Fields, request.Reserve = fields{"instructions": encode(summaryTask)}, c.Allowance.Reserve
		for _, name := range responses.PrivacyFields() {
			request.Fields[name] = t.request[name]
		}
		request.Shorten, request.Added, request.Needed = true, nil, nil // the model gets a transcript, not the chat
		request.History = func(_ modelapi.API, tokens int) ([]json.RawMessage, error) {
			taken = fitting(rest, len(summaryTask)+len(summary), tokens)
			return []json.RawMessage{encode(object{"role": modelapi.User, "content": summary + "\n\n" + rest[:taken]})}, nil
		}
		request.Anew = func(bool) bool { return true } // the client sees only the finished summary
		request.MayAnew = request.Anew
		result, err := e.o.Models.Respond(ctx, request, func(event modelserver.Event) error { return c.Allowance.Reserve(len(event.Fields["delta"])) })
		if err = cmp.Or(context.Cause(ctx), err); err != nil {
			return "", nil, err
		}
		summary = summaryMark + strings.TrimSpace(responses.Text(result.Output))
		if summary == summaryMark || result.Status != completed {
			return "", nil, refuse(http.StatusBadGateway, "model_broken", "", "the model has not finished the summary")
		}
		input, output = input+fieldsOf(result.Usage).number("input_tokens"), output+fieldsOf(result.Usage).number("output_tokens")
	}
	t.meter.charge(output)
	return summary, object{"input_tokens": input, "output_tokens": output, "total_tokens": input + output,
		"input_tokens_details": object{"cached_tokens": 0, "cache_write_tokens": 0}, "output_tokens_details": object{"reasoning_tokens": 0}}, nil
}

// fitting returns how many bytes of a text fit into tokens beside other bytes. 0 tokens are no limit.
func fitting(text string, beside, tokens int) int {
	n := len(text)
	for tokens > 0 && n > leastPartBytes && modelapi.Tokens(beside+n) > tokens {
		n -= n / 8
	}
	for n < len(text) && !utf8.RuneStart(text[n]) {
		n++
	}
	return n
}

// unpacked returns the message that a compaction item of this endpoint stands for. Any other item stays as it is.
func unpacked(item fields) fields {
	if item.text("type") != "compaction" || !strings.HasPrefix(item.text("encrypted_content"), summaryMark) {
		return item
	}
	return fields{"id": item["id"], "role": encode(modelapi.Assistant), "content": item["encrypted_content"]}
}

// isSummary reports whether the text of an answer stands for a compaction item, and so for earlier turns.
func isSummary(text string) bool { return strings.HasPrefix(text, summaryMark) }
