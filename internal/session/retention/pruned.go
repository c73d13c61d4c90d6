package retention

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/merge"
	"github.com/causeway-sync/causeway/vclock"
)

// Pruning is the progress of freeing the checkpoints that an op has pruned; see [session.PrunesFor].
type Pruning struct {
	Slot  uint64   // the last one that was examined
	Files []string // that the ops of the last step named
	More  bool
}

// FreePruned frees the pruned patches behind a slot, up to about limit records. At the end it deletes the notice n.
//
// It frees nothing if another site has written checkpoints without having seen the pruning. The merge of the two branches
// needs their common history, so that is left to the next pruning.
func FreePruned(tx session.Tx, n session.Replacement, after uint64, limit int) (p Pruning, _ error) {
	if now, err := numberAt(tx, n.Key()); err == nil && now != n.Slots { // a later pruning has come
		return p, nil
	}
	m, err := session.HeadAt(tx, n.Space, n.Session)
	if err != nil {
		return p, err
	}
	if m == nil || m.Gone() || m.HasHoles || n.Slots == 0 || n.Slots > m.Slots {
		return p, n.Drop(tx)
	}
	f := freeing{tx: tx, m: m, left: limit}
	by, kept, err := f.pruningAt(n)
	for p.Slot = after; err == nil && kept != "" && p.Slot+1 < n.Slots; p.Slot++ {
		p.More = f.left <= 0
		if p.More {
			return p, nil
		}
		err = f.prune(n, &p, by.Deps, kept)
	}
	if err != nil {
		return p, fmt.Errorf("free the pruned checkpoints of session %s: %w", n.Session, err)
	}
	return p, n.Drop(tx)
}

// PruningOp returns the op of a notice, or the zero dot if [FreePruned] would free nothing because the session lacks that op.
func PruningOp(r session.Reader, n session.Replacement) (vclock.Dot, error) {
	m, err := session.HeadAt(r, n.Space, n.Session)
	if err != nil || m == nil || m.Gone() || n.Slots == 0 || n.Slots > m.Slots {
		return vclock.Dot{}, err
	}
	return unlessMessage(r, n, n.Slots)
}

// pruningAt returns the op of a notice, and the beginning of the paths that it keeps. kept is empty if nothing may be freed.
func (f *freeing) pruningAt(n session.Replacement) (by session.Op, kept string, err error) {
	if by, _, err = f.patchAt(n, n.Slots); err != nil {
		return by, "", err
	}
	for _, l := range checkpointLeaves(&by) {
		if paths, prunes := session.PrunesFor(l); prunes {
			kept = paths
		}
	}
	for dot, err := range merge.UncoveredOps(f.tx, n.Space, n.Session, f.m, by.Deps) {
		var op session.Op
		if err == nil {
			op, _, err = session.OutlineAt(f.tx, n.Space, dot)
		}
		if errors.Is(err, session.ErrHistoryAway) { // a message
			continue
		}
		if err != nil || dot != by.Dot && len(checkpointLeaves(&op)) > 0 && !op.Deps.Covers(by.Dot) {
			return by, "", err
		}
	}
	return by, kept, nil
}

// prune frees the op in the next slot, if it has only checkpoints that were seen, are not kept, and have left the context.
func (f *freeing) prune(n session.Replacement, p *Pruning, seen vclock.Vector, kept string) error {
	op, rec, err := f.patchAt(n, p.Slot+1)
	f.left -= 1 + len(rec.Bytes)/freeBytesEach
	leaves := checkpointLeaves(&op)
	others, _ := placesOf(&op)
	if err != nil || len(leaves) == 0 || len(others) > 0 || !seen.Covers(op.Dot) ||
		slices.ContainsFunc(leaves, func(l session.Leaf) bool { return strings.HasPrefix(l.Path, kept) }) {
		return err
	}
	if counts, err := f.counts(&op); counts || err != nil {
		return err
	}
	p.Files = append(p.Files, session.FilesOfOp(&op)...)
	return free(f.tx, op, rec)
}

// patchAt returns the op in a slot, or the zero op for a message.
func (f *freeing) patchAt(n session.Replacement, slot uint64) (session.Op, session.Record, error) {
	dot, err := unlessMessage(f.tx, n, slot)
	if err != nil || dot.IsZero() {
		return session.Op{}, session.Record{}, err
	}
	return session.OutlineAt(f.tx, n.Space, dot)
}

func checkpointLeaves(op *session.Op) (leaves []session.Leaf) {
	set, _ := op.Body.(session.Set)
	for _, l := range set.Leaves {
		if strings.HasPrefix(l.Path, "/"+session.GraphMember+"/") {
			leaves = append(leaves, l)
		}
	}
	return leaves
}
