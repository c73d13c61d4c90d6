package openaiapi_test

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/modelserver"
	"github.com/causeway-sync/causeway/internal/modelserver/scripted"
)

// serverReply is how a model server ends or refuses a turn.
type serverReply struct {
	api    string
	status int
	body   string
}

func endsWith(reason string) serverReply {
	return inStream(halfText, `{"choices":[{"delta":{},"finish_reason":"`+reason+`"}]}`, "[DONE]")
}

func inStream(events ...string) serverReply {
	return serverReply{"chat", 200, "data: " + strings.Join(events, "\n\ndata: ") + "\n\n"}
}

func withStatus(status int, body string) serverReply { return serverReply{"chat", status, body} }

func responseEnds(event, members string) serverReply {
	reply := inStream(`{"type":"response.` + event + `","response":{` + members + `}}`)
	reply.api = "responses"
	return reply
}

func responseFails(code string) serverReply {
	return responseEnds("failed", `"status":"failed","error":{"code":"`+code+`","message":"No."}`)
}

// outcome is what a client gets whose model has the servers "cloud" and "site", while the cloud answers probes.
type outcome struct {
	status       int
	texts        []string // as for [answer.is]
	finishReason string   // for a client of Chat Completions; "": not checked
	down         bool     // the cloud counts as down afterwards
	shortened    bool     // the cloud gives its reply only to a long history
	once         bool     // the cloud gives its reply only to the first call
}

var (
	getsWhole     = outcome{status: 200, texts: []string{`"model":"cloud"`, `"status":"completed"`, `!"incomplete"`}, finishReason: "stop"}
	getsCutOff    = getsIncomplete("max_output_tokens", "length")
	getsFiltered  = getsIncomplete("content_filter", "content_filter")
	getsShortened = outcome{status: 200, texts: getsWhole.texts, shortened: true}
	getsRepeated  = outcome{status: 200, texts: getsWhole.texts, once: true}
	getsSite      = outcome{status: 200, texts: []string{`"model":"site"`, `"status":"completed"`, "!We clo"}}
	getsOutage    = outcome{status: 200, texts: getsSite.texts, down: true}
)

func getsIncomplete(reason, finishReason string) outcome {
	return outcome{status: 200, texts: []string{`"model":"cloud"`, `!"status":"completed"`, `"reason":"` + reason + `"`}, finishReason: finishReason}
}

func getsRefusal(code string) outcome {
	return outcome{status: 400, texts: []string{`"code":"` + code + `"`}}
}

// Sources of several rows. OWNER/NAME#N is an issue or a pull request at GitHub.
const (
	openaiChunks   = "openai 3.74.1 for Python, types/chat/chat_completion_chunk.py"
	openaiEndings  = "openai 3.74.1 for Python, types/responses/response.py"
	openaiErrors   = "openai 3.74.1 for Python, types/responses/response_error.py"
	azureErrors    = "developersdigest.tech/errors/api/azure-openai"
	ollamaErrors   = "docs.ollama.com/api/errors"
	deepseekErrors = "api-docs.deepseek.com/quick_start/error_codes"
	litellmEndings = "litellm 1.116.0, core_helpers.py"
	litellmErrors  = "litellm 1.116.0, exception_mapping_utils.py"
	madeUp         = "made up"
)

const sharedContextFull = `{"error":{"code":500,"message":"Context size has been exceeded.","type":"server_error"}}`

// serverReplies has the endings and errors of real servers. Statuses, codes and reasons are those of the source. Messages
// are cut down to the words that matter.
var serverReplies = []struct {
	server string
	reply  serverReply
	want   outcome
	source string
}{
	{"OpenAI", endsWith("stop"), getsWhole, openaiChunks},
	{"OpenAI", endsWith("tool_calls"), getsWhole, openaiChunks},
	{"OpenAI", endsWith("function_call"), getsWhole, openaiChunks},
	{"OpenAI", endsWith("length"), getsCutOff, openaiChunks},
	{"OpenAI", endsWith("content_filter"), getsFiltered, openaiChunks},
	{"OpenAI", responseEnds("completed", `"status":"completed"`), getsWhole, openaiEndings},
	{"OpenAI", responseEnds("incomplete", `"incomplete_details":{"reason":"max_output_tokens"}`), getsCutOff, openaiEndings},
	{"OpenAI", responseEnds("incomplete", `"incomplete_details":{"reason":"max_messages"}`), getsIncomplete("max_messages", "length"), openaiEndings},
	{"OpenAI", responseFails("server_error"), getsSite, openaiErrors},
	{"OpenAI", responseFails("rate_limit_exceeded"), getsSite, openaiErrors},
	{"OpenAI", responseFails("vector_store_timeout"), getsSite, openaiErrors},
	{"OpenAI", responseFails("data_residency_mismatch"), getsSite, openaiErrors},
	{"OpenAI", responseFails("invalid_prompt"), getsRefusal("invalid_prompt"), openaiErrors},
	{"OpenAI", responseFails("bio_policy"), getsRefusal("bio_policy"), openaiErrors},
	{"OpenAI", responseFails("misalignment_policy_violation"), getsRefusal("misalignment_policy_violation"), openaiErrors},
	{"OpenAI", responseFails("image_content_policy_violation"), getsRefusal("image_content_policy_violation"), openaiErrors},
	{"OpenAI", responseFails("failed_to_download_image"), getsRefusal("failed_to_download_image"), openaiErrors},
	{"OpenAI", responseFails("invalid_base64_image"), getsRefusal("invalid_base64_image"), openaiErrors},
	{"OpenAI", responseFails("image_too_large"), getsRefusal("image_too_large"), openaiErrors},
	{"OpenAI", responseFails("unsupported_image_media_type"), getsRefusal("unsupported_image_media_type"), openaiErrors},
	{"OpenAI", withStatus(400, `{"error":{"code":"context_length_exceeded","param":"messages"}}`), getsShortened, "chathub-dev/chathub#126"},

	{"Azure", endsWith("content_filter"), getsFiltered, azureErrors},
	{"Azure", withStatus(400, `{"error":{"code":"content_filter","param":"prompt"}}`), getsRefusal("content_filter"), azureErrors},
	{"Azure", withStatus(401, ""), getsOutage, azureErrors},
	{"Azure", withStatus(403, ""), getsSite, azureErrors},
	{"Azure", withStatus(429, ""), getsOutage, azureErrors},

	{"Gemini", endsWith("function_call_filter: MALFORMED_FUNCTION_CALL"), getsSite, "GeminiCompatHandler of CvManager, a client at GitHub"},
	{"Gemini", endsWith("SAFETY"), getsFiltered, "HKUDS/Vibe-Trading#308"},
	{"Gemini", endsWith("RECITATION"), getsFiltered, "HKUDS/Vibe-Trading#308"},
	{"Gemini", endsWith("PROHIBITED_CONTENT"), getsFiltered, "HKUDS/Vibe-Trading#308"},
	{"Gemini", withStatus(400, `[{"error":{"code":400,"message":"The input token count (9000) exceeds","status":"INVALID_ARGUMENT"}}]`), getsShortened, "google-gemini/gemini-cli#11248"},

	{"Mistral", endsWith("model_length"), getsCutOff, "mistralai 3.14.0, client/models/chatcompletionchoice.py"},
	{"Mistral", withStatus(429, `{"object":"error","type":"rate_limited","code":"1300"}`), getsOutage, "raycast/extensions#31107"},

	{"DeepSeek", endsWith("insufficient_system_resource"), getsSite, "ds-api 0.10.7 for Rust, finish_reason.rs"},
	{"DeepSeek", withStatus(400, `{"error":{"code":"invalid_request_error","message":"Content Exists Risk"}}`), getsRefusal("invalid_request_error"), "666ghj/BettaFish#108"},
	{"DeepSeek", withStatus(402, ""), getsOutage, deepseekErrors},
	{"DeepSeek", withStatus(422, ""), getsRefusal("model_refused"), deepseekErrors},
	{"DeepSeek", withStatus(500, ""), getsSite, deepseekErrors},
	{"DeepSeek", withStatus(503, ""), getsOutage, deepseekErrors},

	{"vLLM", endsWith("abort"), getsSite, "vllm-project/vllm#57082"},
	{"vLLM", endsWith("repetition"), getsIncomplete("other", "length"), "BerriAI/litellm#27101"},
	{"vLLM", inStream(halfText, "[DONE]"), getsSite, "vllm-project/vllm#27572"},
	{"vLLM", inStream(`{"error":{"type":"BadRequestError","code":400}}`), getsRefusal("model_refused"), "vllm-project/vllm#15119"},

	{"llama.cpp", withStatus(400, `{"error":{"code":400,"message":"exceeds the available context size","type":"exceed_context_size_error"}}`), getsShortened, "ggml-org/llama.cpp#19774"},
	{"llama.cpp", withStatus(500, `{"error":{"code":500,"message":"exceeds the available context size","type":"exceed_context_size_error"}}`), getsShortened, "ggml-org/llama.cpp#15780"},
	{"llama.cpp", inStream(`{"error":{"code":400,"message":"exceeds the available context size","type":"exceed_context_size_error"}}`), getsShortened, "oobabooga/textgen#7257"},
	{"llama.cpp", withStatus(500, sharedContextFull), getsRepeated, "ggml-org/llama.cpp#19774"},
	{"llama.cpp", inStream(halfText, sharedContextFull), getsRepeated, "recorded from build 9222"},

	{"Ollama", withStatus(500, `{"error":{"type":"api_error","message":"error parsing tool call"}}`), getsSite, "ollama/ollama#17638, and openai/openai.go there"},
	{"Ollama", inStream(halfText, `{"error":"an error was encountered"}`), getsSite, ollamaErrors},
	{"Ollama", withStatus(404, `{"error":"not found"}`), getsSite, ollamaErrors},
	{"Ollama", withStatus(502, ""), getsOutage, ollamaErrors},

	{"GLM", endsWith("network_error"), getsSite, litellmEndings},
	{"GLM", endsWith("sensitive"), getsFiltered, litellmEndings},
	{"Anthropic", withStatus(400, "{\"error\":{\"message\":\"input length and `max_tokens` exceed context limit\"}}"), getsShortened, "continuedev/continue#6136"},
	{"Bedrock", withStatus(400, `{"message":"Input is too long"}`), getsShortened, litellmErrors},
	{"TGI", withStatus(422, "{\"error\":\"`inputs` tokens + `max_new_tokens` must be <= 3000\"}"), getsShortened, litellmErrors},

	{"any", endsWith("eos"), getsWhole, madeUp},
	{"any", endsWith("eos_token"), getsWhole, madeUp},
	{"any", endsWith("end_turn"), getsWhole, madeUp},
	{"any", endsWith("stop_sequence"), getsWhole, madeUp},
	{"any", endsWith("STOP"), getsWhole, madeUp},
	{"any", endsWith("tired"), getsIncomplete("other", "length"), madeUp},
	{"any", responseFails("tired"), getsSite, madeUp},
	{"any", responseEnds("completed", `"status":"failed"`), getsSite, madeUp},
	{"any", responseEnds("completed", `"status":"cancelled"`), outcome{status: 200, texts: []string{`"status":"incomplete"`}, finishReason: "length"}, madeUp},
	{"any", inStream(`{"error":{"type":"invalid_request_error","code":503}}`), getsSite, madeUp},
	{"any", withStatus(400, `{"error":"Zu viele Wörter"}`), getsShortened, madeUp},
}

// replyFixture has the model "chat", whose first server gives a reply to all requests but those that it spares.
func replyFixture(t *testing.T, reply serverReply, spares func(body []byte) bool) *fixture {
	cloud := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		r.Body = io.NopCloser(bytes.NewReader(body))
		switch {
		case err != nil || spares(body):
			scripted.Model{}.ServeHTTP(w, r)
		case reply.api == "responses" && !strings.HasSuffix(r.URL.Path, "/responses"):
			http.NotFound(w, r)
		default:
			http.Error(w, reply.body, reply.status)
		}
	}))
	t.Cleanup(cloud.Close)
	site := httptest.NewServer(scripted.Model{})
	t.Cleanup(site.Close)
	f := newFixture(t)
	pool, err := modelserver.New(t.Context(), modelserver.Config{"chat": {
		{URL: cloud.URL, API: reply.api, Model: "cloud", Spaces: []string{"*"}},
		{URL: site.URL, API: "chat", Model: "site", Spaces: []string{"*"}},
	}}, modelserver.Options{FirstProbe: time.Hour})
	f.check(err)
	t.Cleanup(pool.Close)
	f.options.Models = pool
	f.start()
	return f
}

func TestEndingsAndErrorsOfServers(t *testing.T) {
	t.Parallel()
	const shortBytes = 5000 // a quarter of the long chat, so one halving is not enough
	turn := []object{says("user", strings.Repeat("word ", 200)), says("assistant", "I see.")}
	longChat := append(slices.Repeat(turn, 20), says("user", "When?"))
	for i, c := range serverReplies {
		name := fmt.Sprintf("%d %s by %s", i, c.server, c.source)
		t.Run(name, func(t *testing.T) {
			var replied atomic.Bool
			f := replyFixture(t, c.reply, func(body []byte) bool {
				isProbe := bytes.Contains(body, []byte("Say OK."))
				return isProbe || c.want.shortened && len(body) < shortBytes || c.want.once && replied.Swap(true)
			})
			f.ask(longChat, object{"truncation": "auto"}).is(c.want.status, c.want.texts...)
			if cloud := f.options.Models.Status()[0]; (cloud.DownSince != nil) != c.want.down {
				t.Errorf("the cloud is %s, want down %t", cloud.State, c.want.down)
			}
			if c.want.finishReason != "" {
				f.chat(longChat, nil).is(200, `"finish_reason":"`+c.want.finishReason+`"`)
			}
		})
		if !slices.Equal(c.want.texts, getsSite.texts) || c.want.down {
			continue
		}
		t.Run(name+" if the probe fails too", func(t *testing.T) {
			f := replyFixture(t, c.reply, func([]byte) bool { return false })
			f.ask("When?", nil).is(200, getsOutage.texts...)
			if cloud := f.options.Models.Status()[0]; cloud.DownSince == nil {
				t.Errorf("the cloud is %s, want down", cloud.State)
			}
		})
	}
}
