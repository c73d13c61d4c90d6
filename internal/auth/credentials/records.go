package credentials

import (
	"bytes"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/region"
)

// recordsFile has a line for each record that the node knows.
const recordsFile = "records"

// Records is what the node knows of the others: see [trust.Ledger]. Its methods may be called
// from any goroutine.
type Records struct {
	path   string
	placed atomic.Pointer[region.Map] // that of book

	mu   sync.Mutex // guards what follows
	book *trust.Ledger
}

// OpenRecords reads what the node was told. From then on certificates that were revoked
// count no more. Records that cannot be read are told to damaged: they come again from other
// nodes.
func (s *Set) OpenRecords(data string, damaged func(error)) (*Records, error) {
	r := &Records{path: filepath.Join(data, Dir, recordsFile), book: trust.NewLedger(s.Root)}
	lines, err := readLines(r.path)
	if err != nil {
		return nil, err
	}
	for _, line := range lines {
		var record trust.Record
		err := json.Unmarshal(line, &record)
		if err == nil {
			_, err = r.book.Add(record)
		}
		if err != nil {
			damaged(fmt.Errorf("%s: %w", r.path, err))
		}
	}
	r.placed.Store(r.book.Map())
	s.records = r
	return r, nil
}

// AddRestored adds the records that a restore has left in the data directory. It drops those of a cluster with another root,
// and returns their number.
func (s *Set) AddRestored(data string) (foreign int, err error) {
	err = TakeRestored(data, RestoredRecords, func(lines [][]byte) error {
		var ours []trust.Record
		for _, line := range lines {
			var record trust.Record
			if err := json.Unmarshal(line, &record); err != nil {
				return err
			}
			if _, err := record.Check(s.Root); err == nil {
				ours = append(ours, record)
			}
		}
		foreign = len(lines) - len(ours)
		_, err := s.records.Add(ours...)
		return err
	})
	return foreign, err
}

// Records returns what [Set.OpenRecords] has opened; nil before that.
func (s *Set) Records() *Records { return s.records }

// Verify compares the file with the records that the node knows. It returns how many there are, and the names of those that
// the node would not know after a restart. With repair it writes the file anew if there are any.
func (r *Records) Verify(repair bool) (count int, missing []string, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	lines, err := readLines(r.path)
	if err != nil {
		return 0, nil, err
	}
	written := make(map[string]bool, len(lines))
	for _, line := range lines {
		written[string(line)] = true
	}
	var all [][]byte
	for _, record := range r.book.Records() {
		line, err := json.Marshal(record)
		if err != nil {
			return 0, nil, err
		}
		if all = append(all, line); !written[string(line)] {
			missing = append(missing, record.Name)
		}
	}
	if repair && len(missing) > 0 {
		err = WriteFile(filepath.Dir(r.path), recordsFile, bytes.Join(all, []byte("\n")))
	}
	return len(all), missing, err
}

// Read gives access to the records.
func (r *Records) Read(look func(*trust.Ledger)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	look(r.book)
}

// Add takes records, and writes the new ones down. It returns how many were new; they
// count with an error too.
func (r *Records) Add(records ...trust.Record) (added int, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	var lines bytes.Buffer
	var refused error
	for _, record := range records {
		isNew, err := r.book.Add(record)
		if err != nil {
			refused = errors.Join(refused, err)
		}
		if !isNew {
			continue
		}
		text, err := json.Marshal(record)
		if err != nil {
			return added, err
		}
		added++
		lines.WriteByte('\n') // the line before may be half written
		lines.Write(text)
	}
	r.placed.Store(r.book.Map())
	if added == 0 {
		return 0, refused
	}
	f, err := os.OpenFile(r.path, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	if err == nil {
		_, err = f.Write(lines.Bytes())
		err = errors.Join(err, f.Sync(), f.Close())
	}
	if err != nil {
		return added, fmt.Errorf("write down records of nodes: %w", err)
	}
	return added, refused
}

// RevokedTokens gives the revocations of clients' tokens that the cluster knows of.
func (s *Set) RevokedTokens() (list []json.RawMessage) {
	if s.records != nil {
		s.records.Read(func(b *trust.Ledger) { list = b.RevokedTokens() })
	}
	return list
}

// Revocations counts the certificates of nodes that were revoked, as far as this node knows.
func (s *Set) Revocations() (n int) {
	if s.records != nil {
		s.records.Read(func(b *trust.Ledger) { n = b.Revoked() })
	}
	return n
}

// inForce reports whether a node's certificate still counts, as far as this node knows.
func (s *Set) inForce(who trust.Identity, chain []*x509.Certificate) (err error) {
	if s.records != nil {
		s.records.Read(func(b *trust.Ledger) { err = b.Shown(who, chain, s.Issuer.Key != nil) })
	}
	return err
}
