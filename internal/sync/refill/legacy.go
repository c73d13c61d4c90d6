package refill

import (
	"slices"

	"github.com/causeway-sync/causeway/protocol"
)

// namesSpaces reports whether a delivery is progress in the visit to a peer of a release before 0.7.0. Such a peer
// names the spaces that its answer has no room for only by delivering each from its first op.
func namesSpaces(in protocol.Ingested) bool {
	return in.Err == nil && in.Of != nil && slices.ContainsFunc(in.Of.Frames, func(f protocol.Frame) bool { return f.From == 1 })
}
