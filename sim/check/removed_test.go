package check

import (
	"strings"
	"testing"
)

// A clearing had seen the message a and the leaf, but not the message b.
func TestClearingTakesWhatItSaw(t *testing.T) {
	t.Parallel()
	for shown, want := range map[string]string{
		"b":      "",
		"a b":    "which a clearing has removed",
		"b /p=x": "which a clearing has removed",
		"":       `lacks message "b"`,
	} {
		h, err := parseStory("e1 open ttl=1m\ne1 append a\ne1 patch /p x\ne2 append b\ne1 open\nfinal e1 state=initialized " + shown)
		if err != nil {
			t.Fatal(err)
		}
		h.Calls[4].Clears = true
		seen := h.Finals[0].Sessions["default/s"]
		seen.Removed = []Op{{Kind: "put", Values: []string{"a"}}, {Kind: "set", Values: []string{"x"}}}
		h.Finals[0].Sessions["default/s"] = seen
		var said []string
		for _, verdict := range All(h) {
			for _, v := range verdict.Violations {
				said = append(said, v.Text)
			}
		}
		if got := strings.Join(said, "\n"); !strings.Contains(got, want) || want == "" && got != "" {
			t.Errorf("with %q shown the checkers say %q, want %q", shown, got, want)
		}
	}
}
