package oracle

import (
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/vclock"
)

// Records that fit together pass, and each way in which they can contradict each
// other is reported.
func TestBooksAreAudited(t *testing.T) {
	t.Parallel()
	dot := func(seq vclock.Seq) vclock.Dot { return vclock.Dot{Origin: "a~1", Seq: seq} }
	sound := func() *storeRecords {
		return &storeRecords{
			heads:   map[vclock.Origin]vclock.Seq{"a~1": 3},
			ops:     []opRecord{{dot(1), "s", 1, false, nil}, {dot(2), "s", 2, false, nil}, {dot(3), "s", 0, false, nil}},
			waiting: map[vclock.Dot]bool{dot(3): true}, counted: 1,
		}
	}
	for name, test := range map[string]struct {
		spoil func(*storeRecords)
		want  string // empty: nothing is wrong
	}{
		"sound":                {func(*storeRecords) {}, ""},
		"put back, no place":   {func(b *storeRecords) { b.ops[1].slot, b.ops[1].repaired = 0, true }, ""},
		"behind the head":      {func(b *storeRecords) { b.heads["a~1"] = 2 }, "behind the end of its feed"},
		"gap":                  {func(b *storeRecords) { b.ops = b.ops[1:] }, "follows 0"},
		"lost its place":       {func(b *storeRecords) { b.ops[1].slot = 0 }, "neither in session s nor noted"},
		"note stays":           {func(b *storeRecords) { b.ops[2].slot = 3 }, "in session s and noted"},
		"one place for two":    {func(b *storeRecords) { b.ops[1].slot = 1 }, "have one place, 1"},
		"note of nothing":      {func(b *storeRecords) { b.waiting[dot(9)] = true }, "1 notes are of no op"},
		"counted once more":    {func(b *storeRecords) { b.counted++ }, "1 more ops are counted"},
		"counted once less":    {func(b *storeRecords) { b.counted-- }, "-1 more ops are counted"},
		"waits without a note": {func(b *storeRecords) { delete(b.waiting, dot(3)) }, "neither in session s nor noted"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := sound()
			test.spoil(b)
			got := strings.Join(b.audit(), "; ")
			if test.want == "" && got != "" || !strings.Contains(got, test.want) {
				t.Errorf("audit() = %q, want %q in it", got, test.want)
			}
		})
	}
}
