package main

import (
	"bufio"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/modelserver/scripted"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/tool/launch/ports"
)

const (
	endpointPath   = "/v1/spaces/default/openai"
	responsesPath  = endpointPath + "/responses"
	askedHistory   = 50 // messages
	openStreams    = 1000
	timedResponses = 100
	responsesDelta = "response.output_text.delta"
	afterAnswer    = 20 * time.Millisecond // so that a server's work after its answer does not slow the next call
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

// storedTurn returns a call whose history is in a conversation at the edge.
func storedTurn(what string, edge *process, model string, conversation int) timedCall {
	body := fmt.Sprintf(`{"model":%q,"stream":true,"max_output_tokens":16,"conversation":"c%d","input":"And now?"}`, model, conversation)
	return timedCall{what: what, url: edge.url + responsesPath, body: body, mark: responsesDelta}
}

// timedCall is one way to ask the model server.
type timedCall struct{ what, url, body, mark, key string }

// resend returns a call that has the whole history and stores nothing, on the route of an API below base.
func resend(what, base, api, model, history string) timedCall {
	path, fields, mark := "/responses", `"store":false,"max_output_tokens":16,"input"`, responsesDelta
	if api == "chat" {
		path, fields, mark = "/chat/completions", `"max_tokens":16,"messages"`, `"content":"This`
	}
	body := fmt.Sprintf(`{"model":%q,"stream":true,%s:[%s,{"role":"user","content":"And now?"}]}`, model, fields, history)
	return timedCall{what: what + " " + path, url: base + path, body: body, mark: mark}
}

// firstTokens alternates between direct calls, calls through the edge, and calls through LiteLLM if there is one.
// Each conversation gets two turns.
func (b *bench) firstTokens(ctx context.Context, edge *process, server, history string) (err error) {
	key := "sk-" + rand.Text() + rand.Text()
	proxy, err := b.startLiteLLM(ctx, server, key)
	if proxy != nil {
		defer func() { err = errors.Join(err, proxy.Kill()) }()
	}
	if err != nil {
		return err
	}
	for i, api := range []string{"responses", "chat"} {
		direct := resend("direct", server, api, "scripted", history)
		times := map[string][]time.Duration{}
		var calls []timedCall
		for n := range b.size(timedResponses) {
			calls = []timedCall{
				direct,
				storedTurn("first read of the history", edge, api, 2*n+i),
				storedTurn("next turn", edge, api, 2*n+i),
				resend("resent to", edge.url+endpointPath, "responses", api, history),
				resend("resent to", edge.url+endpointPath, "chat", api, history),
			}
			if proxy != nil {
				c := resend("LiteLLM", proxy.url, api, "scripted", history)
				c.key = key
				calls = append(calls, c)
			}
			for _, c := range calls {
				took, err := timeToMark(ctx, c)
				if err := errors.Join(err, lifecycle.Sleep(ctx, afterAnswer)); err != nil {
					return err
				}
				times[c.what] = append(times[c.what], took)
			}
		}
		for _, c := range calls[1:] {
			b.compare("first token, api "+api+", "+c.what, spreadOf(times[c.what]), "direct", spreadOf(times[direct.what]))
		}
	}
	return nil
}

// startLiteLLM starts LiteLLM's proxy in front of a model server. It returns nil without the flag -litellm.
func (b *bench) startLiteLLM(ctx context.Context, server, key string) (*process, error) {
	if b.litellm == "" {
		return nil, nil
	}
	// Without supports_native_streaming, LiteLLM may wait for the whole answer of a model that it does not know.
	config := fmt.Appendf(nil, `model_list:
  - model_name: scripted
    litellm_params: {model: openai/scripted, api_base: %q, api_key: none}
    model_info: {supports_native_streaming: true}`, server)
	file := filepath.Join(b.dir, "litellm.yaml")
	addr, err := b.ports.Address(ports.Loopback)
	if err := errors.Join(err, os.WriteFile(file, config, 0o600)); err != nil {
		return nil, err
	}
	host, port, _ := strings.Cut(addr, ":")
	cmd := exec.Command(b.litellm, "--config", file, "--host", host, "--port", port)
	cmd.Env = []string{"HOME=" + b.dir, "LITELLM_MASTER_KEY=" + key, "LITELLM_MODE=PRODUCTION", "LITELLM_LOG=ERROR",
		"LITELLM_TELEMETRY_DISABLED=True"}
	for _, download := range []string{"MODEL_COST_MAP", "ANTHROPIC_BETA_HEADERS", "AUTOROUTER_PRESETS", "BLOG_POSTS", "POLICY_TEMPLATES"} {
		cmd.Env = append(cmd.Env, "LITELLM_LOCAL_"+download+"=True")
	}
	p, err := b.start(cmd)
	if err != nil {
		return nil, err
	}
	p.url = "http://" + addr
	ctx, cancel := context.WithTimeout(ctx, 3*processLimit) // Python compiles its modules at the first start
	defer cancel()
	probe := &http.Client{Timeout: time.Second}
	return p, p.Await(ctx, func() bool {
		res, err := probe.Get(p.url + "/health/liveliness")
		return err == nil && res.Body.Close() == nil && res.StatusCode == http.StatusOK
	})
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
		stream, err := streamToMark(ctx, storedTurn("held", edge, "held", n))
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
func timeToMark(ctx context.Context, c timedCall) (time.Duration, error) {
	began := time.Now()
	stream, err := streamToMark(ctx, c)
	if err != nil {
		return 0, err
	}
	took := time.Since(began)
	_, err = io.Copy(io.Discard, stream)
	return took, errors.Join(err, stream.Close())
}

// streamToMark posts a request, and reads the answer up to the first line with mark.
func streamToMark(ctx context.Context, c timedCall) (io.ReadCloser, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, c.url, strings.NewReader(c.body))
	if err != nil {
		return nil, err
	}
	req.Header.Set("Content-Type", "application/json")
	if c.key != "" {
		req.Header.Set("Authorization", "Bearer "+c.key)
	}
	res, err := http.DefaultClient.Do(req)
	if err != nil {
		return nil, err
	}
	var seen strings.Builder
	lines := bufio.NewScanner(res.Body)
	for lines.Scan() {
		if strings.Contains(lines.Text(), c.mark) {
			return res.Body, nil
		}
		seen.Write(lines.Bytes())
	}
	return nil, errors.Join(fmt.Errorf("%s gave no token: %s: %s", c.url, res.Status, &seen), lines.Err(), res.Body.Close())
}
