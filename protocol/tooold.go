package protocol

// A node syncs only with nodes of the last release or a later one. No message of the attach names its sender's release,
// so both halves tell an older node by fields that such a node never sends.

// The details of [CodeVersion], as the status of the refused node shows them.
const (
	nodeTooOld = "this node is older than 0.8.0; upgrade it. It keeps its data and its unsent writes"
	coreTooOld = "the core node is older than 0.8.0; upgrade the core first"
)

// maxGrantedNames bounds the names that a core node remembers for [Core.isTooOld].
const maxGrantedNames = 16 * MaxAttachments

// isTooOld reports whether an attach comes from an edge older than 0.8.0.
//
// Such an edge never sends [Attach.Room]. A later edge sends it with each attach, until an answer on the same
// connection has shown that the line is fast. So an attach without Room is accepted only from an edge that this process
// has granted one before, and from another core node, which never sends Room.
func (c *Core) isTooOld(m Attach) bool {
	switch {
	case m.Part.N == 0:
		return true
	case c.cfg.IsCoreNode == nil, m.Room > 0, c.granted[m.Node]:
		return false
	case len(c.granted) >= maxGrantedNames: // the name may have been left out
		return false
	}
	return !c.cfg.IsCoreNode(m.Node)
}

// noteGranted remembers for [Core.isTooOld] that a node has got an attachment.
func (c *Core) noteGranted(node string) {
	if len(c.granted) < maxGrantedNames {
		c.granted[node] = true
	}
}

// coreIsTooOld reports whether the answer to an attach comes from a core node older than 0.8.0.
func (e *Edge) coreIsTooOld(m Attached) bool {
	return m.Part.N == 0 || e.cfg.NeedsBatches && !m.Batches
}
