package relay

import (
	"strings"

	"github.com/causeway-sync/causeway/internal/auth/audit"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/protocol"
)

// auditCarried tells the audit log if a message of an edge is a frame with ops of another node. Neighbours send such
// frames, and so do edges that refill a restored core. Ops are not signed, so the line is the only record of the sender.
func auditCarried(log *audit.Log, edge string, m trust.Message, partitions int) {
	if !log.Enabled() {
		return
	}
	var feed protocol.Feed
	if !strings.HasPrefix(m.Subject, "cw.pack.") { // the subject names the feed, so the edge's own frames need no decoding
		var err error
		if feed, err = protocol.ParseOpSubject(m.Subject, partitions); err != nil || feed.Origin.Node() == edge {
			return
		}
	}
	// A frame that this node cannot decode gets a line without numbers, because a newer core node may accept the frame.
	var ops audit.Ops
	if frame, err := protocol.DecodeUpload(m.Data); err == nil {
		feed, ops.First, ops.Last = frame.Feed, uint64(frame.From), uint64(frame.To())
	}
	if feed.Origin.Node() != edge {
		ops.Origin = string(feed.Origin)
		log.Carried(edge, feed.Space, ops)
	}
}
