package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/run/modelserver/scripted"
)

const (
	responsesPath  = "/v1/spaces/default/openai/responses"
	askedHistory   = 50 // messages
	openStreams    = 1000
	timedResponses = 100
	responsesDelta = "response.output_text.delta"
)

// measureResponses measures what the OpenAI endpoint adds to a call of a scripted model server.
func measureResponses(ctx context.Context, b *bench) error {
	model := &scripted.Model{Delay: time.Millisecond}
	quick := httptest.NewServer(model)
	defer quick.Close()
	held := httptest.NewServer(http.HandlerFunc(holdAfterOneWord))
	defer held.Close()
	file := filepath.Join(b.dir, "models.yaml")
	if err := os.WriteFile(file, fmt.Appendf(nil, `models:
  chat: [{url: %[1]q, api: chat, model: scripted, spaces: ["*"]}]
  responses: [{url: %[1]q, api: responses, model: scripted, spaces: ["*"]}]
  held: [{url: %[2]q, api: chat, model: scripted, spaces: ["*"], silence: 5m}]`, quick.URL, held.URL), 0o600); err != nil {
		return err
	}
	edge, err := b.edge(ctx, filepath.Join(b.dir, "responding"), "", "--config", file)
	defer edge.stop()
	defer held.CloseClientConnections()
	if err != nil {
		return err
	}
	turn := fmt.Sprintf(`{"role":"user","content":%q},{"role":"assistant","content":%[1]q},`, words(200))
	history := strings.TrimSuffix(strings.Repeat(turn, askedHistory/2), ",")
	if err := errors.Join(open(edge.host(), "c", b.size(openStreams)), callEach(edge.host(), 0, b.size(openStreams), func(n int) call {
		return call{method: "POST", path: fmt.Sprintf("/c%d/messages?brief=true", n), body: `{"messages":[` + history + "]}"}
	})); err != nil {
		return err
	}
	if err := b.firstTokens(ctx, edge, quick.URL, history); err != nil {
		return err
	}
	return b.memoryOfStreams(ctx, edge)
}

// holdAfterOneWord is a server of Chat Completions whose answers never end.
func holdAfterOneWord(w http.ResponseWriter, r *http.Request) {
	_, err1 := io.Copy(io.Discard, r.Body)
	w.Header().Set("Content-Type", "text/event-stream")
	_, err2 := io.WriteString(w, `data: {"choices":[{"index":0,"delta":{"role":"assistant","content":"One"}}]}`+"\n\n")
	if err := errors.Join(err1, err2, http.NewResponseController(w).Flush()); err != nil {
		progress("model server: %v", err)
		return
	}
	<-r.Context().Done()
}

func responseRequest(model string, conversation int) string {
	return fmt.Sprintf(`{"model":%q,"stream":true,"max_output_tokens":16,"conversation":"c%d","input":"And now?"}`, model, conversation)
}

// firstTokens alternates between direct calls and calls through the edge. Each conversation gets two turns.
func (b *bench) firstTokens(ctx context.Context, edge *process, server, history string) error {
	for i, api := range []struct{ name, path, fields, mark string }{
		{"responses", "/responses", `"max_output_tokens":16,"input"`, responsesDelta},
		{"chat", "/chat/completions", `"max_tokens":16,"messages"`, `"content":"This`},
	} {
		whole := fmt.Sprintf(`{"model":"scripted","stream":true,%s:[%s,{"role":"user","content":"And now?"}]}`, api.fields, history)
		var direct, first, next []time.Duration
		for n := range b.size(timedResponses) {
			ask := responseRequest(api.name, 2*n+i)
			d, err1 := timeToMark(ctx, server+api.path, whole, api.mark)
			cold, err2 := timeToMark(ctx, edge.url+responsesPath, ask, responsesDelta)
			warm, err3 := timeToMark(ctx, edge.url+responsesPath, ask, responsesDelta)
			if err := errors.Join(err1, err2, err3); err != nil {
				return err
			}
			direct, first, next = append(direct, d), append(first, cold), append(next, warm)
		}
		what := "first token, api " + api.name
		b.compare(what+", first read of the history", spreadOf(first), "direct", spreadOf(direct))
		b.compare(what+", next turn", spreadOf(next), "direct", spreadOf(direct))
	}
	return nil
}

func spreadOf(times []time.Duration) []sample {
	return []sample{duration("p50", quantile(times, 0.5)), duration("p90", quantile(times, 0.9))}
}

func (b *bench) memoryOfStreams(ctx context.Context, edge *process) error {
	before, err := edge.anon()
	if err != nil {
		return err
	}
	for n := range b.size(openStreams) {
		stream, err := streamToMark(ctx, edge.url+responsesPath, responseRequest("held", n), responsesDelta)
		if err != nil {
			return fmt.Errorf("stream %d: %w", n+1, err)
		}
		defer stream.Close()
	}
	after, err := edge.anon()
	b.add(row{fmt.Sprintf("memory with %d open streams", b.size(openStreams)), decimalMB(after), "before " + decimalMB(before),
		ratio(float64(after), float64(before))})
	return err
}

// timeToMark reads a whole stream, and returns how long its first line with mark took.
func timeToMark(ctx context.Context, url, body, mark string) (time.Duration, error) {
	began := time.Now()
	stream, err := streamToMark(ctx, url, body, mark)
	if err != nil {
		return 0, err
	}
	took := time.Since(began)
	_, err = io.Copy(io.Discard, stream)
	return took, errors.Join(err, stream.Close())
}

// streamToMark posts a request, and reads the answer up to the first line with mark.
func streamToMark(ctx context.Context, url, body, mark string) (io.ReadCloser, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, url, strings.NewReader(body))
	if err != nil {
		return nil, err
	}
	req.Header.Set("Content-Type", "application/json")
	res, err := http.DefaultClient.Do(req)
	if err != nil {
		return nil, err
	}
	var seen strings.Builder
	lines := bufio.NewScanner(res.Body)
	for lines.Scan() {
		if strings.Contains(lines.Text(), mark) {
			return res.Body, nil
		}
		seen.Write(lines.Bytes())
	}
	return nil, errors.Join(fmt.Errorf("%s gave no token: %s: %s", url, res.Status, &seen), lines.Err(), res.Body.Close())
}
