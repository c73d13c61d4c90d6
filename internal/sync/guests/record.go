package guests

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"fmt"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/listing"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
)

// guestPrefix begins the keys of guest spaces.
var guestPrefix = []byte("n/guest/")

// GuestRecord is what a node remembers of a space that is or was its guest. Times are in milliseconds since 1970.
type GuestRecord struct {
	Space string
	Here  bool   // a visit is going on
	Seen  uint64 // when the copy was current last; zero: never, or there is none
	Used  uint64 // when a client used the space last; zero: none has, and the copy is from another time, such as an earlier configuration
}

// Ended reports whether the copy is left from a visit, and is to be deleted.
func (r GuestRecord) Ended() bool { return !r.Here && r.Used != 0 }

func guestKey(space string) []byte { return append(bytes.Clone(guestPrefix), space...) }

// KeepGuests writes down what [Guests.Take] gave. Of a space that was released and in
// which there is nothing, nothing is kept: it may have been a wrong name.
func KeepGuests(tx session.Tx, list []GuestRecord) error {
	for _, r := range list {
		if !r.Here && r.Seen == 0 && r.Used == 0 {
			if err := DeleteRecord(tx, r.Space); err != nil {
				return err
			}
			continue
		}
		b := binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64([]byte{0}, r.Seen), r.Used)
		if r.Here {
			b[0] = 1
		}
		if err := tx.Put(guestKey(r.Space), b); err != nil {
			return fmt.Errorf("keep guest %s: %w", r.Space, err)
		}
	}
	return nil
}

// DeleteRecord deletes the record of a space. It belongs in the commit that deletes the copy, or the edge would serve an empty one.
func DeleteRecord(tx session.Tx, space string) error {
	if err := tx.Delete(guestKey(space)); err != nil {
		return fmt.Errorf("forget guest %s: %w", space, err)
	}
	return nil
}

// GuestsKept gives the records that were stored, by name. A value that is no record
// of a guest is passed over: it costs a new fetch. Damage is repaired before, by [repair.RepairBeforeStart].
func GuestsKept(r session.Reader) ([]GuestRecord, error) {
	var list []GuestRecord
	for e, err := range r.Scan(guestPrefix, nil, false) {
		if err != nil {
			return nil, fmt.Errorf("read guests: %w", err)
		}
		if g, ok := parseGuest(e.Key, e.Value); ok {
			list = append(list, g)
		}
	}
	return list, nil
}

// parseGuest also reads the records of stores before 0.9.0, which end behind Seen. That time then stands for the last use.
func parseGuest(key, value []byte) (GuestRecord, bool) {
	if len(value) != 9 && len(value) != 17 {
		return GuestRecord{}, false
	}
	r := GuestRecord{Space: string(key[len(guestPrefix):]), Here: value[0] == 1}
	r.Seen, r.Used = binary.BigEndian.Uint64(value[1:]), binary.BigEndian.Uint64(value[len(value)-8:])
	return r, true
}

// GuestSeen tells when the copy of a space that is no guest now was current last,
// in milliseconds since 1970; zero if the space was never here. If nothing is written
// down, the latest activity in the copy counts. Damage names a record to repair; it is
// no reason to turn anybody away.
func GuestSeen(r session.Reader, space string) (seen uint64, damage, err error) {
	key := guestKey(space)
	b, err := r.Get(key)
	if damage, err = storeread.SplitDamage(err); err != nil {
		return 0, nil, err
	}
	if g, ok := parseGuest(key, b); ok && damage == nil {
		return g.Seen, nil, nil
	}
	seen, err = listing.LastActive(r, space)
	bad, err := storeread.SplitDamage(err)
	return seen, cmp.Or(damage, bad), err
}
