package responses

import "testing"

func TestIsOutput(t *testing.T) {
	t.Parallel()
	for delta, want := range map[string]bool{
		`{}`: false,
		`{"role":"assistant","content":"","refusal":null,"tool_calls":[]}`: false,
		`{"content":null,"reasoning_content":""}`:                          false,
		`{"content":"Yes"}`:                                 true,
		`{"content":null,"reasoning_content":"Hm"}`:         true,
		`{"content":[{"type":"thinking","thinking":"Hm"}]}`: true,
	} {
		data := []byte(`{"choices":[{"delta":` + delta + `}]}`)
		events, _, err := FromChat("u", nil).Take(data)
		if got := IsOutput(data, events); err != nil || got != want {
			t.Errorf("%s: got %t, %v", delta, got, err)
		}
	}
	stream := FromResponses()
	for _, c := range []struct {
		data string
		want bool
	}{
		{`{"type":"response.in_progress","response":{}}`, false},
		{`{"type":"keepalive"}`, false},
		{`{"type":"response.output_item.added","output_index":0,"item":{"type":"message"}}`, true},
		{`{"type":"response.output_text.delta","output_index":0,"delta":""}`, false},
		{`{"type":"response.output_text.delta","output_index":0,"delta":"Yes"}`, true},
	} {
		events, _, err := stream.Take([]byte(c.data))
		if got := IsOutput([]byte(c.data), events); err != nil || got != c.want {
			t.Errorf("%s: got %t, %v", c.data, got, err)
		}
	}
}
