package session

import (
	"bytes"
	"encoding/binary"
	"fmt"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/vclock"
)

// Kinds of records below a session's prefix.
const (
	RecHead        = 'm'
	RecLog         = 'l' // + slot
	RecMessage     = 'i' // + id, of messages not named by their dot
	RecPuts        = 'c' // + id, of messages that were put more than once
	RecEdits       = 'd' // + id
	RecContested   = 'K' // + kind of record and name: what may have a conflict, see contested.go
	RecKey         = 'k' // + idempotency key
	RecChat        = 'h' // + stamp and dot
	RecRegister    = 'r' // + path
	RecWriters     = 'P' // + path: the ops that had a value there at the slot of RecFreeing
	RecPartly      = 'N' // + dot: how many values of the op were replaced by then
	RecFreeing     = 'F' // the last slot that was examined for replaced values, see retention/replaced.go
	RecCounter     = 'n' // + path
	RecSet         = 'e' // + path
	RecCleared     = 'C' // see Cleared
	RecClearedID   = 'U' // + id: the clearing that removed the message, see removedid.go
	RecNamedLost   = 'V' // + id: removals and redactions that had seen only a missing put, see losttry.go
	RecTombstone   = 'D' // + id: the compaction that removed the message
	RecWithdrawn   = 'R' // + id, see Source.Redactions
	RecExpired     = 'X' // + slot, see Scrub
	RecFile        = 'A' // + digest of a file's id, see FileRecord
	recOtherTurns  = 'V' // in an erased session, see OtherTurns
	RecUnknown     = 'u'
	recAlone       = 'a' // never in a store: see PutAlone
	recSettled     = 'O' // origins that have not written lately, see settled.go
	RecHoles       = 'H' // missing causes of applied ops, see merge/holes.go
	recOutlined    = 'z' // how far contents were left out
	RecStub        = 'G' // + first slot, see Stub
	recSearch      = '~' // + first slot, see SearchKey; last, so that a scan for the next session does not read one
	recRuns        = 'x' // older runs of the timeline
	recSaw         = 'W' // + dot, see StoredSaw
	recEpoch       = 'p' // + epoch of the owner, from 2: the first message in it
	RecSystem      = 'y' // + slot of a system message
	RecPin         = 'I' // + id of a message that is or was pinned, see pins.go
	RecSkip        = 'S' // + first or last slot of a range without live messages: the other end
	RecTool        = 'b' // + key: ledger of a tool call
	RecAsking      = 'J' // + key of a ledger of approvals, while it has an open request
	recCallID      = 'j' // + digest of the id of a tool call: messages that opened one
	recResults     = 'q' // + slot of a message: results of its calls
	RecText        = 't' // + name: head of a text
	RecTextOp      = 'o' // + name, 0, number: list of its ops
	RecTextRepeats = 'w' // + name: ops of the text that repeat each other
	RecTextSaved   = 's' // + name: history of the first ops of the list
	RecTextShown   = 'v' // + name: the text after those ops
	recCheckpoint  = 'f' // + id, in CheckpointSession: dot of the op
	recCheckpoints = 'g' // + Checkpoint.Of, sum, id, in CheckpointSession; see CheckpointsPrefix
	recErasure     = 'E' // + id, in ErasureSession: the request is known
	recInForce     = 'L' // + hash of a label, in ErasureSession: its requests in force
)

// OpKey is the key of the record of an op.
func OpKey(space string, origin vclock.Origin, seq vclock.Seq) []byte {
	b := make([]byte, 0, 2+len(space)+1+len(origin)+1+8)
	b = appendOpPrefix(b, space, origin)
	return binary.BigEndian.AppendUint64(b, uint64(seq))
}

// OpPrefix begins the keys of all op records of one feed, in the order of seq.
func OpPrefix(space string, origin vclock.Origin) []byte { return appendOpPrefix(nil, space, origin) }

func appendOpPrefix(b []byte, space string, origin vclock.Origin) []byte {
	b = append(append(append(b, "o/"...), space...), 0)
	return append(append(b, origin...), 0)
}

// OpsPrefix begins the keys of all op records of a space.
func OpsPrefix(space string) []byte { return append([]byte("o/"+space), 0) }

// ParseOpKey reads the dot back from an op record's key.
func ParseOpKey(space string, key []byte) (vclock.Dot, error) {
	rest, ok := bytes.CutPrefix(key, OpsPrefix(space))
	i := bytes.IndexByte(rest, 0)
	if !ok || i <= 0 || len(rest) != i+9 {
		return vclock.Dot{}, fmt.Errorf("op key %q: %w", key, ErrCorrupt)
	}
	return vclock.Dot{
		Origin: vclock.Origin(rest[:i]),
		Seq:    vclock.Seq(binary.BigEndian.Uint64(rest[i+1:])),
	}, nil
}

// feedPrefix begins the keys of one feed among the keys with a prefix.
func feedPrefix(prefix, space string, origin vclock.Origin) []byte {
	b := append([]byte(prefix+space), 0)
	return append(append(b, origin...), 0)
}

// parseFeedKey parses a key that is a [feedPrefix] and a number.
func parseFeedKey(prefix string, key []byte) (space string, dot vclock.Dot, ok bool) {
	rest, ok := bytes.CutPrefix(key, []byte(prefix))
	parts := bytes.SplitN(rest, []byte{0}, 3)
	if !ok || len(parts) < 3 || len(parts[2]) != 8 {
		return "", dot, false
	}
	return string(parts[0]), vclock.Dot{Origin: vclock.Origin(parts[1]), Seq: vclock.Seq(binary.BigEndian.Uint64(parts[2]))}, true
}

// WaitKey is the key of the note that an op waits for its dependencies. Erasures sort first, because they are ready sooner; see [merge.Ready].
func WaitKey(op *Op) []byte {
	b := WaitPrefix(op.Space, op.Session)
	if _, erase := op.Body.(Erase); erase {
		b = append(b, waitingErasure)
	}
	b = append(append(b, op.Dot.Origin...), 0)
	return binary.BigEndian.AppendUint64(b, uint64(op.Dot.Seq))
}

// waitingErasure comes before the origin, which never begins with it.
const waitingErasure = 1

// WaitErasures begins the keys of the erasures that wait in a session.
func WaitErasures(space, session string) []byte {
	return append(WaitPrefix(space, session), waitingErasure)
}

// ParseWaitKey reads the dot back from the key of a note below [WaitPrefix].
func ParseWaitKey(space, session string, key []byte) (vclock.Dot, error) {
	rest, ok := bytes.CutPrefix(key, WaitPrefix(space, session))
	rest = bytes.TrimPrefix(rest, []byte{waitingErasure})
	i := len(rest) - 9
	if !ok || i <= 0 || rest[i] != 0 {
		return vclock.Dot{}, &CorruptError{Key: key, Err: ErrPacked, Hint: RepairHint}
	}
	return vclock.Dot{Origin: vclock.Origin(rest[:i]), Seq: vclock.Seq(binary.BigEndian.Uint64(rest[i+1:]))}, nil
}

// WaitPrefix begins the keys of all waiting ops of a session.
func WaitPrefix(space, session string) []byte {
	return append(append(WaitsPrefix(space), session...), 0)
}

// WaitsPrefix begins the keys of all waiting ops of a space.
func WaitsPrefix(space string) []byte { return append([]byte("w/"+space), 0) }

// Prefix begins the keys of everything that belongs to one session, apart from
// its op records and its entries in the indexes of the space.
func Prefix(space, session string) []byte { return prefixWithRoom(space, session, 24) }

func prefixWithRoom(space, session string, room int) []byte {
	b := make([]byte, 0, 2+len(space)+1+len(session)+1+room)
	b = append(append(append(b, "s/"...), space...), 0)
	return append(append(b, session...), 0)
}

// OwnerOfKey returns the session that a key names, as its space, a zero byte and its id. A key that names no session is its
// own owner. For a key below [Prefix], it also returns the kind of the record, and the prefix of the session's records of that kind.
func OwnerOfKey[K string | []byte](key K) (owner, within K, kind byte) {
	switch prefix := key[:min(2, len(key))]; string(prefix) {
	case newestPrefix:
		return key[2:], within, 0
	case "s/":
		for at, zeros := 2, 0; at < len(key)-1; at++ {
			if key[at] == 0 {
				zeros++
				if zeros == 2 {
					return key[2:at], key[:at+2], key[at+1]
				}
			}
		}
	}
	return key, within, 0
}

// ReadWithMessage reports whether records of a kind are written with a message, and read to show it.
func ReadWithMessage(kind byte) bool {
	return kind == RecLog || kind == recCallID || kind == recResults
}

// IsOpKey reports whether a key is an [OpKey].
func IsOpKey(key []byte) bool { return bytes.HasPrefix(key, []byte("o/")) }

func spacePrefix(space string) []byte { return append([]byte("s/"+space), 0) }

func HeadKey(space, session string) []byte { return append(Prefix(space, session), RecHead) }

func LogKey(space, session string, slot uint64) []byte {
	return binary.BigEndian.AppendUint64(append(Prefix(space, session), RecLog), slot)
}

// SystemKey is the key of the mark that a slot holds a system message.
func SystemKey(space, session string, slot uint64) []byte {
	return binary.BigEndian.AppendUint64(NamedKey(space, session, RecSystem, ""), slot)
}

// NamedKey is the key of a session's record of one kind, such as [RecEdits]. An empty name gives the prefix of that kind.
func NamedKey(space, session string, kind byte, name string) []byte {
	return append(append(prefixWithRoom(space, session, 1+len(name)+8), kind), name...)
}

// ChatKey orders the messages of a session by stamp, then dot.
func ChatKey(space, session string, stamp clocksync.Stamp, dot vclock.Dot) []byte {
	return AppendRank(append(Prefix(space, session), RecChat), stamp, dot)
}

// AppendRank appends bytes that sort by stamp, then dot.
func AppendRank(b []byte, stamp clocksync.Stamp, dot vclock.Dot) []byte {
	b = binary.BigEndian.AppendUint64(b, stamp.Wall<<16|uint64(stamp.Logical))
	b = append(append(b, dot.Origin...), 0)
	return binary.BigEndian.AppendUint64(b, uint64(dot.Seq))
}

// BucketMillis is the width of a bucket of the activity index.
const BucketMillis = 16_000

// BucketOf returns the bucket of the activity index for a stamp. It is never 0.
func BucketOf(s clocksync.Stamp) uint64 { return s.Wall/BucketMillis + 1 }

func ActivityPrefix(space string) []byte { return append([]byte("a/"+space), 0) }

// ActivityKey sorts newer buckets first.
func ActivityKey(space string, bucket uint64, session string) []byte {
	b := binary.BigEndian.AppendUint64(ActivityPrefix(space), ^bucket)
	return append(append(b, 0), session...)
}

func ParseActivityKey(space string, key []byte) (bucket uint64, session string, err error) {
	rest, ok := bytes.CutPrefix(key, ActivityPrefix(space))
	if !ok || len(rest) < 10 || rest[8] != 0 {
		return 0, "", fmt.Errorf("activity key %q: %w", key, ErrCorrupt)
	}
	return ^binary.BigEndian.Uint64(rest), string(rest[9:]), nil
}

// Prefixes of the expiry index, and of the index of sessions that are [Over].
const (
	ExpiryPrefix = "x/"
	OverPrefix   = "v/"
)

func ExpiryKey(at uint64, space, session string) []byte {
	return timedKey(ExpiryPrefix, at, space, session)
}

func OverKey(at uint64, space, session string) []byte {
	return timedKey(OverPrefix, at, space, session)
}

// timedKey sorts the sessions of all spaces by time.
func timedKey(prefix string, at uint64, space, session string) []byte {
	b := binary.BigEndian.AppendUint64([]byte(prefix), at)
	b = append(append(append(b, 0), space...), 0)
	return append(b, session...)
}

// ParseTimedKey returns the time, space and session in a key such as an [ExpiryKey].
func ParseTimedKey(prefix string, key []byte) (Due, error) {
	rest, ok := bytes.CutPrefix(key, []byte(prefix))
	if !ok || len(rest) < 10 || rest[8] != 0 {
		return Due{}, fmt.Errorf("key %q of a session and a time: %w", key, ErrCorrupt)
	}
	space, session, ok := bytes.Cut(rest[9:], []byte{0})
	if !ok {
		return Due{}, fmt.Errorf("key %q of a session and a time: %w", key, ErrCorrupt)
	}
	return Due{At: binary.BigEndian.Uint64(rest), Space: string(space), Session: string(session)}, nil
}

// LatePrefixAll begins each [LatePrefix].
const LatePrefixAll = "l/"

// LatePrefix begins the keys of a session's late ops.
func LatePrefix(space, session string) []byte {
	b := append([]byte(LatePrefixAll+space), 0)
	return append(append(b, session...), 0)
}

func LateKey(space, session string, dot vclock.Dot) []byte {
	b := append(append(LatePrefix(space, session), dot.Origin...), 0)
	return binary.BigEndian.AppendUint64(b, uint64(dot.Seq))
}

// EverywhereKey is the key of the request to erase a label in all spaces.
func EverywhereKey(label Digest) []byte { return append([]byte("n/everywhere/"), label[:]...) }

// SearchKey is the key of a search record. These records are among the session's own, so each purge and each rebuild deletes them,
// also in the releases that do not know them.
func SearchKey(space, session string, slot uint64) []byte {
	return binary.BigEndian.AppendUint64(SearchPrefix(space, session), slot)
}

// SearchPrefix begins each [SearchKey] of a session.
func SearchPrefix(space, session string) []byte { return NamedKey(space, session, recSearch, "") }

// IsSearchKey reports whether a key is a [SearchKey].
func IsSearchKey(key []byte) bool {
	rest, ok := bytes.CutPrefix(key, []byte("s/"))
	_, rest, _ = bytes.Cut(rest, []byte{0}) // the space
	_, rest, _ = bytes.Cut(rest, []byte{0}) // the session
	return ok && len(rest) > 0 && rest[0] == recSearch
}

// DropSearch deletes the search records of a session.
func DropSearch(tx Tx, space, session string) error {
	_, err := ClearPrefix(tx, SearchPrefix(space, session), -1)
	return err
}
