package uplink

// state is the state of an [Uplink]. Only a running uplink steps its machine.
//
//	new ──Start──▶ running ◀──▶ rewriting
//
// [Uplink.End] leads from every state to ended.
type state uint8

const (
	stateNew state = iota // the store has not been read; inputs wait
	stateRunning
	stateRewriting // a [origins.Rewrite] is being committed; inputs wait, because the machine must get its outcome first
	stateEnded
)

func (u *Uplink) is(s state) bool { return u.state == s }

// change makes a transition if the uplink is in the state from. So a late callback cannot revive an uplink that has ended.
func (u *Uplink) change(from, to state) {
	if u.state == from {
		u.state = to
	}
}

// ready reports whether the uplink may step its machine or begin a rewrite.
func (u *Uplink) ready() bool { return u.is(stateRunning) && !u.Busy() }

// Busy reports whether inputs have to wait for a commit.
func (u *Uplink) Busy() bool { return u.is(stateRewriting) || u.returning > 0 }

// End stops the uplink for good.
func (u *Uplink) End() { u.state = stateEnded }
