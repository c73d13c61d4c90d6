package modelapi

import (
	"encoding/json"
	"strings"
	"testing"
	"unicode/utf8"

	"pgregory.net/rapid"
)

func TestHalvesOfSurrogatePairs(t *testing.T) {
	t.Parallel()
	for in, want := range map[string]string{
		`"a\ud83d\ude00"`: `"a\ud83d\ude00"`, `"a\ud83d"`: `"a\ufffd"`, `"\uDE00\uD83D\uD83D\uDE00"`: `"\ufffd\ufffd\uD83D\uDE00"`,
		`"\\ud83d"`: `"\\ud83d"`, `{"\udc00":["\ud83dx"]}`: `{"\ufffd":["\ufffdx"]}`, `"\ud83d\n"`: `"\ufffd\n"`,
	} {
		if got := string(Whole([]byte(in))); got != want || Half([]byte(got)) >= 0 || (Half([]byte(in)) >= 0) != (in != want) {
			t.Errorf("Whole(%s) = %s, want %s; Half %d", in, got, want, Half([]byte(in)))
		}
	}
}

// Unescaped text is the same text, and no longer than before.
func TestUnescapedIsTheSame(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		parts := rapid.SliceOf(rapid.SampledFrom([]string{
			`a`, `é`, `\u00e9`, `\u0433`, `\ud83d\ude00`, `\u0022`, `\u005c`, `\u0000`, `\n`, `\\`, `\"`, `\\u0433`, `\u003c`, `\/`,
		})).Draw(t, "parts")
		in := `"` + strings.Join(parts, "") + `"`
		out := Unescaped([]byte(in))
		var before, after string
		if err := json.Unmarshal([]byte(in), &before); err != nil {
			t.Fatal(err)
		}
		if err := json.Unmarshal(out, &after); err != nil || before != after || len(out) > len(in) || !utf8.Valid(out) {
			t.Fatalf("Unescaped(%s) = %s, %v", in, out, err)
		}
	})
}
