package session

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/causeway-sync/causeway/vclock"
)

// CheckpointSession holds the checkpoints of a space. It is never opened, and takes no other command.
const CheckpointSession = "causeway~checkpoints"

// ErrNoCheckpoint says that the checkpoint of a short [Version] is not here.
var ErrNoCheckpoint = errors.New("session: the checkpoint of the version is not here")

// Checkpoint gives a vector a name that all nodes know, so that a [Version] needs to list only what goes beyond it.
// It changes no session. As an [Action] it asks for the op; nothing is written if the checkpoint is known.
type Checkpoint struct {
	Of   uint64        // the session or space whose versions it shortens; see [CheckpointOf] and [Checkpoints.Steps]
	Held vclock.Vector // with a Base, only what goes beyond that
	// At is what the author's clock showed, in milliseconds since 1970; zero: the stamp of the op counts. That stamp is
	// later than those of all checkpoints before it, so one clock that was ahead puts all later stamps ahead.
	At uint64

	Base  CheckpointID // an earlier checkpoint; zero: none
	Total uint64       // with a Base: the sum of all counters, including those of the base
	// Chains has the chain of each feed at its counter in Held, in the same order, or is empty. With chains, a checkpoint of a space also
	// shortens the lists of feeds that nodes exchange.
	Chains [][32]byte
}

func (Checkpoint) isAction() {}

// CheckpointID is the hash of a checkpoint's content. So it means the same at each node, even after a fork.
type CheckpointID [8]byte

// ID names the checkpoint.
func (x Checkpoint) ID() CheckpointID {
	b := x.Held.AppendBinary(nil)
	if x.Base != (CheckpointID{}) {
		b = append(b, x.Base[:]...)
	}
	sum := sha256.Sum256(x.appendChains(b))
	return CheckpointID(sum[:len(CheckpointID{})])
}

func (x Checkpoint) appendChains(b []byte) []byte {
	for i := range x.Chains {
		b = append(b, x.Chains[i][:]...)
	}
	return b
}

// CheckpointTotal is the sum of the counters of all that the checkpoint covers.
func CheckpointTotal(x Checkpoint) uint64 { return cmp.Or(x.Total, x.Held.Sum()) }

func (x Checkpoint) validate() error {
	switch {
	case x.Held.IsEmpty() || len(x.Held.AppendBinary(nil))+len(x.Chains)*sha256.Size > maxCheckpointBytes:
		return errors.New("checkpoint is empty or too big")
	case len(x.Chains) != 0 && len(x.Chains) != x.Held.Len():
		return fmt.Errorf("checkpoint of %d origins with %d chains", x.Held.Len(), len(x.Chains))
	case (x.Base == CheckpointID{}) != (x.Total == 0):
		return errors.New("checkpoint with only one of base and total")
	}
	return nil
}

// CheckpointOf returns [Checkpoint.Of] for a session, or for the space if id is empty. The sessions of one name share it.
func CheckpointOf(id string) uint64 {
	if id == "" {
		return 0
	}
	name, _ := NameOf(id)
	sum := sha256.Sum256([]byte(name))
	return binary.BigEndian.Uint64(sum[:]) | 1
}

// Bounds of a checkpoint.
const (
	maxCheckpointBytes = MaxMessageBytes // of its encoded vector and its chains: about 5,000 origins
	maxCheckpointParts = 256             // itself and its bases
)

// CheckpointKey is the key of the record that names the op of a checkpoint.
func CheckpointKey(space string, id CheckpointID) []byte {
	return NamedKey(space, CheckpointSession, recCheckpoint, string(id[:]))
}

// CheckpointsPrefix begins each [CheckpointListKey] for one [Checkpoint.Of]. A record at the prefix itself marks the list as not empty.
func CheckpointsPrefix(space string, of uint64) []byte {
	return binary.BigEndian.AppendUint64(NamedKey(space, CheckpointSession, recCheckpoints, ""), of)
}

// CheckpointListKey sorts checkpoints by their sum, the greatest first.
func CheckpointListKey(space string, of, sum uint64) []byte {
	return binary.BigEndian.AppendUint64(CheckpointsPrefix(space, of), ^sum)
}

// HasCheckpoint reports whether a session of this name has a checkpoint.
func HasCheckpoint(r Reader, space, id string) (bool, error) {
	mark, err := r.Get(CheckpointsPrefix(space, CheckpointOf(id)))
	return mark != nil, err
}

// checkpoint is a [Checkpoint] together with its bases.
type checkpoint struct {
	ID    CheckpointID
	Parts []Checkpoint  // itself, its base, the base of that, and so on
	Held  vclock.Vector // of all parts
}

// at reads a checkpoint with its bases.
func (c *Checkpoints) at(id CheckpointID) (found checkpoint, err error) {
	if found, ok := c.whole[id]; ok {
		return found, nil
	}
	if found.Parts, err = c.Parts(id); err != nil {
		return found, err
	}
	name := checkpointName{c.space, id}
	if held, ok := decodedWholes.get(name); ok {
		found.Held = held
	} else {
		for i := range found.Parts {
			found.Held = found.Held.Merge(found.Parts[i].Held)
		}
		found.Held = found.Held.Shared()
		decodedWholes.put(name, found.Held, found.Held.Len())
	}
	found.ID = id
	c.whole[id] = found
	return found, nil
}

// against is at for a checkpoint that will be compared with v, and with the next versions of the same session.
func (c *Checkpoints) against(id CheckpointID, v vclock.Vector) (checkpoint, error) {
	found, err := c.at(id)
	if err == nil {
		found.Held = found.Held.Against(v)
		c.whole[id] = found
		decodedWholes.put(checkpointName{c.space, id}, found.Held, found.Held.Len())
	}
	return found, err
}

// partAt reads a checkpoint without its base. It always sets At.
func partAt(r Reader, space string, id CheckpointID) (Checkpoint, error) {
	key := CheckpointKey(space, id)
	b, err := r.Get(key)
	if err != nil {
		return Checkpoint{}, fmt.Errorf("read checkpoint: %w", err)
	}
	if b == nil {
		return Checkpoint{}, ErrNoCheckpoint
	}
	p := Unpacker{Rest: b}
	dot := p.Dot()
	if err := p.End(key); err != nil {
		return Checkpoint{}, err
	}
	name := partName{checkpointName{space, id}, dot}
	if x, ok := decodedParts.get(name); ok {
		return x, nil
	}
	op, _, err := OpAt(r, space, dot)
	if err != nil {
		return Checkpoint{}, err
	}
	x, ok := op.Body.(Checkpoint)
	if !ok || x.ID() != id {
		return Checkpoint{}, &CorruptError{Key: key, Err: ErrPacked, Hint: RepairHint}
	}
	x.At = cmp.Or(x.At, op.Made().Wall)
	decodedParts.put(name, x, x.Held.Len())
	return x, nil
}

// Checkpoints finds the checkpoints of a space for versions. It reads each only once; use one for one read of the store.
type Checkpoints struct {
	r     Reader
	space string
	parts map[CheckpointID]Checkpoint
	whole map[CheckpointID]checkpoint
}

// CheckpointsOf returns a reader of the checkpoints of a space, which loads them on demand.
func CheckpointsOf(r Reader, space string) *Checkpoints {
	return &Checkpoints{r: r, space: space, parts: map[CheckpointID]Checkpoint{}, whole: map[CheckpointID]checkpoint{}}
}

// Parts returns a checkpoint, its base, the base of that, and so on; [ErrNoCheckpoint] unless all are here.
func (c *Checkpoints) Parts(id CheckpointID) (parts []Checkpoint, err error) {
	for len(parts) < maxCheckpointParts {
		x, read := c.parts[id]
		if !read {
			if x, err = partAt(c.r, c.space, id); err != nil {
				return nil, err
			}
			c.parts[id] = x
		}
		if parts, id = append(parts, x), x.Base; id == (CheckpointID{}) {
			return parts, nil
		}
	}
	return nil, ErrNoCheckpoint
}

// Latest returns the newest few checkpoints of the space whose counters add up to at most sum, newest first.
func (c *Checkpoints) Latest(sum uint64) ([]CheckpointID, error) {
	if has, err := HasCheckpoint(c.r, c.space, ""); !has || err != nil { // cheaper than a scan
		return nil, err
	}
	return c.listed(CheckpointOf(""), 0, sum, CheckpointTries)
}

// CheckpointTries bounds the checkpoints that are tried for a version.
const CheckpointTries = 4

// listed returns up to count checkpoints with a sum between least and most, the greatest first.
func (c *Checkpoints) listed(of, least, most uint64, count int) (ids []CheckpointID, err error) {
	from := CheckpointListKey(c.space, of, most)
	for e, err := range c.r.Scan(CheckpointsPrefix(c.space, of), from, false) {
		if err != nil {
			return nil, fmt.Errorf("list checkpoints: %w", err)
		}
		if len(e.Key) != len(from)+len(CheckpointID{}) {
			return nil, &CorruptError{Key: e.Key, Err: ErrPacked, Hint: RepairHint}
		}
		if sum := ^binary.BigEndian.Uint64(e.Key[len(from)-8:]); sum < least {
			break
		}
		if ids = append(ids, CheckpointID(e.Key[len(from):])); len(ids) == count {
			break
		}
	}
	return ids, nil
}

// CheckpointWithin returns the greatest checkpoint that v includes and that was made by the time until, or the zero value. It examines
// at most tries checkpoints.
func CheckpointWithin(c *Checkpoints, of uint64, v vclock.Vector, until uint64, tries int) (checkpoint, error) {
	ids, err := c.listed(of, 0, v.Sum(), tries)
	if err != nil {
		return checkpoint{}, err
	}
	return c.firstWithin(ids, v, until)
}

// firstWithin returns the first of some checkpoints that v includes and that was made up to a time, or the zero value.
func (c *Checkpoints) firstWithin(ids []CheckpointID, v vclock.Vector, until uint64) (_ checkpoint, err error) {
	for i := 0; i < len(ids) && err == nil; i++ {
		var parts []Checkpoint
		if parts, err = c.Parts(ids[i]); errors.Is(err, ErrNoCheckpoint) { // the repair of a fork removed a base
			err = nil
		} else if err == nil && parts[0].At <= until && v.Includes(parts[0].Held) {
			if found, err := c.against(ids[i], v); err != nil || v.Includes(found.Held) {
				return found, err
			}
		}
	}
	return checkpoint{}, err
}

// last is [CheckpointWithin] for all checkpoints. If the greatest ones have an op that this node lacks, it must still find those that
// it has written since, or it would write them without end.
func (c *Checkpoints) last(of uint64, v vclock.Vector, until uint64) (checkpoint, error) {
	found, err := CheckpointWithin(c, of, v, until, CheckpointTries)
	if err != nil || found.Parts != nil {
		return found, err
	}
	return CheckpointWithin(c, of, v, until, math.MaxInt)
}

// Shorten returns the shortest form of a version of a session, or of the space if id is empty. Nodes that have the same
// checkpoints give the same form. After an error the form is the long one.
func (c *Checkpoints) Shorten(id string, v vclock.Vector) (Version, error) {
	of := CheckpointOf(id)
	found, err := CheckpointWithin(c, of, v, math.MaxUint64, CheckpointTries)
	if err == nil && found.Held.IsEmpty() && id != "" { // a version of the space is good for its sessions too
		found, err = CheckpointWithin(c, CheckpointOf(""), v, math.MaxUint64, CheckpointTries)
	}
	short := Version{Checkpoint: found.ID, Beyond: v.Beyond(found.Held)}
	if err != nil || short.Beyond.Len() < WideVersion {
		return short, err
	}
	step, err := c.stepAfter(found, of, v)
	if beyond := v.Beyond(step.Held); err != nil || beyond.Len() < short.Beyond.Len() {
		short = Version{Checkpoint: step.ID, Beyond: beyond}
	}
	return short, err
}

// checkpointAge is how old a checkpoint must be before the same origins get another one. Checkpoints are never forgotten:
// this bounds what they take.
const checkpointAge = 24 * time.Hour

// Due returns the checkpoint that is to be written for v, the present version of a session, or of the space if id is
// empty; false if none is. One is due when wide origins have come since the last one, or when that many have
// written since and it is a day old. now is in milliseconds since 1970. The caller may add the chains.
//
// A checkpoint from the future has no age: that of the one before it counts, and without one the day is over. So core
// nodes whose clocks are far apart do not answer each other's checkpoints without end: each finds its own.
func (c *Checkpoints) Due(id string, v vclock.Vector, wide int, now uint64) (Checkpoint, bool, error) {
	x, parts, err := c.next(id, v, wide, now)
	return x, parts > 0 && parts <= maxCheckpointParts, err
}

// CheckpointsExhausted reports whether a space at version v needs a checkpoint and cannot get it, because it would have too
// many parts. now is as for [Checkpoints.Due].
func CheckpointsExhausted(c *Checkpoints, v vclock.Vector, now uint64) (bool, error) {
	_, parts, err := c.next("", v, WideVersion, now)
	return parts > maxCheckpointParts, err
}

// next is [Checkpoints.Due] without a limit on parts. It returns their number, which is zero if no checkpoint is due.
func (c *Checkpoints) next(id string, v vclock.Vector, wide int, now uint64) (x Checkpoint, parts int, err error) {
	now = max(now, 1) // zero is no time in a checkpoint
	x = Checkpoint{Of: CheckpointOf(id), Held: v, At: now}
	if v.Len() < wide {
		return x, 0, nil
	}
	last, err := c.last(x.Of, v, math.MaxUint64)
	if err != nil {
		return x, 0, err
	}
	dated, err := c.last(x.Of, v, now)
	if err != nil {
		return x, 0, err
	}
	old := dated.Held.IsEmpty() || now-dated.Parts[0].At >= uint64(checkpointAge.Milliseconds())
	if x.Held = v.Beyond(last.Held); v.Len() < last.Held.Len()+wide && (!old || x.Held.Len() < wide) {
		return x, 0, nil
	}
	x, parts = x.withBase(last)
	return x, parts, nil
}

// withBase chooses the base of x, which holds what goes beyond last, and returns the resulting number of parts. x absorbs the parts of
// last that are no larger than itself. So checkpoints have few parts, and an origin is written only a few times. What does not fit
// into one op is left to the next checkpoint.
func (x Checkpoint) withBase(last checkpoint) (_ Checkpoint, parts int) {
	for !fitsCheckpoint(x.Held) {
		x.Held = firstHalf(x.Held)
	}
	total, bases := last.Held.Merge(x.Held).Sum(), last.Parts
	for x.Base = last.ID; len(bases) > 0 && bases[0].Held.Len() <= x.Held.Len(); bases = bases[1:] {
		both := bases[0].Held.Merge(x.Held)
		if !fitsCheckpoint(both) {
			break
		}
		x.Held, x.Base = both, bases[0].Base
	}
	if len(bases) > 0 {
		x.Total = total
	}
	return x, 1 + len(bases)
}

// fitsCheckpoint reports whether a checkpoint has room for a vector and its chains.
func fitsCheckpoint(v vclock.Vector) bool {
	return len(v.AppendBinary(nil))+v.Len()*sha256.Size <= maxCheckpointBytes
}

func firstHalf(v vclock.Vector) vclock.Vector {
	dots := DotsOf(v)
	return vclock.Of(dots[:len(dots)/2]...)
}
