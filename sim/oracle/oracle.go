// Package oracle checks invariants that clients cannot observe, given the contents of a store or the readings of a clock.
// Oracles that need the whole cluster are in package sim.
package oracle

import (
	"errors"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// Report takes a violation: the promise that is broken, and a description in the form of [fmt.Sprintf].
type Report func(promise, format string, args ...any)

// CheckTaken checks that the store holds an accepted frame, with the frame's own chain (I5).
func CheckTaken(report Report, r session.Reader, f *protocol.Frame) {
	const promise = "frames are taken with their history (I5)"
	if head, err := replica.HeadOf(r, f.Feed); err == nil && head.Seq < f.To() {
		report(promise, "%s of %s up to %d is taken, and held up to %d", f.Origin, f.Space, f.To(), head.Seq)
		return
	}
	if got, ok, err := replica.ChainAt(r, f.Feed, f.To()); err == nil && ok && got.Differs(f.Last) {
		report(promise, "%s of %s up to %d is taken, and held with another chain", f.Origin, f.Space, f.To())
	}
}

// CheckPassed checks that a commit has not skipped a frame that directly follows the head of its feed. A frame is
// exempt if another frame of the same commit may have produced that head.
func CheckPassed(report Report, tx session.Reader, frames []*protocol.Frame) {
	for _, f := range frames {
		head, err := replica.HeadOf(tx, f.Feed)
		if err != nil || f.From != head.Seq+1 || f.Prev.Differs(head.Chain) {
			continue
		}
		brought := slices.ContainsFunc(frames, func(g *protocol.Frame) bool {
			return g.Feed == f.Feed && g.From <= head.Seq && head.Seq <= g.To()
		})
		if !brought {
			report("positions do not run ahead", "%s of %s from %d on is passed over, and the store ends at %d",
				f.Origin, f.Space, f.From, head.Seq)
		}
	}
}

// CheckFatalDamage checks the damage that has kept a node from starting. Only a damaged feed head together with the
// feed's last op may do that; all other damage must be repaired (I20).
func CheckFatalDamage(report Report, damage error) {
	corrupt, ok := errors.AsType[*session.CorruptError](damage)
	if !ok || !slices.Contains([]string{"f/", "o/", "h/", "e/"}, string(corrupt.Key[:2])) {
		report("damage is mended before a start (I20)", "%v", damage)
	}
}
