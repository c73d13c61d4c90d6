package session

import (
	"cmp"
	"errors"
	"math"
	"slices"

	"github.com/causeway-sync/causeway/vclock"
)

// A checkpoint shortens only the versions that include all of it. When many origins come between two checkpoints, each
// version in a replay of their changes would list all origins before it. Steps are checkpoints for those versions: each
// adds the next [WideVersion] origins, in the order of arrival.
//
// Steps are in a list of their own, so no op and no attach names one. A node that does not know that list still reads a
// version that names a step, because it finds any checkpoint by its id.

// stepTries bounds the steps that are tried for a version. The greatest step fits if the ops arrived in the same order as
// at the step's author. Each further try allows for an op that came [WideVersion] origins later.
const stepTries = 16

// stepsOf returns the [Checkpoint.Of] of steps. It is even and not zero, unlike that of any other checkpoint.
func stepsOf(of uint64) uint64 { return of<<2 | 2 }

// stepAfter returns the greatest step that v includes and that is greater than a checkpoint; the zero value if it finds none.
func (c *Checkpoints) stepAfter(last checkpoint, of uint64, v vclock.Vector) (checkpoint, error) {
	if mark, err := c.r.Get(CheckpointsPrefix(c.space, stepsOf(of))); mark == nil || err != nil { // cheaper than a scan
		return checkpoint{}, err
	}
	ids, err := c.listed(stepsOf(of), last.Held.Sum()+1, v.Sum(), stepTries)
	if err != nil {
		return checkpoint{}, err
	}
	return c.firstWithin(ids, v, math.MaxUint64)
}

// Steps returns the checkpoints to write, in order, before the one that [Checkpoints.Due] gave for the same arguments. They
// keep versions short in a replay. There are none unless twice [WideVersion] origins are new since the last checkpoint.
// There are none either if a damaged record is in the way, so that the checkpoint itself need not wait for the repair.
func (c *Checkpoints) Steps(id string, v vclock.Vector, now uint64) ([]Checkpoint, error) {
	steps, err := c.steps(id, v, max(now, 1))
	if errors.Is(err, ErrCorrupt) { // a replay reads the same record, and has it repaired
		return nil, nil
	}
	return steps, err
}

func (c *Checkpoints) steps(id string, v vclock.Vector, now uint64) (steps []Checkpoint, err error) {
	if v.Len() < 2*WideVersion {
		return nil, nil
	}
	of := CheckpointOf(id)
	last, err := c.last(of, v, math.MaxUint64)
	if err != nil {
		return nil, err
	}
	if step, err := c.stepAfter(last, of, v); err != nil {
		return nil, err
	} else if step.Parts != nil { // another node has begun, or the last checkpoint had no room for all origins
		last = step
	}
	dots, err := c.newOrigins(id, v, last.Held)
	if err != nil {
		return nil, err
	}
	for ; len(dots) >= 2*WideVersion; dots = dots[WideVersion:] {
		added := vclock.Of(dots[:WideVersion]...)
		x, parts := Checkpoint{Of: stepsOf(of), Held: added, At: now}.withBase(last)
		if parts > maxCheckpointParts {
			break
		}
		bases := last.Parts[len(last.Parts)-(parts-1):]
		last = checkpoint{ID: x.ID(), Parts: append([]Checkpoint{x}, bases...), Held: last.Held.Merge(added)}
		steps = append(steps, x)
	}
	return steps, nil
}

// newOrigins returns the last op in v of each origin that known lacks, in the order of the changes of a session, or of the
// space if id is empty.
func (c *Checkpoints) newOrigins(id string, v, known vclock.Vector) (dots []vclock.Dot, err error) {
	place := map[vclock.Origin]uint64{}
	for origin, seq := range v.Beyond(known).All() {
		if known.At(origin) > 0 {
			continue
		}
		dot := vclock.Dot{Origin: origin, Seq: seq}
		rec, found, err := RecordAt(c.r, c.space, dot)
		switch {
		case err != nil:
			return nil, err
		case !found: // versions go on listing this origin
			continue
		case id == "":
			place[origin] = rec.Arrival
		default:
			place[origin] = rec.Slot
		}
		dots = append(dots, dot)
	}
	slices.SortStableFunc(dots, func(a, b vclock.Dot) int { return cmp.Compare(place[a.Origin], place[b.Origin]) })
	return dots, nil
}
