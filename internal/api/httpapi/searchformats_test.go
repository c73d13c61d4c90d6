package httpapi_test

import (
	"fmt"
	"net/url"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/api/httpapi"
	"github.com/causeway-sync/causeway/internal/api/httpapi/httpapitest"
)

func TestBothSearchesReadEachFormat(t *testing.T) {
	t.Parallel()
	f := &fixture{svc: &httpapitest.Service{NoCore: true}}
	f.h = httpapi.Handler(f.svc, nil)
	const call = `{"role":"assistant","tool_calls":[{"id":"c","name":"f"}]}`
	for id, messages := range map[string]string{
		"gemini": `{"role":"user","parts":[{"text":"my kettle"}]}`,
		"items": `{"type":"function_call","call_id":"c","name":"f","arguments":"{\"q\":\"toaster\"}"},
			{"type":"function_call_output","call_id":"c","output":"shipped"}`,
		"ledger":  call,
		"number":  call + `,{"role":"tool","tool_call_id":"c","content":{"order": 47110930}}`,
		"escapes": `{"role":"assistant","tool_calls":[{"id":"c","function":{"name":"f","arguments":"{\"city\": \"\\u5317\\u4eac\"}"}}]}`,
		"folded":  `{"role":"user","content":[{"type":"input_text","text":"Café Straße ＡＢＣ１２３ ｶﾀｶﾅ"}]}`,
	} {
		f.must(t, "POST", sessionsURL, fmt.Sprintf(`{"id":%q}`, id))
		f.must(t, "POST", at(id, "messages"), `{"messages":[`+messages+`]}`)
	}
	claimed := decode[struct{ Claim struct{ ID string } }](t, f.must(t, "POST", at("ledger", "tools/c/claim"), `{"by":"till"}`))
	f.must(t, "POST", at("ledger", "tools/c/complete"), fmt.Sprintf(`{"claim":%q,"result":{"state":"refunded"}}`, claimed.Claim.ID))
	for word, want := range map[string]string{
		"kettle": "gemini", "toaster": "items", "shipped": "items", "refunded": "ledger", "47110930": "number", "北京": "escapes",
		"cafe": "folded", "cafe\u0301": "folded", "strasse": "folded", "abc123": "folded", "カタカナ": "folded",
		"4.711093e+07": "", "input": "",
	} {
		if got, _, _ := f.search(t, "words="+url.QueryEscape(word)); strings.Join(got, " ") != want {
			t.Errorf("words=%s finds %q, want %q", word, got, want)
		}
		answer := f.must(t, "POST", "/v1/spaces/default/search", `{"query":"`+word+`"}`)
		if got := decode[struct{ Hits []struct{ Session string } }](t, answer).Hits; strings.Trim(fmt.Sprint(got), "[{}]") != want {
			t.Errorf("the query %s finds %q, want %q", word, got, want)
		}
	}
}
