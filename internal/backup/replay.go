package backup

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/erase"
	"github.com/causeway-sync/causeway/internal/store"
	"github.com/causeway-sync/causeway/internal/sync/ingest"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// replay applies the entries of one increment to a store, as a node applies ops that come from others. So an erasure hides
// its session at once, and leaves the notes by which the node removes the bytes.
type replay struct {
	db       *store.Store
	head     Head
	versions map[string][sha256.Size]byte // a hash of the version of each space of the increment
	personal bool                         // the records about the node are taken too
	batch    []session.Entry
	bytes    int // in batch
}

// replayOrigin is that of a replica which never writes.
const replayOrigin = "restore~"

// begin removes the records that the increment replaces.
func (p *replay) begin() error {
	if !p.personal {
		return nil
	}
	return p.db.Prepare(func(tx session.Tx) (err error) {
		var keys [][]byte
		for _, prefix := range personalPrefixes {
			for e, err := range tx.Scan([]byte(prefix), nil, false) {
				if err != nil {
					return err
				}
				keys = append(keys, bytes.Clone(e.Key))
			}
		}
		for _, key := range keys {
			err = errors.Join(err, tx.Delete(key))
		}
		return err
	})
}

func (p *replay) put(e session.Entry) error {
	p.batch = append(p.batch, e)
	p.bytes += len(e.Value)
	if p.bytes < batchBytes {
		return nil
	}
	return p.commit()
}

func (p *replay) commit() error {
	batch := p.batch
	p.batch, p.bytes = nil, 0
	return p.db.Prepare(func(tx session.Tx) error {
		rep, err := replica.Open(tx, replayOrigin)
		for _, e := range batch {
			if err == nil {
				err = p.apply(tx, rep, e)
			}
		}
		return err
	})
}

func (p *replay) apply(tx session.Tx, rep *replica.Replica, e session.Entry) error {
	switch key := string(e.Key); {
	case key == opsKey, key == foundKey:
		f, err := protocol.DecodeFrame(e.Value)
		if err != nil {
			return fmt.Errorf("%w: %w", ErrDamaged, err)
		}
		if key == foundKey {
			_, err := replica.Recover(tx, &f)
			return err
		}
		_, refused, err := ingest.InTx(tx, rep, replica.Now{Wall: uint64(p.head.At.UnixMilli())}, []*protocol.Frame{&f})
		return errors.Join(err, errors.Join(refused...))
	case strings.HasPrefix(key, everywherePrefix):
		var request erase.Everywhere
		if err := json.Unmarshal(e.Value, &request); err != nil {
			return fmt.Errorf("%w: a request to erase: %w", ErrDamaged, err)
		}
		return request.Store(tx, slices.Sorted(maps.Keys(p.versions)), false)
	case slices.ContainsFunc(copiedPrefixes, func(prefix string) bool { return strings.HasPrefix(key, prefix) }):
		return tx.Put(e.Key, e.Value)
	case !slices.ContainsFunc(personalPrefixes, func(prefix string) bool { return strings.HasPrefix(key, prefix) }):
		return fmt.Errorf("the increment has a record %.40q that this version does not know", key)
	case p.personal:
		return tx.Put(e.Key, e.Value)
	}
	return nil
}

// end commits the rest, and makes sure that the store has the versions that the node of the increment had.
func (p *replay) end() error {
	if err := p.commit(); err != nil {
		return err
	}
	return p.db.View(func(r session.Reader) error {
		for space, want := range p.versions {
			held, err := replica.Vector(r, space)
			if err != nil {
				return err
			}
			if sha256.Sum256([]byte(held.String())) != want {
				return fmt.Errorf("%w: its ops do not add up to the version of the space %s", ErrChain, space)
			}
		}
		return nil
	})
}
