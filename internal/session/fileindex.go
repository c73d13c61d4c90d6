package session

import (
	"bytes"
	"encoding/binary"

	"github.com/causeway-sync/causeway/vclock"
)

// This file has the keys of the index of ops that name files. With the index a node finds the files that it
// lacks without reading all its sessions.
//
// Two empty records are written in the commit that applies such an op:
//   - The entry j/<space>\0<session>\0<origin>\0<seq> stays as long as the session shows a file of the op. An entry may
//     outlive its op, so readers check the op.
//   - The notice r/<space>\0<session> says that the session has new entries. The node deletes it after reading them.

// The key prefixes of all entries and of all notices of the file index.
const (
	FileEntryPrefix  = "j/"
	FileNoticePrefix = "r/"
)

// MayNameFile reports whether an encoded op or a JSON text may name a file. It is false for nearly all ops.
func MayNameFile(encoded []byte) bool { return bytes.Contains(encoded, []byte("sha256-")) }

// AddFileEntry writes the entry and the notice of the file index for an op.
func AddFileEntry(tx interface{ Put(key, value []byte) error }, space, session string, op vclock.Dot) error {
	if err := tx.Put(FileEntryKey(space, session, op), nil); err != nil {
		return err
	}
	return tx.Put(FileNoticeKey(space, session), nil)
}

// FileEntriesOf returns the key prefix of a session's entries in the file index.
func FileEntriesOf(space, session string) []byte {
	return []byte(FileEntryPrefix + space + "\x00" + session + "\x00")
}

// FileEntryKey returns the key of an op's entry in the file index.
func FileEntryKey(space, session string, op vclock.Dot) []byte {
	key := append(append(FileEntriesOf(space, session), op.Origin...), 0)
	return binary.BigEndian.AppendUint64(key, uint64(op.Seq))
}

// FileNoticeKey returns the key of a session's notice in the file index.
func FileNoticeKey(space, session string) []byte {
	return []byte(FileNoticePrefix + space + "\x00" + session)
}

// ParseFileKey reads the key of an entry or a notice of the file index. A notice has the zero dot.
func ParseFileKey(key []byte) (space, session string, op vclock.Dot) {
	_, rest, _ := bytes.Cut(key, []byte("/"))
	spaceName, rest, _ := bytes.Cut(rest, []byte{0})
	sessionName, rest, _ := bytes.Cut(rest, []byte{0})
	if origin, seq, _ := bytes.Cut(rest, []byte{0}); len(seq) == 8 {
		op = vclock.Dot{Origin: vclock.Origin(origin), Seq: vclock.Seq(binary.BigEndian.Uint64(seq))}
	}
	return string(spaceName), string(sessionName), op
}
