package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	badger "github.com/dgraph-io/badger/v4"

	"github.com/causeway-sync/causeway/internal/session"
)

// markSession marks a moment in a store: what is written later has a higher version.
const markSession = "mark"

// awaitRecords waits until a system has made the search records that become due within some time.
func (s system) awaitRecords(ctx context.Context, due time.Duration) (now usage, err error) {
	const look = 4 * time.Second // a node pauses for two seconds before it looks for due records
	begun := time.Now().Add(due + look)
	err = until(ctx, due+idleLimit, func() (idle bool, err error) {
		before := now
		time.Sleep(look)
		now, err = s.usage()
		return time.Now().After(begun) && now.server+now.core < before.server+before.core+look/10, err
	})
	return now, err
}

// recordBytes reads the store of a stopped node. It returns the size of the search records that were written after
// markSession, with their keys, for each session that got some.
func recordBytes(data string) (each int64, err error) {
	db, err := badger.Open(badger.DefaultOptions(filepath.Join(data, "db")).WithLogger(nil).WithNumCompactors(0))
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, db.Close()) }()
	txn := db.NewTransaction(false)
	defer txn.Discard()
	mark, err := txn.Get(session.HeadKey("default", markSession))
	if err != nil {
		return 0, fmt.Errorf("find session %s: %w", markSession, err)
	}
	keys := txn.NewIterator(badger.IteratorOptions{SinceTs: mark.Version()})
	defer keys.Close()
	total, sessions := int64(0), map[string]bool{}
	for keys.Rewind(); keys.Valid(); keys.Next() {
		if item := keys.Item(); session.IsSearchKey(item.Key()) {
			if name := string(bytes.Split(item.Key(), []byte{0})[1]); name != markSession {
				total, sessions[name] = total+item.KeySize()+item.ValueSize(), true
			}
		}
	}
	if len(sessions) == 0 {
		return 0, errors.New("no session got search records")
	}
	progress("%d sessions got %d B of search records", len(sessions), total)
	return total / int64(len(sessions)), nil
}
