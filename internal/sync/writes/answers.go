package writes

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"hash/crc32"

	"github.com/klauspost/compress/s2"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// This file stores the first answer under an idempotency key, so that a retry gets the same answer.

// Only an answer that shows the session is kept. A small write changes little of the session, so most answers are kept
// as a delta: compressed, with an earlier answer as the dictionary. That answer is the base, and is kept whole. The
// names of the records of a session are:
//
//	<key>              a whole answer, as JSON. Releases before deltas know only these
//	deltaMark + <key>  the CRC-32 of the base, the key of the base, deltaMark again, and the compressed answer
//	latestBase         the key of the base for the next delta
//	expiredBase        the key of a base that has expired, and stays for the deltas that have not
const (
	// A key is UTF-8, so it has none of these bytes.
	expiredBase = "\xfd"
	latestBase  = "\xfe"
	deltaMark   = "\xff"

	// smallAnswer is the size up to which an answer is kept whole, and a delta is always good enough.
	smallAnswer = 512
	// deltaShare is how many times a longer delta must fit into its answer. Else the answer becomes the next base.
	deltaShare = 8
)

// KeepAnswer stores the first answer under an idempotency key.
func KeepAnswer(tx session.Tx, space, id, key string, answer []byte) error {
	if len(answer) <= smallAnswer {
		return tx.Put(answerKey(space, id, key), answer)
	}
	delta, err := deltaOf(tx, space, id, answer)
	if err != nil {
		return err
	}
	if delta != nil && len(delta) <= max(smallAnswer, len(answer)/deltaShare) {
		return tx.Put(answerKey(space, id, deltaMark+key), delta)
	}
	if err := tx.Put(answerKey(space, id, key), answer); err != nil {
		return err
	}
	return tx.Put(answerKey(space, id, latestBase), []byte(key))
}

// deltaOf encodes an answer against the latest base of its session. It returns nil if there is no base.
func deltaOf(r session.Reader, space, id string, answer []byte) ([]byte, error) {
	baseKey, err := r.Get(answerKey(space, id, latestBase))
	if err != nil || baseKey == nil {
		return nil, err
	}
	base, err := r.Get(answerKey(space, id, string(baseKey)))
	if err != nil || len(base) <= smallAnswer {
		return nil, err
	}
	delta := append(append(binary.BigEndian.AppendUint32(nil, crc32.ChecksumIEEE(base)), baseKey...), deltaMark...)
	//lint:ignore SA1019 Stores hold deltas in this format.
	return append(delta, s2.MakeDict(base, nil).Encode(nil, answer)...), nil
}

// StoredAnswer returns the first answer under a key, or nil if this node does not have it. A delta is of no use once its base
// was dropped as damaged.
func StoredAnswer(r session.Reader, space, id, key string) ([]byte, error) {
	if whole, err := r.Get(answerKey(space, id, key)); err != nil || whole != nil {
		return whole, err
	}
	delta, err := r.Get(answerKey(space, id, deltaMark+key))
	if err != nil || len(delta) < crc32.Size {
		return nil, err
	}
	baseKey, compressed, _ := bytes.Cut(delta[crc32.Size:], []byte(deltaMark))
	base, err := r.Get(answerKey(space, id, string(baseKey)))
	if err != nil || len(base) <= smallAnswer || crc32.ChecksumIEEE(base) != binary.BigEndian.Uint32(delta) {
		return nil, err
	}
	answer, err := s2.MakeDict(base, nil).Decode(nil, compressed)
	if err != nil {
		return nil, fmt.Errorf("kept answer of session %s: %w", id, err)
	}
	return answer, nil
}

// ExpireAnswers drops the answers under some keys, which come in the order of their writes. A base stays until the next
// base expires, because the deltas between the two need it.
func ExpireAnswers(tx session.Tx, space, id string, keys []string) error {
	for _, key := range keys {
		for _, name := range []string{key, deltaMark + key} {
			kept, err := tx.Get(answerKey(space, id, name))
			switch {
			case err != nil || kept == nil:
			case name == key && len(kept) > smallAnswer:
				err = expireBase(tx, space, id, key)
			default:
				err = tx.Delete(answerKey(space, id, name))
			}
			if err != nil {
				return fmt.Errorf("drop a kept answer of session %s: %w", id, err)
			}
		}
	}
	return nil
}

// expireBase notes that the base under a key has expired, and drops the one that expired before it.
func expireBase(tx session.Tx, space, id, key string) error {
	before, err := tx.Get(answerKey(space, id, expiredBase))
	if err == nil && before != nil && string(before) != key {
		err = tx.Delete(answerKey(space, id, string(before)))
	}
	if err != nil {
		return err
	}
	return tx.Put(answerKey(space, id, expiredBase), []byte(key))
}

// AnswersPrefix begins the keys of the answers that are kept for a session.
func AnswersPrefix(space, id string) []byte {
	return append(append(append(append([]byte("y/"), space...), 0), id...), 0)
}

func answerKey(space, id, key string) []byte { return append(AnswersPrefix(space, id), key...) }

// DropAnswers removes answers kept for retries in an erased session, at most
// limit of them, and reports whether there may be more.
func DropAnswers(tx session.Tx, g replica.Gone, limit int) (more bool, err error) {
	var keys [][]byte
	for e, err := range tx.Scan(AnswersPrefix(g.Space, g.Session), nil, false) {
		if err != nil {
			return false, err
		}
		if keys = append(keys, e.Key); len(keys) == limit {
			break
		}
	}
	for _, k := range keys {
		if err := tx.Delete(k); err != nil {
			return false, err
		}
	}
	return len(keys) == limit, nil
}
