package sim

import (
	"github.com/causeway-sync/causeway/internal/sync/loop"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/session"
)

func (r *reader) Overruled(after protocol.FeedSeq) { r.n.half.loop.Overruled(after) }

func (h sweepHost) Forgettable(due []session.Over, then func([]session.Over)) { then(due) }

func (h writeHost) Reaches(string) bool { return true }

func (h writeHost) AskRemote(_ loop.RemoteAsk, then func(string)) { then(loop.OneRegion) }
