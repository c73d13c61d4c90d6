package arbiter

import (
	"fmt"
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

// Node a holds the lock at first. Each holder releases it at once, and every asker has seen that.
func TestNodesTakeTurnsAtALock(t *testing.T) {
	t.Parallel()
	type step struct {
		does    string // "waits" for a key that it sees taken, "finds" it free and waits, or "takes"
		node    string
		now     uint64
		granted bool
	}
	const yes, no = true, false
	for name, steps := range map[string][]step{
		"nobody waits": {{"takes", "a", 1, yes}, {"takes", "a", 2, yes}},
		"in the order of arrival": {
			{"waits", "c", 1, yes}, {"waits", "b", 2, yes}, {"waits", "c", 900, yes}, {"takes", "a", 901, no}, {"waits", "a", 902, yes},
			{"takes", "b", 903, no}, {"takes", "c", 904, yes}, {"takes", "c", 905, no}, {"takes", "b", 906, yes}, {"takes", "a", 907, yes}, {"takes", "a", 908, yes},
		},
		"a node that has given up":   {{"waits", "b", 0, yes}, {"takes", "a", turnTime - 1, no}, {"takes", "a", turnTime, yes}},
		"a long hold costs no place": {{"waits", "b", 0, yes}, {"waits", "c", 1, yes}, {"waits", "b", 1000, yes}, {"waits", "c", 1001, yes}, {"takes", "c", 2000, no}},
		"a node that misses the release": {
			{"waits", "b", 0, yes}, {"finds", "a", 100, yes}, {"waits", "b", 1000, yes}, {"finds", "a", 1100, yes},
			{"takes", "a", 99 + turnTime, no}, {"waits", "b", 100 + turnTime, yes}, {"takes", "a", 101 + turnTime, yes},
		},
	} {
		slot := lockSlot{State: lockHeld, Node: "a", Until: 60_000}
		for i, s := range steps {
			q := lockQuestion{now: s.now, version: vclock.Of(vclock.Dot{Origin: "a", Seq: vclock.Seq(i + 1)})}
			q.Node, q.By = s.node, fmt.Sprint(i)
			switch s.does {
			case "waits":
				q.Lock = protocol.LockAsk{Step: protocol.LockCancel, Waits: true, Mark: 1}
			case "finds":
				q.Lock = protocol.LockAsk{Step: protocol.LockCancel, Waits: true}
			default:
				q.Lock = protocol.LockAsk{Step: protocol.LockReserve}
			}
			next, granted := slot.judge(q)
			if granted != s.granted {
				t.Errorf("%s: step %d is granted: %t, want %t; the slot has %+v", name, i, granted, s.granted, slot)
			}
			if granted && s.does == "takes" {
				q.Lock = protocol.LockAsk{Step: protocol.LockConfirm, Origin: "a", Span: 60_000}
				next, _ = next.judge(q)
			}
			if granted {
				slot = next
			}
		}
	}
}
