package node

import (
	"cmp"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/inventory"
	"github.com/causeway-sync/causeway/internal/sync/completeness"
)

// opsHolding implements [inventory.Holding] for the store: the ops, and all that is built from them.
type opsHolding struct{ *Node }

// Report implements [inventory.Holding].
func (n opsHolding) Report(ctx context.Context, st *service.Status) (stock service.Stock, err error) {
	spaces, err := n.storedSpaces()
	if err != nil {
		return stock, err
	}
	st.Spaces = make([]service.SpaceStatus, 0, len(spaces))
	for _, space := range spaces {
		s, held, err := n.spaceStatus(ctx, space)
		if err != nil {
			return stock, err
		}
		if !service.Brief(ctx) {
			s.Version = n.spaceVersion(space, held)
			if err := cmp.Or(n.countOrigins(&s, held), ctx.Err()); err != nil {
				return stock, err
			}
		}
		st.Spaces = append(st.Spaces, s)
		stock.Items += s.Ops
		stock.Unsent += s.Backlog
	}
	return stock, n.reportOrigins(st.Spaces)
}

// Lacks implements [inventory.Holding].
func (n opsHolding) Lacks() string {
	return completeness.Copy{Unread: n.Unread()}.Wholeness().Why
}

// Refill implements [inventory.Holding]. Sync needs no call: it compares feeds with each receipt of a core store, and
// is what notices that one was replaced.
func (opsHolding) Refill() {}

// Verify implements [inventory.Holding]. It checks each record against its checksum. Like every read it has a damaged
// record repaired, so repair only says whether to wait for that. Sessions are compared between nodes by their digests.
func (n opsHolding) Verify(ctx context.Context, after string, repair bool) (checked service.Checked, err error) {
	from, err := base64.RawURLEncoding.DecodeString(after)
	if err != nil {
		return checked, fmt.Errorf("%w: %w", refusal.ErrBadCursor, err)
	}
	if len(from) == 0 {
		from = nil
	}
	until := time.Now().Add(inventory.VerifyFor)
	err = n.View(func(r session.Reader) error {
		for e, err := range r.Scan(nil, from, false) {
			if err = errors.Join(err, ctx.Err()); err != nil {
				return err
			}
			checked.Items++
			if checked.Items%1024 == 0 && time.Now().After(until) {
				checked.Next = behind(e.Key)
				break
			}
		}
		return nil
	})
	damage, ok := errors.AsType[*session.CorruptError](err)
	if !ok || len(damage.Key) == 0 || string(damage.Key) < string(from) {
		return checked, err
	}
	finding := service.Finding{What: fmt.Sprintf("record %q was damaged", damage.Key)}
	if repair {
		n.mend(ctx, damage)
		finding.Repaired = n.store.View(func(r session.Reader) error {
			for _, err := range r.Scan(damage.Key, nil, false) {
				return err
			}
			return nil
		}) == nil
	}
	checked.Findings, checked.Next = append(checked.Findings, finding), behind(damage.Key)
	return checked, nil
}

// behind returns the cursor of the first key that follows another.
func behind(key []byte) string {
	return base64.RawURLEncoding.EncodeToString(append(slices.Clone(key), 0))
}

// Save implements [inventory.Holding]. It saves the store as of one commit, which also decides what files the backup needs.
func (n opsHolding) Save(ctx context.Context, to inventory.Backup) error {
	return n.store.LongView(func() error {
		return n.View(func(r session.Reader) error {
			if err := n.files.ListBackup(ctx, to, r); err != nil {
				to.LeftOut("perhaps files that have not reached this node: " + n.seen(err).Error())
			}
			return to.Store(r)
		})
	})
}

// save writes all that the node holds into a backup.
func (n *Node) save(ctx context.Context, to inventory.Backup) error {
	defer n.files.BeginBackup(to)()
	return n.inventory.Save(ctx, to)
}
