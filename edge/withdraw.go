package edge

import (
	"context"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
)

const (
	withdrawnFile = "withdrawn" // has a [withdrawn]
	withdrawEvery = time.Second // between looks whether the core has all of a space that the edge gives up
)

// withdrawn names the spaces that the edge has given up after the core had all of them. It holds for one key, because
// a new invitation can take a space away without that care.
type withdrawn struct {
	Key    string   `json:"key"`
	Spaces []string `json:"spaces"`
}

// offer is a certificate that the edge takes when it has sent what it has of some spaces.
type offer struct {
	certificate, issuer []byte
	loses               []string
}

// withdrawal is the edge's part in [trust.Ledger.Withdraw].
type withdrawal struct {
	kept    atomic.Pointer[withdrawn] // nil: no space was given up
	offer   atomic.Pointer[offer]     // nil: none. The core repeats it after a restart
	offered lifecycle.Bell            // wakes runWithdrawal

	mu      sync.Mutex // held while the offer or the certificate changes, and while a copy is deleted
	deleted bool       // nothing is left of the spaces that were given up; owned by runWithdrawal
}

func (id *identity) loadWithdrawn() error {
	var kept withdrawn
	path := filepath.Join(id.cfg.Data, credentials.Dir, withdrawnFile)
	text, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err == nil {
		err = json.Unmarshal(text, &kept)
	}
	if err != nil {
		return fmt.Errorf("read %s: %w", path, err)
	}
	if kept.Key == trust.KeyID(id.own.Certificate()) {
		id.withdrawal.kept.Store(&kept)
	}
	return nil
}

// givenUp lists the spaces that were withdrawn, and not granted again.
func (id *identity) givenUp() []string {
	if kept := id.withdrawal.kept.Load(); kept != nil {
		return slices.DeleteFunc(slices.Clone(kept.Spaces), id.own.Rights().Reads)
	}
	return nil
}

// offered takes a new certificate at once, unless it lacks a right.
func (id *identity) offered(certificate, issuer []byte) {
	w := &id.withdrawal
	w.mu.Lock()
	defer w.mu.Unlock()
	var who trust.Identity
	chain, err := x509.ParseCertificates(slices.Concat(certificate, issuer))
	if err == nil {
		who, err = trust.Verify(id.own.Root, chain)
	}
	if err == nil { // a restored core may offer a certificate that was given up
		id.news.records.Read(func(b *trust.Ledger) { err = b.InForce(who, chain[0]) })
	}
	if loses := id.own.Rights().Loses(who); err == nil && len(loses) > 0 {
		if was := w.offer.Load(); was == nil || !slices.Equal(was.certificate, certificate) {
			id.node.CloseSpaces(loses)
			w.offer.Store(&offer{certificate, issuer, loses})
			w.offered.Ring()
			id.log.Info("spaces were withdrawn: the node takes no more writes there, and sends what it has", slog.Any("spaces", loses))
		}
		return
	}
	if err == nil {
		err = id.certified(certificate, issuer)
	}
	if err != nil {
		id.log.Warn("the node goes on with its old certificate", slog.Any("error", err))
	}
}

// runWithdrawal gives up spaces until ctx ends.
func (id *identity) runWithdrawal(ctx context.Context) error {
	w := &id.withdrawal
	told := ""
	for lifecycle.Pause(ctx, withdrawEvery) == nil {
		err := errors.Join(id.deleteGivenUp(ctx), id.acceptOffer(ctx))
		if err != nil && ctx.Err() == nil && err.Error() != told {
			told = err.Error()
			id.log.Warn("giving up a space is tried again", slog.Any("error", err))
		}
		if w.deleted && w.offer.Load() == nil {
			select {
			case <-ctx.Done():
			case <-w.offered:
			}
		}
	}
	return ctx.Err()
}

// acceptOffer takes the offered certificate if the core has all that the edge could no longer send.
func (id *identity) acceptOffer(ctx context.Context) error {
	w := &id.withdrawal
	o := w.offer.Load()
	if o == nil || id.link.attachedTo() == "" {
		return nil
	}
	spaces, err := id.node.CopiesOf(o.loses)
	if err != nil {
		return err
	}
	for _, space := range spaces {
		if sent, err := id.node.SpaceSent(ctx, space); err != nil || !sent {
			return err
		}
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.offer.Load() != o { // the spaces may have been open meanwhile
		return nil
	}
	kept := withdrawn{Key: trust.KeyID(id.own.Certificate()), Spaces: append(id.givenUp(), o.loses...)}
	text, err := json.Marshal(kept)
	if err == nil { // first: without the new certificate the file has no effect
		err = credentials.WriteFile(filepath.Join(id.cfg.Data, credentials.Dir), withdrawnFile, text)
	}
	if err != nil {
		return err
	}
	w.kept.Store(&kept)
	w.deleted = false
	return id.certified(o.certificate, o.issuer)
}

// deleteGivenUp removes the copies, which no erasure would reach any more. It looks again after a deletion, since
// ops may have been on their way.
func (id *identity) deleteGivenUp(ctx context.Context) error {
	w := &id.withdrawal
	if w.deleted {
		return nil
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	spaces, err := id.node.CopiesOf(id.givenUp())
	if err != nil {
		return err
	}
	for _, space := range slices.DeleteFunc(spaces, id.own.Rights().Reads) { // a space of a withdrawn prefix may be granted by name
		if found, err := id.node.DeleteCopy(ctx, space); err != nil {
			return err
		} else if found {
			id.log.Info("the copy of a withdrawn space was deleted", slog.String("space", space))
			return nil
		}
	}
	w.deleted = true
	return nil
}
