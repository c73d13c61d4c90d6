package purge

import (
	"bytes"
	"errors"
	"fmt"
	"strings"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// deletionPrefix begins the marks of spaces whose records are being removed. A mark is itself a record of its space. So
// a backup leaves it out, and a release that deletes a space in one commit removes it too.
const deletionPrefix = "k/"

// DeletionKey is the key of the mark that a space is deleted, and still has records.
func DeletionKey(space string) []byte { return []byte(deletionPrefix + space + "\x00") }

// IsDeleted reports whether a space has the mark.
func IsDeleted(r session.Reader, space string) (bool, error) {
	return storeread.HasAny(r, DeletionKey(space))
}

// MarkDeleted writes the mark. It holds the version of the space.
func MarkDeleted(tx session.Tx, space string) error {
	held, err := replica.Vector(tx, space)
	if err != nil {
		return err
	}
	return tx.Put(DeletionKey(space), held.AppendBinary(nil))
}

// DeletedSpaces lists the spaces that have the mark. Those in used have got ops since they were marked, and must stay:
// the node has run an earlier release meanwhile, which does not know the mark.
func DeletedSpaces(r session.Reader) (deleted, used []string, err error) {
	var spaces []string
	err = eachKey(r, []byte(deletionPrefix), nil, func(key []byte) bool {
		spaces = append(spaces, string(SpaceOfKey(key)))
		return true
	})
	for _, space := range spaces {
		if usedSinceMark(r, space) {
			used = append(used, space)
		} else {
			deleted = append(deleted, space)
		}
	}
	return deleted, used, err
}

// usedSinceMark reports whether a space has ops that its mark does not cover. Damage proves no use, and must not stop a deletion.
func usedSinceMark(r session.Reader, space string) bool {
	mark, unread := r.Get(DeletionKey(space))
	marked, _, malformed := vclock.DecodeRecord(mark)
	held, damage := replica.Vector(r, space)
	return errors.Join(unread, malformed, damage) == nil && !marked.Includes(held)
}

// SpaceOfKey returns the space that a record belongs to, or nil. It also takes the beginning of a key, and then returns
// a space only if all keys with that beginning belong to it. That does not hold for "p/", whose keys have no end mark.
//
// The keys of a space are a letter and a slash, and then the space and a zero. The exceptions are listed here.
func SpaceOfKey(key []byte) []byte {
	at := len("s/")
	if len(key) < at || key[1] != '/' {
		return nil
	}
	switch key[0] {
	case 'n': // about the node
		return nil
	case 'p':
		return key[at:]
	case 'R', 'v', 'x': // indexes by time
		at += 8 + 1
	case 'z':
		at = len(framesPrefix)
		if !bytes.HasPrefix(key, []byte(framesPrefix)) {
			return nil
		}
	}
	if space, _, ends := bytes.Cut(key[min(at, len(key)):], []byte{0}); ends {
		return space
	}
	return nil
}

const framesPrefix = "z/frame/"

// DeleteBatch is the number of records of a deleted space that one commit removes.
const DeleteBatch = 1000

// deleteOrder has the first letters of the keys in the order of their removal. The heads of the feeds go last, so that an
// earlier release that opens the store in between finds the space and deletes it again.
const deleteOrder = "BDGHRTVWabcdeghijlmoqrstuvwxyzf"

// Deletion is how far the records of a deleted space are removed. It begins with only Space set, also after a restart.
type Deletion struct {
	Space string
	kind  int    // in deleteOrder
	from  []byte // the first key of that kind that may be left
}

// Next lists the next batch of keys to remove, and returns how far the deletion is after that batch. It may read a
// snapshot, so that no commit waits for it, because nobody writes to a deleted space.
func (d Deletion) Next(r session.Reader) (keys [][]byte, next Deletion, err error) {
	for ; d.kind < len(deleteOrder); d.kind, d.from = d.kind+1, nil {
		prefix := deleteOrder[d.kind:d.kind+1] + "/"
		if prefix == "z/" {
			prefix = framesPrefix
		}
		if !strings.ContainsAny(prefix[:1], "Rvx") {
			prefix += d.Space + "\x00"
		}
		err := eachKey(r, []byte(prefix), d.from, func(key []byte) bool {
			if string(SpaceOfKey(key)) == d.Space {
				keys = append(keys, bytes.Clone(key))
			}
			return len(keys) < DeleteBatch
		})
		if err != nil {
			return nil, d, fmt.Errorf("delete space %s: %w", d.Space, err)
		}
		if len(keys) == DeleteBatch {
			d.from = keyAfter(keys[len(keys)-1])
			break
		}
	}
	return keys, d, nil
}

// Done reports whether the batch that [Deletion.Next] has listed is the last one.
func (d Deletion) Done() bool { return d.kind == len(deleteOrder) }

// Remove removes the batch that came with d. With the last batch the mark goes, and the space may be written again.
func (d Deletion) Remove(tx session.Tx, keys [][]byte) error {
	for _, key := range keys {
		if err := tx.Delete(key); err != nil {
			return fmt.Errorf("delete space %s: %w", d.Space, err)
		}
	}
	if !d.Done() {
		return nil
	}
	return errors.Join(tx.Delete([]byte("p/"+d.Space)), tx.Delete(DeletionKey(d.Space)), NoteSpaceRemains(tx, d.Space))
}

// eachKey visits the keys with a prefix, also those of damaged records, until visit returns false.
func eachKey(r session.Reader, prefix, from []byte, visit func(key []byte) bool) error {
	for again := true; again; {
		again = false
		for e, err := range r.Scan(prefix, from, false) {
			if err != nil {
				damage, ok := errors.AsType[*session.CorruptError](err)
				if !ok || !bytes.HasPrefix(damage.Key, prefix) || len(SpaceOfKey(damage.Key)) == 0 || bytes.Compare(damage.Key, from) < 0 {
					return err
				}
				e.Key, from, again = damage.Key, keyAfter(damage.Key), true
			}
			if !visit(e.Key) {
				return nil
			}
		}
	}
	return nil
}

func keyAfter(key []byte) []byte { return append(bytes.Clone(key), 0) }
