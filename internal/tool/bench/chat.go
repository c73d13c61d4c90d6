package main

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"time"
)

const tokenGap = 40 * time.Millisecond

// tokenText returns the token at a place in an answer. The tokens differ, because LiteLLM ends an answer that repeats itself.
func tokenText(place int) string { return fmt.Sprint(" w", place) }

// pacedModel is a server of Chat Completions that sends its first token at once, and a further one every tokenGap.
type pacedModel struct{ tokens atomic.Int64 }

func (m *pacedModel) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if r.Method != http.MethodPost { // an edge's probe
		return
	}
	if err := m.answer(w, r); err != nil {
		progress("model server: %v", err)
	}
}

func (m *pacedModel) answer(w http.ResponseWriter, r *http.Request) error {
	const chunk = `data: {"id":"chatcmpl-1","object":"chat.completion.chunk","created":1700000000,"model":"scripted",` +
		`"choices":[{"index":0,"delta":{%s},"finish_reason":%s}]}` + "\n\n"
	if _, err := io.Copy(io.Discard, r.Body); err != nil {
		return err
	}
	w.Header().Set("Content-Type", "text/event-stream")
	for i := range int(m.tokens.Load()) {
		delta := `"content":"` + tokenText(i) + `"`
		if i == 0 {
			delta = `"role":"assistant",` + delta
		} else {
			time.Sleep(tokenGap)
		}
		_, err := fmt.Fprintf(w, chunk, delta, "null")
		if err := errors.Join(err, http.NewResponseController(w).Flush()); err != nil {
			return err
		}
	}
	_, err := fmt.Fprintf(w, chunk+"data: [DONE]\n\n", "", `"stop"`)
	return err
}

// gateway is a system between the clients and the model server.
type gateway struct {
	system
	client   *http.Client
	url, key string
	stores   bool // requests name a session
}

// chat is a client of Chat Completions, which sends its whole history in each turn.
type chat struct {
	via      gateway
	name     string
	messages []string // JSON
}

func newChat(via gateway, name string, history int) *chat {
	c := &chat{via: via, name: name}
	for range history / 2 {
		c.add("user", c.nextText())
		c.add("assistant", c.nextText())
	}
	return c
}

// nextText returns a text that no other message has.
func (c *chat) nextText() string {
	return fmt.Sprintf("%s %d %s", c.name, len(c.messages), words(payloadBytes))[:payloadBytes]
}

func (c *chat) add(role, text string) {
	c.messages = append(c.messages, fmt.Sprintf(`{"role":%q,"content":%q}`, role, text))
}

// turn asks a question, checks that the answer has so many tokens, and returns the time to the first of them.
func (c *chat) turn(ctx context.Context, tokens int) (time.Duration, error) {
	c.add("user", c.nextText())
	body := `{"model":"scripted","stream":true,"messages":[` + strings.Join(c.messages, ",") + "]}"
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, c.via.url+"/chat/completions", strings.NewReader(body))
	if err != nil {
		return 0, err
	}
	req.Header.Set("Content-Type", "application/json")
	if c.via.key != "" {
		req.Header.Set("Authorization", "Bearer "+c.via.key)
	}
	if c.via.stores {
		req.Header.Set("Causeway-Session", c.name)
	}
	var answer strings.Builder
	for i := range tokens {
		answer.WriteString(tokenText(i))
	}
	began := time.Now()
	res, err := c.via.client.Do(req)
	if err != nil {
		return 0, err
	}
	defer res.Body.Close()
	if res.StatusCode != http.StatusOK {
		problem, err := io.ReadAll(res.Body)
		return 0, errors.Join(fmt.Errorf("%s: %s", res.Status, problem), err)
	}
	first, err := readAnswer(res.Body, answer.String())
	c.add("assistant", answer.String())
	return first.Sub(began), err
}

// readAnswer returns when a stream's first token arrived. It fails unless the stream has the wanted text and ends well.
func readAnswer(stream io.Reader, want string) (first time.Time, err error) {
	var text strings.Builder
	stopped := false
	lines := bufio.NewScanner(stream)
	for lines.Scan() {
		data, ok := bytes.CutPrefix(lines.Bytes(), []byte("data: "))
		if !ok || string(data) == "[DONE]" {
			continue
		}
		var chunk struct {
			Error   any
			Choices []struct {
				Delta  struct{ Content string }
				Finish string `json:"finish_reason"`
			}
		}
		if err := json.Unmarshal(data, &chunk); err != nil || chunk.Error != nil {
			return first, errors.Join(fmt.Errorf("the answer has the event %s", data), err)
		}
		for _, choice := range chunk.Choices {
			text.WriteString(choice.Delta.Content)
			stopped = stopped || choice.Finish == "stop"
		}
		if first.IsZero() && text.Len() > 0 {
			first = time.Now()
		}
	}
	if !stopped || text.String() != want {
		err = fmt.Errorf("the answer is wrong or unfinished: %q", text.String())
	}
	return first, errors.Join(err, lines.Err())
}

// checkStored fails unless the edge has each message of the chat once.
func (c *chat) checkStored(ctx context.Context) error {
	conn, err := apiOf(c.via.server).connect(ctx)
	if err != nil {
		return err
	}
	defer conn.Conn.Close()
	if err := (call{method: "GET", path: "/" + c.name + "/messages?view=model&for=openai&limit=1000"}).do(conn); err != nil {
		return err
	}
	var view struct{ Messages []json.RawMessage }
	if err := json.Unmarshal(conn.Body, &view); err != nil {
		return err
	}
	if len(view.Messages) != len(c.messages) {
		return fmt.Errorf("session %s has %d messages, want %d", c.name, len(view.Messages), len(c.messages))
	}
	return nil
}
