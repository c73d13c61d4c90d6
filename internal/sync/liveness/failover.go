package liveness

import "github.com/causeway-sync/causeway/protocol"

// Mover decides when an edge tries another core node, because its attaches fail or its core node is cut off.
type Mover struct {
	last protocol.Instant // of the last move
	did  bool             // there was one
}

// Move reports whether to move now, and counts it as done.
func (m *Mover) Move(at protocol.Instant, f protocol.AttachFailed) bool {
	return f.Failures >= MoveAfter && m.Leave(at)
}

// Leave is [Mover.Move] for a [protocol.CoreCutOff].
func (m *Mover) Leave(at protocol.Instant) bool {
	if m.did && at < m.last.Later(MoveEvery) {
		return false
	}
	m.last, m.did = at, true
	return true
}
