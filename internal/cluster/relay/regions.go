package relay

import (
	"encoding/json"
	"fmt"
	"log/slog"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/sync/writes"
)

// Regions is the node's exchange with other regions; see package regions. Its methods do not wait.
type Regions interface {
	Hear(from trust.Identity, m trust.Message) error
	RemoteFor(ask writes.RemoteAsk, then func(fallback string))
	TakesEdges() bool
}

// tellRemote answers an edge when a second region has its write.
func (r *Relay) tellRemote(who trust.Identity, m trust.Message) error {
	var ask writes.RemoteAsk
	if err := json.Unmarshal(m.Data, &ask); err != nil {
		return fmt.Errorf("question for a second region: %w", err)
	}
	if !ask.Within(ask.Space) || !who.Writes(ask.Space) {
		return r.tell(m.Reply, writes.RemoteTold{Fallback: writes.RegionAway})
	}
	r.Regions.RemoteFor(ask, func(fallback string) {
		if err := r.tell(m.Reply, writes.RemoteTold{Held: fallback == "", Fallback: fallback}); err != nil {
			r.Log.Warn("edge not told about a second region", slog.Any("error", err))
		}
	})
	return nil
}

// tellReady answers an edge that looks for a region.
func (r *Relay) tellReady(m trust.Message) error {
	var ask trust.NewsAsk
	if err := json.Unmarshal(m.Data, &ask); err != nil {
		return fmt.Errorf("question whether the region is ready: %w", err)
	}
	told := trust.ReadyTold{Ready: r.Regions.TakesEdges(), Restored: r.Restored()}
	r.Ledger.Read(func(b *trust.Ledger) { told.Placed = b.Placed(ask) })
	return r.tell(m.Reply, told)
}

func (r *Relay) tell(reply string, told any) error {
	data, err := json.Marshal(told)
	if err != nil {
		return err
	}
	return r.Bus.Publish(reply, data)
}
