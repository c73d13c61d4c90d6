package core

import (
	"crypto/rand"
	"crypto/sha256"
	"sync"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/node"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// maxCachedVouchers bounds the vouchers that a [voucherSigner] remembers.
const maxCachedVouchers = 4096

// voucherSigner signs vouchers for the edges that may only read a space. It caches the vouchers, because many edges get
// the same ones. It implements [relay.Store].
type voucherSigner struct {
	node   *node.Node
	issuer trust.Signer

	mu     sync.Mutex // guards signed
	signed map[[sha256.Size]byte]*protocol.Voucher
}

func (s *voucherSigner) sign(f protocol.Feed, draft protocol.Voucher) (*protocol.Voucher, error) {
	digest := draft.Digest(f)
	s.mu.Lock()
	defer s.mu.Unlock()
	if v := s.signed[digest]; v != nil {
		return v, nil
	}
	v, err := trust.SignVoucher(rand.Reader, s.issuer, f, draft)
	if err != nil {
		return nil, err
	}
	if s.signed == nil || len(s.signed) == maxCachedVouchers {
		s.signed = map[[sha256.Size]byte]*protocol.Voucher{}
	}
	s.signed[digest] = v
	return v, nil
}

func (s *voucherSigner) Holds(op protocol.FeedSeq) (bool, error) {
	head, err := storeread.Value(s.node.View, func(r session.Reader) (protocol.Head, error) { return replica.HeadOf(r, op.Feed) })
	return head.Seq >= op.Seq, err
}

func (s *voucherSigner) Vouchers(first protocol.FeedSeq) (vouchers []*protocol.Voucher, _ error) {
	frames, err := storeread.Value(s.node.View, func(r session.Reader) ([]protocol.Frame, error) { return replica.RangeFrames(r, first) })
	if err == nil {
		err = protocol.Vouch(frames, s.sign)
	}
	for i := range frames {
		if v := frames[i].Voucher; v != nil {
			vouchers = append(vouchers, v)
		}
	}
	return vouchers, err
}

func (s *voucherSigner) TakesBack(f protocol.File) (bool, error) {
	return s.node.Files().TakesBack(f)
}

// addVouchers gives the frames of a delivery their vouchers, if the edge may not write their space.
func (c *Core) addVouchers(edge string, frames []protocol.Frame) error {
	if c.gate == nil {
		return nil
	}
	to, known := c.gate.Node(edge)
	if !known || to.Certificate == nil || to.Who.Writes(frames[0].Space) {
		return nil
	}
	return protocol.Vouch(frames, c.vouchers.sign)
}
