package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// returns tracks the feeds that the core lacks in spaces that this edge may only read; see [protocol.Voucher].
type returns struct {
	newSpace atomic.Bool // ops have come to such a space, and the space does not keep vouchers yet

	mu sync.Mutex // guards stuckAt
	// stuckAt has the op of each such feed that cannot be returned for want of a voucher, or 0.
	stuckAt map[protocol.Feed]vclock.Seq
}

func (r *returns) note(f protocol.Feed, stuckAt vclock.Seq) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.stuckAt == nil {
		r.stuckAt = map[protocol.Feed]vclock.Seq{}
	}
	r.stuckAt[f] = stuckAt
}

// begin notes that the core may lack ops of a feed.
func (r *returns) begin(f protocol.Feed) { r.note(f, r.stuck(f)) }

func (r *returns) stuck(f protocol.Feed) vclock.Seq {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.stuckAt[f]
}

func (r *returns) end(f protocol.Feed) {
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.stuckAt, f)
}

func (r *returns) feeds() []protocol.Feed {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.SortedFunc(maps.Keys(r.stuckAt), protocol.Feed.Compare)
}

// keepVouchers stores the vouchers of the frames that were ingested in read-only spaces. A neighbour's frames have none.
func (n *Node) keepVouchers(tx session.Tx, frames []*protocol.Frame, refused []error) error {
	var taken []*protocol.Frame
	for i, f := range frames {
		if refused[i] == nil && n.readOnly(f.Space) {
			taken = append(taken, f)
		}
	}
	for i, f := range taken {
		if i > 0 && taken[i-1].Space == f.Space {
			continue
		}
		keeps, _, err := storeread.Optional(tx, session.KeepsVouchersKey(f.Space))
		if err != nil {
			return err
		}
		if keeps == nil {
			n.returns.newSpace.Store(true)
		}
	}
	return replica.KeepVouchers(tx, taken)
}

// frameToPublish reads the frame that the uplink asks for. In a read-only space the frame has a voucher, or the error is
// [replica.ErrUnvouched].
func (n *Node) frameToPublish(r session.Reader, p protocol.Publish) (*protocol.Frame, error) {
	f, err := replica.PublishFrame(r, p)
	if f == nil || err != nil || !n.readOnly(p.Space) {
		return f, err
	}
	f, err = replica.WithVoucher(r, f, p.From, n.voucherSigners())
	switch {
	case errors.Is(err, replica.ErrUnvouched):
		n.returns.note(p.Feed, p.From)
	case err == nil && f.To() > p.Through: // a fold of which the machine has not been told yet
		return nil, nil
	case err == nil:
		n.returns.note(p.Feed, 0)
	}
	return f, err
}

func (n *Node) voucherSigners() []protocol.SignerID {
	if n.cfg.VoucherSigners == nil {
		return nil
	}
	return n.cfg.VoucherSigners()
}

// unreturnable reports whether the next op that the core lacks of another node's feed has no voucher.
func (n *Node) unreturnable(f protocol.Feed) bool {
	return !n.own(f.Origin) && n.returns.stuck(f) == n.acks.stored(f)+1 && n.readOnly(f.Space)
}

// reportUnreturnable reports the ops that this edge cannot return. They are no backlog, because waiting does not help.
func (n *Node) reportUnreturnable(st *service.Status) error {
	var spaces []string
	var ops vclock.Seq
	for _, f := range n.returns.feeds() {
		head, err := n.headOf(f)
		if err := n.unlessDamage(err); err != nil {
			return err
		}
		if held := n.acks.stored(f); n.unreturnable(f) && head.Seq > held {
			spaces, ops = append(spaces, f.Space), ops+head.Seq-held
		}
	}
	if ops > 0 {
		st.Degraded = append(st.Degraded, service.Degradation{Name: "writes_not_returned", Since: st.Started,
			Detail: fmt.Sprintf("the core lacks %d writes in %q, which this edge may only read, and has not signed them", ops, slices.Compact(spaces))})
	}
	return nil
}

func (n *Node) headOf(f protocol.Feed) (protocol.Head, error) {
	return storeread.Value(n.View, func(r session.Reader) (protocol.Head, error) { return replica.HeadOf(r, f) })
}

// offerReturnedFiles has the edge's files offered again when the core has got a feed back. The core takes a reader's
// file only after the op that names it.
func (n *Node) offerReturnedFiles(ctx context.Context) error {
	for _, f := range n.returns.feeds() {
		head, err := n.headOf(f)
		if err := cmp.Or(err, ctx.Err()); err != nil {
			return err
		}
		if n.acks.stored(f) < head.Seq {
			continue
		}
		n.returns.end(f)
		if n.files.HasFilesOf(f.Space) {
			n.files.Refill()
		}
	}
	return nil
}
