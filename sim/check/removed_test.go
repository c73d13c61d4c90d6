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

// The patch x is sent to e1 again after the patch y was written at e2. The second try may replace y only if a clearing
// has made it a new write, and if e1 had y by then.
func TestRetryAfterClearingIsNewWrite(t *testing.T) {
	t.Parallel()
	const (
		concurrent = "e2 patch /p y"
		caused     = "e2 read /p=x\ne2 patch /p y"
		sawY       = "patch:e1~0.2=x@20 patch:e2~0.1=y@40 patch:e1~0.3=x@60"
		missedY    = "patch:e1~0.2=x@20 patch:e1~0.3=x@60 patch:e2~0.1=y@40"
	)
	for name, test := range map[string]struct {
		list                  string
		cleared, newUse, lost bool
	}{
		"a new write that saw y":         {list: sawY, cleared: true, newUse: true},
		"a new write that did not see y": {list: missedY, cleared: true, newUse: true, lost: true},
		"a retry under the first use":    {list: sawY, cleared: true, lost: true},
		"a new use without a clearing":   {list: sawY, newUse: true, lost: true},
	} {
		for _, writeY := range []string{concurrent, caused} {
			h, err := parseStory("e1 open ttl=1m key=o\ne1 patch /p x key=k\n" + writeY + "\ne1 open\ne1 patch /p x key=k\n" +
				"final e1 /p=x\nlist e1 open:e1~0.1@10 " + test.list)
			if err != nil {
				t.Fatal(err)
			}
			retry := len(h.Calls) - 1
			h.Calls[retry-1].Clears, h.Calls[retry].Again = test.cleared, test.cleared
			ops := h.Finals[0].Ops["default"]
			for i := range ops {
				ops[i].Key = map[uint64]string{10: "o", 20: "k", 60: "k"}[ops[i].Wall]
				if ops[i].Wall == 60 && test.newUse {
					ops[i].KeyUse = "second"
				}
			}

			found := survive(newIndex(h)).Violations
			lost := len(found) == 1 && strings.Contains(found[0].Text, `lacks "y"`)
			if lost != test.lost || !lost && len(found) > 0 {
				t.Errorf("%s, after %q: the checker says %v; want y reported as lost: %v", name, writeY, found, test.lost)
			}
		}
	}
}
