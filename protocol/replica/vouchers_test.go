package replica_test

import (
	"errors"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// A reader gets 600 ops one by one, and keeps a voucher for each range. A fold in the middle of a range needs new ones.
func TestVouchersFollowTheOps(t *testing.T) {
	const ops, folded = 600, 300
	core, reader, f := newPeer(t, "core-1~a"), newPeer(t, "till-7~a"), feed("core-1~a")
	signers := []protocol.SignerID{{1}}
	sign := func(_ protocol.Feed, v protocol.Voucher) (*protocol.Voucher, error) {
		v.Signer = signers[0]
		return &v, nil
	}
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	count := func(prefix []byte) (n int) {
		reader.view(func(r session.Reader) error {
			for _, err := range r.Scan(prefix, nil, false) {
				check(err)
				n++
			}
			return nil
		})
		return n
	}
	returnAll := func(signers []protocol.SignerID) (err error) {
		reader.view(func(r session.Reader) error {
			for from := vclock.Seq(1); from <= ops && err == nil; {
				var frame *protocol.Frame
				frame, err = replica.FrameAt(r, f, from, replica.Budget{Ops: 50, Bytes: 1 << 20})
				check(err)
				if frame, err = replica.WithVoucher(r, frame, from, signers); err == nil {
					check(frame.Verify())
					if !frame.Vouched() {
						t.Fatalf("the frame from %d does not fit its voucher", from)
					}
					from = frame.To() + 1
				}
			}
			return nil
		})
		return err
	}

	check(reader.update(func(tx session.Tx) error { return tx.Put(session.KeepsVouchersKey(space), []byte{1}) }))
	core.must("s", session.OpenSession{}, "")
	for seq := vclock.Seq(1); seq <= ops; seq++ {
		core.must("s", say("price"), "")
		frames := []protocol.Frame{*core.frame(f, seq, 1)}
		check(protocol.Vouch(frames, sign))
		_, err := reader.ingest(&frames[0])
		check(err)
		check(reader.update(func(tx session.Tx) error { return replica.KeepVouchers(tx, []*protocol.Frame{&frames[0]}) }))
	}
	if kept, notices := count(session.VoucherPrefix(space, f.Origin)), count([]byte(session.UnvouchedPrefixAll)); kept != 3 || notices != 0 {
		t.Errorf("got %d vouchers and %d notices, want 3 and 0", kept, notices)
	}
	check(returnAll(signers))
	if err := returnAll([]protocol.SignerID{{2}}); !errors.Is(err, replica.ErrUnvouched) {
		t.Errorf("after the signer was revoked: %v, want ErrUnvouched", err)
	}

	for _, p := range []*peer{core, reader} {
		check(p.update(func(tx session.Tx) error {
			dot := vclock.Dot{Origin: f.Origin, Seq: folded}
			rec, _, err := session.RecordAt(tx, space, dot)
			return errors.Join(err, session.FoldOp(tx, space, dot, rec))
		}))
	}
	if err := returnAll(signers); !errors.Is(err, replica.ErrUnvouched) || count(session.UnvouchedKey(space, vclock.Dot{Origin: f.Origin, Seq: folded})) != 1 {
		t.Fatalf("after the fold: %v, want ErrUnvouched and a notice", err)
	}
	var frames []protocol.Frame
	core.view(func(r session.Reader) (err error) {
		frames, err = replica.RangeFrames(r, protocol.FeedSeq{Feed: f, Seq: session.VoucherRangeStart(folded)})
		return err
	})
	check(protocol.Vouch(frames, sign))
	for i := range frames {
		check(reader.update(func(tx session.Tx) error { return replica.KeepVoucher(tx, f, frames[i].Voucher) }))
	}
	check(returnAll(signers))
}
