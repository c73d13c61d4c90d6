package trust

import (
	"crypto"
	"crypto/sha256"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// ErrVoucher says that a core node in force has not signed what an edge returns to a space that it may only read.
var ErrVoucher = fmt.Errorf("no valid voucher: %w", ErrSpace)

// VouchSubject is where an edge sends a [VouchAsk].
const VouchSubject = "cw.vouch"

// VouchAsk asks for the vouchers of one range of a feed; see [session.VoucherRangeOps]. The core node signs what its own
// store holds there.
type VouchAsk struct {
	Space  string        `json:"space"`
	Origin vclock.Origin `json:"origin"`
	First  vclock.Seq    `json:"first"`
}

// VouchTold answers a [VouchAsk].
type VouchTold struct {
	Vouchers [][]byte `json:"vouchers,omitempty"` // see [protocol.Voucher.Encode]
	Error    *Refusal `json:"error,omitempty"`
}

func signerID(issuer []byte) protocol.SignerID {
	sum := sha256.Sum256(issuer)
	return protocol.SignerID(sum[:len(protocol.SignerID{})])
}

// SignVoucher completes a voucher with the key of a core node's issuer.
func SignVoucher(rand io.Reader, issuer Signer, f protocol.Feed, v protocol.Voucher) (_ *protocol.Voucher, err error) {
	digest := v.Digest(f)
	v.Signer = signerID(issuer.Certificate.Raw)
	v.Signature, err = issuer.Key.Sign(rand, digest[:], crypto.SHA256)
	return &v, err
}

// VoucherSigners lists the issuers whose vouchers count: those of all regions' core nodes that are not revoked. Whoever has
// the keys of a revoked one can sign anything.
func (l *Ledger) VoucherSigners() []protocol.SignerID {
	return slices.SortedFunc(maps.Keys(l.voucherSigners()), func(a, b protocol.SignerID) int { return slices.Compare(a[:], b[:]) })
}

func (l *Ledger) voucherSigners() map[protocol.SignerID]*x509.Certificate {
	if l.signers != nil {
		return l.signers
	}
	l.signers = map[protocol.SignerID]*x509.Certificate{}
	for name := range l.cores {
		issuer, err := x509.ParseCertificate(l.records[coreRecord+name].Issuer) // Add has checked it against the root
		if err == nil && !l.IssuerOut(issuer) {
			l.signers[signerID(issuer.Raw)] = issuer
		}
	}
	return l.signers
}

// IsFrame reports whether a subject is that of a feed's frames.
func IsFrame(subject string) bool { return strings.HasPrefix(subject, "cw.op.") }

// PassReturned is [Identity.Pass] for a frame of a space that the edge may only read. It lets the frame through if a core
// node has vouched for exactly that content, and returns the frame too.
func (l *Ledger) PassReturned(who Identity, m Message, partitions int) (Message, *protocol.Frame, error) {
	feed, err := protocol.ParseOpSubject(m.Subject, partitions)
	if err == nil {
		err = errors.Join(who.reads(feed.Space), need(m.Reply == "" || who.Hears(m.Reply)))
	}
	if err != nil {
		return Message{}, nil, err
	}
	body, err := protocol.DecodeMessage(m.Data)
	if err != nil {
		return Message{}, nil, err
	}
	up, _ := body.(protocol.Upload)
	f := &up.Frame
	if f.Feed != feed || !f.Vouched() || !l.signedVoucher(feed, f.Voucher) {
		return Message{}, nil, fmt.Errorf("write %.130q: %w", feed.Space, ErrVoucher)
	}
	// Another id could have a later frame of the feed's author taken for a duplicate.
	if m, err = withFrameHeaders(m, strings.TrimSuffix(protocol.MsgID(f, 0), "0")); err != nil {
		return Message{}, nil, err
	}
	f.Voucher, f.Following = nil, nil
	m, err = again(m, up) // the stream gets only what was checked
	return m, f, err
}

func (l *Ledger) signedVoucher(f protocol.Feed, v *protocol.Voucher) bool {
	issuer, digest := l.voucherSigners()[v.Signer], v.Digest(f)
	return issuer != nil && checkSignature(issuer, digest[:], v.Signature) == nil
}

// PassReturnedFile is [Identity.Pass] for a part of a file in a space that the edge may only read. It reports false for
// any other message. The caller must check that an op names the file; the name then proves the content.
func (i Identity) PassReturnedFile(m Message) (_ Message, part protocol.FilePart, ok bool) {
	body, _ := protocol.DecodeMessage(m.Data) // what cannot be decoded is no part
	part, ok = body.(protocol.FilePart)
	if !ok || !isFile(m.Subject) || !i.Reads(part.Space) || !i.Hears(m.Reply) {
		return Message{}, part, false
	}
	part.Uploaded = nil // an upload is a write, and would keep a removed file
	out, err := again(Message{Subject: m.Subject, Reply: m.Reply}, part)
	return out, part, err == nil
}

// PassVouchAsk returns the first op of the range that an edge asks for, if the edge may read it.
func (i Identity) PassVouchAsk(ask VouchAsk) (protocol.FeedSeq, error) {
	first := protocol.FeedSeq{Space: ask.Space, Origin: ask.Origin, Seq: ask.First}
	return first, errors.Join(need(session.ValidName(ask.Space) && ask.First > 0 && ask.First <= protocol.MaxSeq), i.reads(ask.Space))
}
