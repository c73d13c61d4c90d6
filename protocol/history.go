package protocol

import (
	"cmp"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/vclock"
)

// ContentsAsk asks a core node, at its [SessionSubject], for ops of which the asker has only outlines; see
// [session.Outline]. It passes by both machines, like [Contents], its answer.
type ContentsAsk struct {
	Space string
	Ops   []vclock.Dot // 1 to MaxContents; the most urgent first
}

// Contents has the first of the ops that were asked for, of those that the core node holds whole.
type Contents struct{ Ops []Entry }

// Bounds of history that is left at the core.
const (
	MaxContents = 256                        // ops in one ContentsAsk
	MaxHistory  = 100 * 365 * 24 * time.Hour // of an Attach
)

func checkContentsAsk(m ContentsAsk) error {
	err := cmp.Or(name(m.Space, "space"), need(len(m.Ops) > 0, "ops"), most(len(m.Ops), MaxContents, "ops"))
	for _, d := range m.Ops {
		err = cmp.Or(err, need(validOrigin(d.Origin), "origin"), checkSeq(d.Seq, 1))
	}
	return err
}

// HasOutlines reports whether the frame has an op without its content, or is sparse. Only a core node may deliver such a frame.
func (f *Frame) HasOutlines() bool { return f.Sparse() || hasOutlines(f.Entries) }

func hasOutlines(entries []Entry) bool {
	return slices.ContainsFunc(entries, func(e Entry) bool { return e.Outline })
}
