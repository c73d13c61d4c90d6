package modelserver

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
)

// longChat returns a request whose stored history has 9,000 tokens.
func longChat(t *testing.T, id, fields string) Request {
	r := request(t, fields)
	r.Session, r.Shorten = id, true
	r.Added = &Added{CutsInput: func() bool { return false }, InputLinks: func() []string { return nil }}
	r.History = func(_ modelapi.API, tokens int) ([]json.RawMessage, error) {
		return []json.RawMessage{fmt.Appendf(nil, `{"role":"user","content":"%s"}`, strings.Repeat("abc", cmp.Or(tokens, 9000)))}, nil
	}
	return r
}

func TestOverflowIsRememberedForOneChatAndAWhile(t *testing.T) {
	t.Parallel()
	var calls atomic.Int32
	p := open(t, noProbes, serve(t, "m", refusing(&calls, func(body string) string {
		return map[bool]string{true: `{"error":{"code":"context_length_exceeded"}}`}[len(body) > 20_000]
	})))
	wantCalls := func(what string, r Request, want int32) {
		t.Helper()
		wantAnswer(t, p, r, "m", false)
		if got := calls.Swap(0); got != want {
			t.Errorf("%s: %d calls, want %d", what, got, want)
		}
	}
	chat := longChat(t, "s", `{}`)
	wantCalls("the first overflow", chat, 2)
	wantCalls("the next turn", chat, 1)
	wantCalls("another chat", longChat(t, "other", `{}`), 2)
	wantCalls("another output limit", longChat(t, "s", `{"max_output_tokens":500}`), 2)
	elsewhere, own := chat, chat
	elsewhere.Space, own.Added = "store-2", nil
	wantCalls("another space", elsewhere, 2)
	wantCalls("a program's own history", own, 2)
	wantCalls("that history again", own, 2)

	p.mu.Lock()
	for id, l := range p.servers[0].lessons {
		l.until = l.until.Add(-rememberLessons)
		p.servers[0].lessons[id] = l
	}
	p.mu.Unlock()
	wantCalls("an hour later", chat, 2)
}

func TestUnexplainedRefusalMayBeAnOverflow(t *testing.T) {
	t.Parallel()
	const unknown, always = `{"error":"no"}`, 100
	for name, c := range map[string]struct {
		refusal      string
		limit        int // of the server, in bytes
		least        int // tokens below which the history cannot be read
		whole, helps bool
		refusals     int32 // one is spent on giving up the hints
	}{
		"overflow":       {refusal: unknown, limit: 10_000, helps: true, refusals: 3},
		"other cause":    {refusal: unknown, limit: always, refusals: 6},
		"long rules":     {refusal: unknown, limit: always, least: 4000, refusals: 3},
		"not fitted":     {refusal: unknown, limit: 10_000, whole: true, refusals: 2},
		"named field":    {refusal: `{"error":{"param":"tools"}}`, limit: 10_000, refusals: 2},
		"content filter": {refusal: `{"error":{"code":"bio_policy"}}`, limit: 10_000, refusals: 1},
		"bad picture":    {refusal: `{"error":{"code":"image_parse_error"}}`, limit: 10_000, refusals: 2},
	} {
		var calls atomic.Int32
		s := serve(t, "m", refusing(new(atomic.Int32), func(body string) string {
			if strings.Contains(body, "Say OK.") || len(body) < c.limit {
				return ""
			}
			calls.Add(1)
			return c.refusal
		}))
		p, r := open(t, noProbes, s), longChat(t, "s", `{}`)
		read := r.History
		r.Shorten, r.History = !c.whole, func(api modelapi.API, tokens int) ([]json.RawMessage, error) {
			if tokens > 0 && tokens < c.least {
				return nil, io.ErrShortBuffer
			}
			return read(api, tokens)
		}
		_, err := p.Respond(t.Context(), r, discard)
		if remembered := len(p.all()[0].lessons) > 0; remembered != c.helps || (err == nil) != c.helps || !c.helps && !errors.As(err, new(*RefusedError)) {
			t.Errorf("%s: got %v, and the shortening is remembered: %t", name, err, remembered)
		}
		if calls.Load() != c.refusals {
			t.Errorf("%s: %d refusals, want %d", name, calls.Load(), c.refusals)
		}
	}
}

func TestLessonsAreBounded(t *testing.T) {
	t.Parallel()
	p := open(t, noProbes, forbidden(t))
	s, oldest, newest := p.all()[0], digest{0xff, 0xff}, digest{0xfe, 0xff}
	s.lessons = map[digest]lesson{oldest: {tokens: 100, until: time.Now().Add(time.Minute)}}
	for i := 1; i < maxLessons; i++ {
		p.rememberFit(s, &fit{chat: digest{byte(i), byte(i >> 8)}, learned: lesson{tokens: 100}})
	}
	p.rememberFit(s, &fit{chat: newest, learned: lesson{tokens: 100}})
	if len(s.lessons) != maxLessons || p.lessonOf(s, oldest).tokens != 0 || p.lessonOf(s, newest).tokens != 100 {
		t.Errorf("%d lessons, want %d with the newest in place of the oldest", len(s.lessons), maxLessons)
	}
}

func TestRequestTooLargeInAStreamIsNoOutage(t *testing.T) {
	t.Parallel()
	for message, down := range map[string]bool{"Request too large for m": false, "Rate limit reached for m": true} {
		refuses := says(http.StatusOK, `data: {"type":"error","error":{"code":"rate_limit_exceeded","message":"`+message+`"}}`+"\n\n")
		if !down {
			refuses = exceptProbes(refuses)
		}
		s := serve(t, "large", refuses)
		s.API = Responses
		p := open(t, noProbes, s, serve(t, "small", works))
		wantAnswer(t, p, request(t, `{}`), "small", true)
		if got := p.Status()[0].DownSince != nil; got != down {
			t.Errorf("%s: down %t, want %t", message, got, down)
		}
	}
}

func TestFailedDownloadIsNoOutage(t *testing.T) {
	t.Parallel()
	for message, down := range map[string]bool{"Failed to download image": false, "Failed to fetch the model": true} {
		s := serve(t, "large", func(w http.ResponseWriter, r *http.Request) {
			if r.ContentLength > 1000 {
				says(http.StatusInternalServerError, `{"error":{"message":"`+message+`"}}`)(w, r)
				return
			}
			works(w, r)
		})
		s.Media = "links"
		p, r := open(t, noProbes, s, serve(t, "small", works)), longChat(t, "s", `{}`)
		r.History = func(modelapi.API, int) ([]json.RawMessage, error) {
			link := `{"role":"user","content":[{"type":"image_url","image_url":{"url":"https://shop.example/` + strings.Repeat("a", 1000) + `"}}]}`
			return []json.RawMessage{[]byte(link), []byte(`{"role":"assistant","content":"Nice."}`), []byte(`{"role":"user","content":"Sure?"}`)}, nil
		}
		wantAnswer(t, p, r, map[bool]string{false: "large", true: "small"}[down], down)
	}
}
