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
	Of   uint64 // whose versions it shortens, see [CheckpointOf]
	Held vclock.Vector
	// At is what the author's clock showed, in milliseconds since 1970; zero: the stamp of the op counts. That stamp is
	// later than those of all checkpoints before it, so one clock that was ahead puts all later stamps ahead.
	At uint64
}

func (Checkpoint) isAction() {}

// CheckpointID is the hash of a checkpoint's vector. So it means the same at each node, also after a fork.
type CheckpointID [8]byte

// ID names the checkpoint.
func (x Checkpoint) ID() CheckpointID {
	sum := sha256.Sum256(x.Held.AppendBinary(nil))
	return CheckpointID(sum[:len(CheckpointID{})])
}

// CheckpointOf gives [Checkpoint.Of] for a session, or for the space if id is empty. The sessions of one name share it.
func CheckpointOf(id string) uint64 {
	if id == "" {
		return 0
	}
	name, _ := NameOf(id)
	sum := sha256.Sum256([]byte(name))
	return binary.BigEndian.Uint64(sum[:]) | 1
}

// maxCheckpointBytes bounds the encoded vector of a checkpoint: about 15,000 origins.
const maxCheckpointBytes = MaxMessageBytes

func checkpointKey(space string, id CheckpointID) []byte {
	return namedKey(space, CheckpointSession, recCheckpoint, string(id[:]))
}

func checkpointsPrefix(space string, of uint64) []byte {
	return binary.BigEndian.AppendUint64(namedKey(space, CheckpointSession, recCheckpoints, ""), of)
}

// listedKey sorts checkpoints by their sum, the greatest first.
func listedKey(space string, of, sum uint64) []byte {
	return binary.BigEndian.AppendUint64(checkpointsPrefix(space, of), ^sum)
}

// sumOf adds the counters of a vector. A vector that includes another one has at least its sum.
func sumOf(v vclock.Vector) (sum uint64) {
	for _, seq := range v.All() {
		sum += uint64(seq)
	}
	return sum
}

func (x Checkpoint) apply(a *applier) error {
	if a.op.Session != CheckpointSession {
		return nil
	}
	id := x.ID()
	if err := a.tx.Put(checkpointKey(a.op.Space, id), packDot(nil, a.op.Dot)); err != nil {
		return fmt.Errorf("store checkpoint: %w", err)
	}
	if err := a.tx.Put(append(listedKey(a.op.Space, x.Of, sumOf(x.Held)), id[:]...), []byte{1}); err != nil {
		return fmt.Errorf("list checkpoint: %w", err)
	}
	return a.tx.Put(checkpointsPrefix(a.op.Space, x.Of), []byte{1})
}

// hasCheckpoint reports whether a session of this name has a checkpoint.
func hasCheckpoint(r Reader, space, id string) (bool, error) {
	mark, err := r.Get(checkpointsPrefix(space, CheckpointOf(id)))
	return mark != nil, err
}

// checkpoint is a [Checkpoint] as it was read.
type checkpoint struct {
	id   CheckpointID
	held vclock.Vector
	made uint64 // milliseconds since 1970
}

func checkpointAt(r Reader, space string, id CheckpointID) (checkpoint, error) {
	key := checkpointKey(space, id)
	b, err := r.Get(key)
	if err != nil {
		return checkpoint{}, fmt.Errorf("read checkpoint: %w", err)
	}
	if b == nil {
		return checkpoint{}, ErrNoCheckpoint
	}
	p := packed{rest: b}
	dot := p.dot()
	if err := p.end(key); err != nil {
		return checkpoint{}, err
	}
	op, _, err := opAt(r, space, dot)
	if err != nil {
		return checkpoint{}, err
	}
	x, ok := op.Body.(Checkpoint)
	if !ok || x.ID() != id {
		return checkpoint{}, &CorruptError{Key: key, Err: errPacked, Hint: repairHint}
	}
	return checkpoint{id, x.Held, cmp.Or(x.At, op.Made().Wall)}, nil
}

// Checkpoints finds the checkpoints of a space for versions. It reads each only once; use one for one read of the store.
type Checkpoints struct {
	r     Reader
	space string
	read  map[CheckpointID]checkpoint
}

// CheckpointsOf reads nothing yet.
func CheckpointsOf(r Reader, space string) *Checkpoints {
	return &Checkpoints{r: r, space: space, read: map[CheckpointID]checkpoint{}}
}

// checkpointTries bounds the checkpoints that are tried for a version.
const checkpointTries = 4

// listed gives the checkpoints with the greatest sums up to most, the greatest first.
func (c *Checkpoints) listed(of, most uint64) (ids []CheckpointID, err error) {
	from := listedKey(c.space, of, most)
	for e, err := range c.r.Scan(checkpointsPrefix(c.space, of), from, false) {
		if err != nil {
			return nil, fmt.Errorf("list checkpoints: %w", err)
		}
		if len(e.Key) != len(from)+len(CheckpointID{}) {
			return nil, &CorruptError{Key: e.Key, Err: errPacked, Hint: repairHint}
		}
		if ids = append(ids, CheckpointID(e.Key[len(from):])); len(ids) == checkpointTries {
			break
		}
	}
	return ids, nil
}

// within gives the greatest checkpoint that v includes; the zero value if it finds none.
func (c *Checkpoints) within(of uint64, v vclock.Vector) (checkpoint, error) {
	return c.withinUntil(of, v, math.MaxUint64)
}

// withinUntil is within for the checkpoints that were made up to a time.
func (c *Checkpoints) withinUntil(of uint64, v vclock.Vector, until uint64) (checkpoint, error) {
	ids, err := c.listed(of, sumOf(v))
	if err != nil {
		return checkpoint{}, err
	}
	for _, id := range ids {
		found, known := c.read[id]
		if !known {
			if found, err = checkpointAt(c.r, c.space, id); err != nil {
				return checkpoint{}, err
			}
			c.read[id] = found
		}
		if found.made <= until && v.Includes(found.held) {
			return found, nil
		}
	}
	return checkpoint{}, nil
}

// Shorten gives the shortest form of a version of a session, or of the space if id is empty. Nodes that have the same
// checkpoints give the same form. After an error the form is the long one.
func (c *Checkpoints) Shorten(id string, v vclock.Vector) (Version, error) {
	found, err := c.within(CheckpointOf(id), v)
	if err == nil && found.held.IsEmpty() && id != "" { // a version of the space is good for its sessions too
		found, err = c.within(CheckpointOf(""), v)
	}
	return Version{Checkpoint: found.id, Beyond: v.Beyond(found.held)}, err
}

// checkpointAge is how old a checkpoint must be before the same origins get another one. Checkpoints are never forgotten:
// this bounds what they take.
const checkpointAge = 24 * time.Hour

// Due gives the checkpoint that is to be written for v, the present version of a session, or of the space if id is
// empty; false if none is. One is due when wide origins have come since the last one, or when that many have
// written since and it is a day old. now is in milliseconds since 1970.
//
// A checkpoint from the future has no age: that of the one before it counts, and without one the day is over. So core
// nodes whose clocks are far apart do not answer each other's checkpoints without end: each finds its own.
func (c *Checkpoints) Due(id string, v vclock.Vector, wide int, now uint64) (Checkpoint, bool, error) {
	now = max(now, 1) // zero is no time in a checkpoint
	x := Checkpoint{Of: CheckpointOf(id), Held: v, At: now}
	if v.Len() < wide {
		return x, false, nil
	}
	last, err := c.within(x.Of, v)
	if err != nil {
		return x, false, err
	}
	dated, err := c.withinUntil(x.Of, v, now)
	if err != nil {
		return x, false, err
	}
	old := dated.held.IsEmpty() || now-dated.made >= uint64(checkpointAge.Milliseconds())
	due := v.Len() >= last.held.Len()+wide || old && v.Beyond(last.held).Len() >= wide
	return x, due && validBody(x) == nil, nil
}

// takeCheckpoint makes the op of a checkpoint, unless it is known.
func (w *author) takeCheckpoint(x Checkpoint) ([]Body, error) {
	id := x.ID()
	known, err := w.tx.Get(append(listedKey(w.cmd.Space, x.Of, sumOf(x.Held)), id[:]...))
	if err != nil || known != nil {
		return nil, err
	}
	return one(x), nil
}
