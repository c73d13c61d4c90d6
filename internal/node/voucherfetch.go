package node

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

const (
	vouchEvery    = time.Second      // between looks at the notices, and before the second question about a range
	vouchRetryMax = time.Hour        // the pause between questions about a range doubles up to this
	vouchTimeout  = 10 * time.Second // of a question
	noticesAtOnce = 1024             // in one commit
)

// voucherFetcher asks the core for the vouchers that no delivery has brought: for ops that were emptied since, that came
// from a neighbour or under an earlier release, or whose signer was revoked.
type voucherFetcher struct {
	keeper  *voucherKeeper
	reads   *storeReads
	rights  func() trust.Identity
	request func(ctx context.Context, subject string, data []byte) ([]byte, error) // see [Role.Request]
	core    func() string
	reaches func(space string) bool
	node    interface {
		mayRead(space string) bool
		readOnly(space string) bool
		Update(context.Context, func(session.Tx) error) error
	}

	asked   string                // the core node of the last look
	swept   string                // the rights and signers for which all spaces were swept
	retries map[string]vouchRetry // by the key of a notice; the empty key is for a core that does not answer
}

type vouchRetry struct {
	at    time.Time
	pause time.Duration
}

// RunVouchers keeps the vouchers of an edge's read-only spaces complete, until ctx ends. core names the core node that
// the edge is attached to, if any, and reaches reports whether its region serves a space.
func (n *Node) RunVouchers(ctx context.Context, core func() string, reaches func(space string) bool) error {
	v := &voucherFetcher{
		keeper: &n.vouchers, reads: &n.storeReads, rights: n.cfg.Rights, request: n.role.Request,
		core: core, reaches: reaches, node: n, retries: map[string]vouchRetry{},
	}
	return lifecycle.Every(ctx, vouchEvery, func() {
		if err := v.fetchMissing(ctx); err != nil && ctx.Err() == nil {
			v.postpone("")
			n.cfg.Log.Info("vouchers not fetched; trying again later", slog.Any("error", err))
		}
	})
}

func (v *voucherFetcher) postpone(key string) {
	pause := min(max(2*v.retries[key].pause, vouchEvery), vouchRetryMax)
	v.retries[key] = vouchRetry{at: time.Now().Add(pause - vouchEvery/2), pause: pause}
}

func (v *voucherFetcher) waits(key string) bool { return time.Now().Before(v.retries[key].at) }

// fetchMissing asks for the vouchers of each notice whose pause is over.
func (v *voucherFetcher) fetchMissing(ctx context.Context) error {
	if core := v.core(); core != v.asked {
		v.asked = core
		clear(v.retries)
	}
	signers, rights := v.keeper.currentSigners(), v.rights()
	if err := v.keeper.offerReturnedFiles(ctx); err != nil || v.asked == "" || len(signers) == 0 || v.waits("") {
		return err
	}
	if terms := fmt.Sprint(rights.Spaces, signers); v.keeper.newSpace.Swap(false) || terms != v.swept {
		v.swept = ""
		if err := v.sweepSpaces(ctx, signers); err != nil {
			return err
		}
		v.swept = terms
	}
	if !slices.ContainsFunc(rights.Spaces, func(g trust.Grant) bool { return !g.Write }) {
		return nil
	}
	notices, err := storeread.Value(v.reads.View, func(r session.Reader) ([]session.Entry, error) {
		return storeread.EntriesAt(r, []byte(session.UnvouchedPrefixAll))
	})
	for _, notice := range notices {
		if err == nil && !v.waits(string(notice.Key)) {
			err = v.settle(ctx, notice.Key, signers)
		}
	}
	if err == nil {
		delete(v.retries, "")
	}
	return err
}

// sweepSpaces writes a notice for every range of each read-only space that has not kept vouchers of these signers so far.
func (v *voucherFetcher) sweepSpaces(ctx context.Context, signers []protocol.SignerID) error {
	swept := fmt.Appendf(nil, "%x", signers)
	spaces, err := storeread.Value(v.reads.View, replica.Spaces)
	if err != nil {
		return err
	}
	for _, space := range spaces {
		key := session.KeepsVouchersKey(space)
		kept, err := storeread.Value(v.reads.View, func(r session.Reader) ([]byte, error) { return r.Get(key) })
		switch {
		case err != nil:
		case !v.node.readOnly(space) && kept != nil:
			err = v.node.Update(ctx, func(tx session.Tx) error { return tx.Delete(key) })
		case v.node.readOnly(space) && !bytes.Equal(kept, swept):
			err = v.sweepSpace(ctx, space, swept)
		}
		if err != nil {
			return fmt.Errorf("space %s: %w", space, err)
		}
	}
	return nil
}

func (v *voucherFetcher) sweepSpace(ctx context.Context, space string, swept []byte) error {
	heads, err := storeread.Value(v.reads.View, func(r session.Reader) ([]protocol.FeedHead, error) { return replica.Heads(r, space) })
	if err != nil {
		return err
	}
	var keys [][]byte
	for _, h := range heads {
		for seq := vclock.Seq(1); seq <= h.Seq; seq += session.VoucherRangeOps {
			keys = append(keys, session.UnvouchedKey(space, vclock.Dot{Origin: h.Origin, Seq: seq}))
		}
	}
	for part := range slices.Chunk(keys, noticesAtOnce) {
		err := v.node.Update(ctx, func(tx session.Tx) (err error) {
			for _, key := range part {
				err = errors.Join(err, tx.Put(key, nil))
			}
			return err
		})
		if err != nil {
			return err
		}
	}
	return v.node.Update(ctx, func(tx session.Tx) error { return tx.Put(session.KeepsVouchersKey(space), swept) })
}

// settle fetches the vouchers that the range of a notice lacks, and deletes the notice when none is missing.
func (v *voucherFetcher) settle(ctx context.Context, key []byte, signers []protocol.SignerID) error {
	space, dot, err := session.ParseUnvouchedKey(key)
	if err != nil {
		return err
	}
	first := protocol.FeedSeq{Space: space, Origin: dot.Origin, Seq: dot.Seq}
	complete := func(r session.Reader) (bool, error) {
		if !v.node.mayRead(space) || !v.node.readOnly(space) {
			return true, nil
		}
		return replica.RangeVouched(r, first, signers)
	}
	v.postpone(string(key))
	done, err := storeread.Value(v.reads.View, complete)
	if err != nil || !done && !v.reaches(space) {
		return v.reads.unlessDamage(err)
	}
	var vouchers []*protocol.Voucher
	if !done {
		if vouchers, err = v.ask(ctx, first); len(vouchers) == 0 || err != nil {
			return err
		}
	}
	err = v.node.Update(ctx, func(tx session.Tx) (err error) {
		for _, voucher := range vouchers {
			if err := replica.KeepVoucher(tx, first.Feed, voucher); err != nil {
				return err
			}
		}
		if done, err = complete(tx); !done || err != nil { // an op may have been emptied meanwhile
			return err
		}
		return tx.Delete(key)
	})
	if done && err == nil {
		delete(v.retries, string(key))
	}
	return err
}

func (v *voucherFetcher) ask(ctx context.Context, first protocol.FeedSeq) (vouchers []*protocol.Voucher, _ error) {
	question, err := json.Marshal(trust.VouchAsk{Space: first.Space, Origin: first.Origin, First: first.Seq})
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, vouchTimeout)
	defer cancel()
	var told trust.VouchTold
	answer, err := v.request(ctx, trust.VouchSubject, question)
	if err == nil {
		err = json.Unmarshal(answer, &told)
	}
	if err == nil && told.Error != nil {
		err = errors.New(told.Error.Description)
	}
	if err != nil {
		return nil, fmt.Errorf("ask for vouchers of %s: %w", first.Space, err)
	}
	for _, encoded := range told.Vouchers {
		voucher, err := protocol.DecodeVoucher(encoded)
		if err != nil {
			return nil, err
		}
		vouchers = append(vouchers, voucher)
	}
	return vouchers, nil
}
