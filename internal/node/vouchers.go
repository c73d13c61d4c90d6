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

	"github.com/causeway-sync/causeway/internal/node/filekeeper"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// voucherKeeper stores the vouchers of the spaces that this edge may only read; see [protocol.Voucher]. When the core lacks
// ops of such a space, the keeper adds the vouchers to the frames that return them, and tracks those feeds.
type voucherKeeper struct {
	reads   *storeReads
	acks    *coreAcks
	files   *filekeeper.Keeper
	signers func() []protocol.SignerID // [Config.VoucherSigners]; may be nil
	node    interface {
		readOnly(space string) bool
		own(vclock.Origin) bool
	}

	newSpace atomic.Bool // ops have come to such a space, and the space does not keep vouchers yet

	mu sync.Mutex // guards stuckAt
	// stuckAt has the op of each such feed that cannot be returned for want of a voucher, or 0.
	stuckAt map[protocol.Feed]vclock.Seq
}

func (k *voucherKeeper) noteStuck(f protocol.Feed, stuckAt vclock.Seq) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.stuckAt == nil {
		k.stuckAt = map[protocol.Feed]vclock.Seq{}
	}
	k.stuckAt[f] = stuckAt
}

// beginReturn notes that the core may lack ops of a feed.
func (k *voucherKeeper) beginReturn(f protocol.Feed) { k.noteStuck(f, k.stuckOp(f)) }

func (k *voucherKeeper) stuckOp(f protocol.Feed) vclock.Seq {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.stuckAt[f]
}

func (k *voucherKeeper) endReturn(f protocol.Feed) {
	k.mu.Lock()
	defer k.mu.Unlock()
	delete(k.stuckAt, f)
}

func (k *voucherKeeper) returningFeeds() []protocol.Feed {
	k.mu.Lock()
	defer k.mu.Unlock()
	return slices.SortedFunc(maps.Keys(k.stuckAt), protocol.Feed.Compare)
}

// keep stores the vouchers of the frames that were ingested in read-only spaces. A neighbour's frames have none.
func (k *voucherKeeper) keep(tx session.Tx, frames []*protocol.Frame, refused []error) error {
	var taken []*protocol.Frame
	for i, f := range frames {
		if refused[i] == nil && k.node.readOnly(f.Space) {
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
			k.newSpace.Store(true)
		}
	}
	return replica.KeepVouchers(tx, taken)
}

// frameToPublish reads the frame that the uplink asks for. In a read-only space the frame has a voucher, or the error is
// [replica.ErrUnvouched].
func (k *voucherKeeper) frameToPublish(r session.Reader, p protocol.Publish) (*protocol.Frame, error) {
	f, err := replica.PublishFrame(r, p)
	if f == nil || err != nil || !k.node.readOnly(p.Space) {
		return f, err
	}
	f, err = replica.WithVoucher(r, f, p.From, k.currentSigners())
	switch {
	case errors.Is(err, replica.ErrUnvouched):
		k.noteStuck(p.Feed, p.From)
	case err == nil && f.To() > p.Through: // a fold of which the machine has not been told yet
		return nil, nil
	case err == nil:
		k.noteStuck(p.Feed, 0)
	}
	return f, err
}

func (k *voucherKeeper) currentSigners() []protocol.SignerID {
	if k.signers == nil {
		return nil
	}
	return k.signers()
}

// unreturnable reports whether the next op that the core lacks of another node's feed has no voucher.
func (k *voucherKeeper) unreturnable(f protocol.Feed) bool {
	return !k.node.own(f.Origin) && k.stuckOp(f) == k.acks.stored(f)+1 && k.node.readOnly(f.Space)
}

// reportUnreturnable reports the ops that this edge cannot return. They are no backlog, because waiting does not help.
func (k *voucherKeeper) reportUnreturnable(st *service.Status) error {
	var spaces []string
	var ops vclock.Seq
	for _, f := range k.returningFeeds() {
		head, err := k.headOf(f)
		if err := k.reads.unlessDamage(err); err != nil {
			return err
		}
		if held := k.acks.stored(f); k.unreturnable(f) && head.Seq > held {
			spaces, ops = append(spaces, f.Space), ops+head.Seq-held
		}
	}
	if ops > 0 {
		st.Degraded = append(st.Degraded, service.Degradation{Name: "writes_not_returned", Since: st.Started,
			Detail: fmt.Sprintf("the core lacks %d writes in %q, which this edge may only read, and has not signed them", ops, slices.Compact(spaces))})
	}
	return nil
}

func (k *voucherKeeper) headOf(f protocol.Feed) (protocol.Head, error) {
	return storeread.Value(k.reads.View, func(r session.Reader) (protocol.Head, error) { return replica.HeadOf(r, f) })
}

// offerReturnedFiles has the edge's files offered again when the core has got a feed back. The core takes a reader's
// file only after the op that names it.
func (k *voucherKeeper) offerReturnedFiles(ctx context.Context) error {
	for _, f := range k.returningFeeds() {
		head, err := k.headOf(f)
		if err := cmp.Or(err, ctx.Err()); err != nil {
			return err
		}
		if k.acks.stored(f) < head.Seq {
			continue
		}
		k.endReturn(f)
		if k.files.HasFilesOf(f.Space) {
			k.files.Refill()
		}
	}
	return nil
}
