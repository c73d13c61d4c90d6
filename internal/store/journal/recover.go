package journal

import (
	"encoding/binary"
	"fmt"
)

// ClosedSalt is the salt that the database is given when the store is closed and the database has all commits. No record
// has it, so the next start need not read the journal.
const ClosedSalt = 0

// NewSalt makes the salt of an opening from a random number. It is never [ClosedSalt].
func NewSalt(random uint64) uint64 { return random | 1 }

// Stamp encodes the number of a commit and a salt, for the fields of [Marks].
func Stamp(number, salt uint64) []byte {
	return binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(nil, number), salt)
}

func readStamp(stamp []byte) (number, salt uint64, ok bool) {
	if len(stamp) != 16 {
		return 0, 0, false
	}
	return binary.BigEndian.Uint64(stamp), binary.BigEndian.Uint64(stamp[8:]), true
}

// Marks are what the database keeps about the journal. They are written in the same transactions as the commits.
type Marks struct {
	// Commit is the number of the last commit that the database has whole.
	Commit uint64
	// Journal is a [Stamp] of the same number and the salt of the records that follow. A release that knows no journal
	// leaves it as it is: if the numbers differ, the journal belongs to another past.
	Journal []byte
	// Partial is a [Stamp] of a large commit of which the database has only some parts, or nil.
	Partial []byte
}

// Salt returns the salt of the records that follow what the database has, or [ClosedSalt] if there are none.
func (m Marks) Salt() uint64 {
	if number, salt, ok := readStamp(m.Journal); ok && number == m.Commit {
		return salt
	}
	return ClosedSalt
}

// Foreign reports whether a release without a journal has written to the database last.
func (m Marks) Foreign() bool {
	number, _, ok := readStamp(m.Journal)
	return m.Commit > 0 && (!ok || number != m.Commit)
}

// Recover decides what a start does. The database must take the commits that are found, in their order, and keep
// [Marks.Salt] until it has the last one. last is the highest number that was written to the journal: if the database
// stays below it, commits were lost. The contents of the files are not needed if the salt is [ClosedSalt].
//
// Recover returns an error if the database has a part of a commit that the journal cannot complete.
func (m Marks) Recover(contents [2][]byte) (found []Record, last uint64, err error) {
	salt := m.Salt()
	if salt == ClosedSalt {
		return nil, m.Commit, nil
	}
	found, last = Read(contents, salt, m.Commit)
	if number, of, ok := readStamp(m.Partial); ok && of == salt && number > m.Commit+uint64(len(found)) {
		return nil, 0, fmt.Errorf("the database has a part of commit %d, and the journal does not have the rest", number)
	}
	return found, last, nil
}
