package client

import (
	"encoding/json"
	"fmt"
	"net/http"
	"reflect"
	"testing"

	"github.com/causeway-sync/causeway/conflict/text"
	"github.com/causeway-sync/causeway/internal/api/httpapi/httpapitest"
	"github.com/causeway-sync/causeway/internal/format/rawjson"
	"github.com/causeway-sync/causeway/session"
)

func TestPages(t *testing.T) {
	t.Parallel()
	c, _ := dial(t, fake(&httpapitest.Service{}))
	ctx := t.Context()
	const n = pageSize + 7
	for i := range n {
		if _, err := c.Session("default", fmt.Sprintf("s-%d", i)).Open(ctx, Opening{}); err != nil {
			t.Fatal(err)
		}
	}
	ids := map[string]bool{}
	for d, err := range c.Sessions(ctx, "default", SessionFilter{State: "initialized"}) {
		if err != nil {
			t.Fatal(err)
		}
		ids[d.ID] = true
	}
	if len(ids) != n {
		t.Errorf("%d sessions, want %d", len(ids), n)
	}
	s := c.Session("default", "s-1")
	for range 3 {
		var batch struct {
			Messages []Draft `json:"messages"`
		}
		for i := range 200 {
			batch.Messages = append(batch.Messages, Draft{Role: "user", Content: fmt.Appendf(nil, "%d", i)})
		}
		body, err := rawjson.Marshal(batch)
		if err != nil {
			t.Fatal(err)
		}
		call := Call{Method: http.MethodPost, Path: Path("default", "s-1", "/messages"), Body: body}
		if err := c.Do(ctx, call, nil); err != nil {
			t.Fatal(err)
		}
	}
	count := 0
	for m, err := range s.Messages(ctx) {
		if err != nil {
			t.Fatal(err)
		}
		if want := fmt.Sprint(count % 200); string(m.Content) != want {
			t.Errorf("message %d = %s, want %s", count, m.Content, want)
		}
		count++
	}
	if count != 600 {
		t.Errorf("%d messages, want 600", count)
	}
	if tail, err := s.Tail(ctx, 2); err != nil || len(tail) != 2 || string(tail[1].Content) != "199" {
		t.Errorf("Tail(2) = %+v, %v", tail, err)
	}
}

func TestOpen(t *testing.T) {
	t.Parallel()
	c, _ := dial(t, fake(&httpapitest.Service{}))
	s := c.Session("default", "s")
	for range 2 {
		d, err := s.Open(t.Context(), Opening{Labels: map[string]string{"shop": "42"}, Context: json.RawMessage(`{"a":1}`)})
		if err != nil || d.ID != "s" || d.Labels["shop"] != "42" || string(d.Context) != `{"a":1}` {
			t.Errorf("Open = %+v, %v", d, err)
		}
	}
}

func TestTextOf(t *testing.T) {
	t.Parallel()
	for content, want := range map[string]string{
		`"a\nb"`: "a\nb", `[{"type":"text","text":"a"},{"type":"text","text":"b"}]`: "ab",
		`[{"type":"image"}]`: `[{"type":"image"}]`, `{"a":1}`: `{"a":1}`, `7`: "7", ``: "",
	} {
		if got := TextOf(json.RawMessage(content)); got != want {
			t.Errorf("TextOf(%s) = %q, want %q", content, got, want)
		}
	}
}

func TestEdit(t *testing.T) {
	t.Parallel()
	svc := &httpapitest.Service{}
	c, _ := dial(t, fake(svc))
	s := opened(t, c)
	ctx := t.Context()
	mine, err := s.Text(ctx, "notes")
	if err != nil || mine.Text != "" {
		t.Fatalf("new text = %+v, %v", mine, err)
	}
	if mine, err = s.Edit(ctx, mine, text.Edit{Ins: "shelf 3"}); err != nil || mine.Text != "shelf 3" {
		t.Fatalf("Edit = %+v, %v", mine, err)
	}
	theirs := mine
	if theirs, err = s.Edit(ctx, theirs, text.Edit{Ins: "is it "}); err != nil {
		t.Fatal(err)
	}
	mine, err = s.Edit(ctx, mine, text.Edit{Pos: 6, Del: 1, Ins: "4"}, text.Edit{Pos: 7, Ins: "?"})
	if err != nil || mine.Text != "is it shelf 4?" {
		t.Errorf("after %+v: Edit = %+v, %v", theirs, mine, err)
	}
	if now, err := s.Text(ctx, "notes"); err != nil || !reflect.DeepEqual(now, mine) {
		t.Errorf("the node has %+v, %v; want %+v", now, err, mine)
	}
}

func TestToolCall(t *testing.T) {
	t.Parallel()
	c, _ := dial(t, fake(&httpapitest.Service{}))
	s := opened(t, c)
	ctx := t.Context()
	calls := json.RawMessage(`[{"id":"c-1","function":{"name":"find"}}]`)
	if _, err := s.Append(ctx, Draft{Role: "assistant", ToolCalls: calls}); err != nil {
		t.Fatal(err)
	}
	mine, err := s.Claim(ctx, "c-1")
	if err != nil || mine.Again || mine.Status != session.ToolClaimed {
		t.Fatalf("Claim = %+v, %v", mine, err)
	}
	other := c.Session("default", "s")
	other.Actor = "other"
	if _, err := other.Claim(ctx, "c-1"); !IsCode(err, "tool_claimed") {
		t.Errorf("claim of another executor: %v", err)
	}
	if mine, err = s.Claim(ctx, "c-1"); err != nil || !mine.Again {
		t.Errorf("claim after a restart = %+v, %v; want Again", mine, err)
	}
	mine, err = s.Complete(ctx, mine, json.RawMessage(`"shelf 3"`), false)
	if err != nil || mine.Status != session.ToolDone {
		t.Errorf("Complete = %+v, %v", mine, err)
	}
	done, err := other.Claim(ctx, "c-1")
	if err != nil || done.Again || done.Status != session.ToolDone || string(done.Result) != `"shelf 3"` {
		t.Errorf("late claim = %+v, %v; want the result", done, err)
	}
}

// A claim leaves the field fallback out by default. With false it would be refused in the edge's own space too.
func TestClaimFallback(t *testing.T) {
	t.Parallel()
	for fallback, want := range map[bool]string{false: `{}`, true: `{"fallback":true}`} {
		c, _ := dial(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			var body json.RawMessage
			if err := json.NewDecoder(r.Body).Decode(&body); err != nil || string(body) != want {
				t.Errorf("with ClaimFallback %t the body is %s, %v; want %s", fallback, body, err, want)
			}
			w.Header().Set("Content-Type", "application/json")
			_, _ = w.Write([]byte(`{"key":"c-1","status":"claimed"}`))
		}))
		s := c.Session("default", "s")
		s.ClaimFallback = fallback
		if _, err := s.Claim(t.Context(), "c-1"); err != nil {
			t.Error(err)
		}
	}
}

func TestPrefetch(t *testing.T) {
	t.Parallel()
	c, _ := dial(t, fake(&httpapitest.Service{}))
	for name, want := range map[string]bool{opened(t, c).ID: true, "nobody": false} {
		if here, err := c.Session("default", name).Prefetch(t.Context()); here != want || err != nil {
			t.Errorf("Prefetch(%s) = %v, %v, want %v", name, here, err, want)
		}
	}
}

// TestHandOver: the next node hears what the last one led to, once.
func TestHandOver(t *testing.T) {
	t.Parallel()
	svc := &httpapitest.Service{}
	var told []string
	node := func(name string) http.Handler {
		h := fake(svc)
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			told = append(told, name+r.Header.Get("Causeway-Version"))
			h.ServeHTTP(w, r)
		})
	}
	c, _ := dial(t, node("a"), node("b"))
	s := opened(t, c)
	if _, err := s.Append(t.Context(), Draft{Role: "user", Text: "1"}); err != nil {
		t.Fatal(err)
	}
	d, err := s.Document(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	c.leave(0)
	for range 2 {
		if _, err := s.Tail(t.Context(), 1); err != nil {
			t.Fatal(err)
		}
	}
	if want := []string{"a", "a", "a", "b" + d.Version, "b"}; fmt.Sprint(told) != fmt.Sprint(want) {
		t.Errorf("nodes were told %q, want %q", told, want)
	}
}
