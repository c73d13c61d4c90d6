package replica

import (
	"encoding/binary"
	"errors"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// The record of an op is the only place that tells the op's hash and the chain after it, and a chain cannot be
// inverted. So a node keeps the hashes of its own ops a second time, until enough core stores hold these ops. If a
// record is damaged before that, [Replica.GiveUp] needs the hash to keep the feed's chain.
//
// One record has the hashes of consecutive ops within a group of hashesPerRecord numbers: a byte for the place of
// the first op in its group, then the hashes. Earlier releases neither read nor delete these records, so a hash may
// be out of date, and counts only if it fits the chain.
//
// A full record is small enough for Badger to keep it in its tables. That is another file than the value log, which
// has the larger ops, so one bad sector does not take both.
const hashesPerRecord = 6

const hashBytes = len(protocol.Hash{})

// hashesKey gives the key of the record for an op, and the place of the op in its group.
func hashesKey(f protocol.Feed, seq vclock.Seq) (key []byte, place int) {
	key = make([]byte, 0, len(f.Space)+len(f.Origin)+12)
	key = append(append(append(key, "c/"...), f.Space...), 0)
	key = append(append(key, f.Origin...), 0)
	return binary.BigEndian.AppendUint64(key, uint64(seq-1)/hashesPerRecord), int((seq - 1) % hashesPerRecord)
}

// readHashes reads a record of hashes. A damaged record has none, like one that is absent.
func readHashes(r session.Reader, key []byte) (first int, hashes []byte, err error) {
	b, err := r.Get(key)
	if errors.Is(err, session.ErrCorrupt) {
		return 0, nil, nil
	}
	if err != nil || len(b)%hashBytes != 1 {
		return 0, nil, err
	}
	return int(b[0]), b[1:], nil
}

// keepHash stores the hash of the op at the end of a feed.
func keepHash(tx session.Tx, f protocol.Feed, seq vclock.Seq, h protocol.Hash) error {
	key, place := hashesKey(f, seq)
	if place == 0 { // the op begins a record, and a look-up of an absent key would search all tables
		return tx.Put(key, append([]byte{0}, h[:]...))
	}
	first, hashes, err := readHashes(tx, key)
	if err != nil {
		return err
	}
	before := (place - first) * hashBytes
	if before < 0 || before > len(hashes) { // the record does not lead up to this op
		first, before = place, 0
	}
	b := append(valueBuffer(tx, 1+before+hashBytes), byte(first))
	return tx.Put(key, append(append(b, hashes[:before]...), h[:]...))
}

// keptHash gives what keepHash stored. If the hash is not there it gives zero, which fits no chain.
func keptHash(r session.Reader, f protocol.Feed, seq vclock.Seq) (protocol.Hash, error) {
	key, place := hashesKey(f, seq)
	first, hashes, err := readHashes(r, key)
	at := (place - first) * hashBytes
	if err != nil || at < 0 || at >= len(hashes) {
		return protocol.Hash{}, err
	}
	return protocol.Hash(hashes[at:]), nil
}

// provedHashes gives the kept hashes of the ops behind a head, up to the number last. It reports whether they lead to
// the chain that the feed has behind them.
func provedHashes(r session.Reader, h protocol.FeedHead, at protocol.Head, last vclock.Seq) ([]protocol.Hash, bool, error) {
	var hashes []protocol.Hash
	for at.Seq < last {
		hash, err := keptHash(r, h.Feed, at.Seq+1)
		if err != nil {
			return nil, false, err
		}
		hashes = append(hashes, hash)
		at = protocol.Head{Seq: at.Seq + 1, Chain: at.Chain.Next(hash)}
	}
	err := proved(r, h.Feed, at, h.Head)
	if errors.Is(err, ErrFork) {
		return hashes, false, nil
	}
	return hashes, err == nil, err
}

// chainByHashes gives the chain after a damaged op from the kept hashes, or zero if they do not prove it. released is
// the outbox cursor, behind which the hashes are kept.
func chainByHashes(r session.Reader, f protocol.Feed, released protocol.Head, seq vclock.Seq) (protocol.Chain, error) {
	if seq <= released.Seq {
		if seq < released.Seq {
			return protocol.Chain{}, nil
		}
		return released.Chain, nil
	}
	head, err := HeadOf(r, f)
	if err != nil {
		return protocol.Chain{}, err
	}
	at := released
	for before := seq - 1; before > released.Seq; before-- {
		if chain, err := chainBefore(r, f, before+1); err == nil {
			at = protocol.Head{Seq: before, Chain: chain}
			break
		}
	}
	last, err := damagedThrough(r, f, seq, head.Seq)
	if err != nil {
		return protocol.Chain{}, err
	}
	hashes, ok, err := provedHashes(r, protocol.FeedHead{Feed: f, Head: head}, at, last)
	if !ok {
		return protocol.Chain{}, err
	}
	for _, hash := range hashes[:seq-at.Seq] {
		at.Chain = at.Chain.Next(hash)
	}
	return at.Chain, nil
}

// dropHashes deletes the hashes of the ops of a feed in (after, through]. A record that also has the hash of a
// later op stays.
func dropHashes(tx session.Tx, f protocol.Feed, after, through vclock.Seq) error {
	for seq := after + 1; seq <= through; {
		key, place := hashesKey(f, seq)
		first, hashes, err := readHashes(tx, key)
		if err != nil {
			return err
		}
		start := seq - vclock.Seq(place)
		if last := start + vclock.Seq(first+len(hashes)/hashBytes) - 1; len(hashes) > 0 && last <= through {
			if err := tx.Delete(key); err != nil {
				return err
			}
		}
		seq = start + hashesPerRecord
	}
	return nil
}
