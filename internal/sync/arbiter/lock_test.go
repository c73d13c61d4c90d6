package arbiter

import (
	"testing"

	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// Each case is a series of questions about one lock. Node a has written it as op 3 of its feed.
func TestJudgeLock(t *testing.T) {
	t.Parallel()
	type step struct {
		step    protocol.LockStep
		by      string // its first letter is the node
		seen    vclock.Seq
		now     uint64
		behind  bool
		granted bool
	}
	const reserve, confirm, cancel, renew = protocol.LockReserve, protocol.LockConfirm, protocol.LockCancel, protocol.LockRenew
	const span, yes, no = 60_000, true, false
	reserved, confirmed := step{reserve, "a1", 0, 0, no, yes}, step{confirm, "a1", 3, 0, no, yes}
	for name, steps := range map[string][]step{
		"reserved":                   {reserved, {reserve, "b1", 0, 9_999, no, no}, {reserve, "a2", 0, 1, no, no}},
		"cancelled":                  {reserved, {cancel, "b1", 0, 0, no, yes}, {reserve, "b1", 0, 0, no, no}, {cancel, "a1", 0, 0, no, yes}, {reserve, "b1", 0, 0, no, yes}},
		"the reservation runs out":   {reserved, {reserve, "b1", 0, 10_000, no, yes}, {confirm, "a1", 3, 10_001, no, no}},
		"the slot is lost":           {{confirm, "a1", 3, 0, no, no}, {reserve, "b1", 0, 0, yes, no}, {renew, "a2", 4, 0, yes, no}, {renew, "a2", 4, 0, no, yes}},
		"repeated questions":         {reserved, reserved, confirmed, confirmed, {reserve, "a1", 0, 0, no, no}, {cancel, "a1", 0, 0, no, yes}, {reserve, "b1", 0, 0, no, no}},
		"a part of the write":        {reserved, confirmed, {reserve, "b1", 1, 1, no, no}},
		"released":                   {reserved, confirmed, {reserve, "b1", 4, 1, no, yes}},
		"a clock that is ahead":      {reserved, confirmed, {reserve, "b1", 3, span - 1, no, no}, {reserve, "b1", 3, span, no, yes}},
		"renewed":                    {reserved, confirmed, {renew, "a2", 4, span - 1, no, yes}, {reserve, "b1", 3, span, no, no}},
		"renewed with another value": {reserved, confirmed, {renew, "b1", 4, 1, no, no}},
		"renewed after the takeover": {reserved, confirmed, {reserve, "b1", 3, span, no, yes}, {renew, "a2", 4, span, no, no}},
	} {
		var slot lockSlot
		for i, s := range steps {
			ask := protocol.ClaimAsk{Node: s.by[:1], By: s.by, Lock: protocol.LockAsk{Step: s.step, Origin: "a", Span: span, Mark: uint64(s.by[0])}}
			q := lockQuestion{ClaimAsk: ask, now: s.now, behind: s.behind}
			if s.seen > 0 {
				q.version = vclock.Of(vclock.Dot{Origin: "a", Seq: s.seen})
			}
			next, granted := slot.judge(q)
			if granted != s.granted {
				t.Errorf("%s: step %d is granted: %t, want %t; the slot has %+v", name, i, granted, s.granted, slot)
			}
			if granted {
				slot = next
			}
		}
	}
}
