package parse

import "testing"

func TestABatchIsKnownInEverySpelling(t *testing.T) {
	for body, want := range map[string]bool{
		`{"messages":[{"role":"user","content":"a"}]}`:      true,
		`{"m\u0065ssages":[{"role":"user","content":"a"}]}`: true,
		`{"role":"user","content":"messages"}`:              false,
		`{"role":"user","content":"a"}`:                     false,
	} {
		if _, batch, err := Append([]byte(body)); err != nil || batch != want {
			t.Errorf("%s: batch = %v, %v, want %v", body, batch, err, want)
		}
	}
}
