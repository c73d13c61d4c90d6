package views

import (
	"errors"

	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/internal/session"
)

// Most pages are at the end of a session. In a session with many branches they are read from a [conflict.Ending], so that they
// cost nothing for the older branches.

// ErrBeyondEnding ends a read that needs more of the timeline than [Reading.Ending] has.
var ErrBeyondEnding = errors.New("the read goes beyond the ending of the timeline")

// walkedRuns is how many runs a walk orders before it turns to the whole timeline.
const walkedRuns = 256

// indexesPerRun is how many numbers [conflict.IndexOlder] keeps for a run.
const indexesPerRun = 5

// FindEnding returns an ending of the listing within about so many runs. It returns nil if the read needs the whole timeline.
func (rd *Reading) FindEnding(runs int) (*conflict.Ending, error) {
	m := rd.Head
	if m.Order() != session.Turns || rd.tree {
		return nil, nil
	}
	if m.Listing.Cyclic || m.HasHoles || m.HasLiveStubs() { // the waits may not tell what authors had seen
		return nil, nil
	}
	if len(m.Line.Runs) > session.MaxHeadRuns { // old runs follow a summary, and cannot leave the head before the next message
		line, err := m.WholeLine(rd.Reader, rd.Space, rd.Session)
		if err != nil {
			return nil, err
		}
		return new(conflict.IndexOlder(line)).Ending(conflict.Timeline{Tip: line.Tip}, line.Last(), runs), nil
	}
	if !m.Older.Apart {
		return nil, nil
	}
	older, err := Piece(rd, session.MemoKey{Kind: pieceOlder}, func() (conflict.Older, int, error) {
		line, err := session.OlderLine(rd.Reader, rd.Space, rd.Session)
		size := BytesOf[conflict.Run](cap(line.Runs)) + BytesOf[int](indexesPerRun*len(line.Runs)) + BytesOf[conflict.Wait](cap(line.Waits))
		return conflict.IndexOlder(line), size, err
	})
	if err != nil {
		return nil, err
	}
	return older.Ending(m.Line, m.Older.Last, runs), nil
}
