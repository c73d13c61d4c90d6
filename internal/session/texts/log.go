package texts

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"fmt"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// A text is stored as the list of its ops in order of arrival, and a saved document that covers a prefix of the list. Applying an op
// only appends to the list, so its cost does not depend on the text's length. Readers and editors merge the ops after the saved
// document.

// textKey names a text.
type textKey struct{ Space, Session, Name string }

func (k textKey) Head() []byte { return session.NamedKey(k.Space, k.Session, session.RecText, k.Name) }

func (k textKey) Repeats() []byte {
	return session.NamedKey(k.Space, k.Session, session.RecTextRepeats, k.Name)
}

func (k textKey) entries() []byte {
	return append(session.NamedKey(k.Space, k.Session, session.RecTextOp, k.Name), 0)
}

func (k textKey) Entry(number uint64) []byte {
	return binary.BigEndian.AppendUint64(k.entries(), number)
}

func (k textKey) Saved() []byte {
	return session.NamedKey(k.Space, k.Session, session.RecTextSaved, k.Name)
}

func (k textKey) Shown() []byte {
	return session.NamedKey(k.Space, k.Session, session.RecTextShown, k.Name)
}

// read reads a record of the text that must exist.
func (k textKey) read(r session.Reader, key []byte) ([]byte, error) {
	b, err := r.Get(key)
	switch {
	case err != nil:
		return nil, fmt.Errorf("read text %s: %w", k.Name, err)
	case b == nil:
		return nil, session.MissingError(key)
	}
	return b, nil
}

// textChain is a running hash, which proves that two lists of ops share a prefix.
type textChain [16]byte

// next returns the chain after the encoded op b.
func (c textChain) next(b []byte) textChain {
	h := sha256.New()
	h.Write(c[:])
	h.Write(b)
	var sum [sha256.Size]byte
	return textChain(h.Sum(sum[:0])[:len(c)])
}

// textHead is the head record of a text. The zero value is a text without ops.
type textHead struct {
	Ops      uint64 // in the list
	Saved    uint64 // of them, those that the saved document holds
	bytes    uint64 // of the saved document
	repeated bool   // some ops repeat each other
	disputed bool   // the saved document has conflicts
	cleared  uint64 // how many ops at the beginning of the list were cleared
	drops    uint64 // see [DropSaved]
	chain    textChain
}

// The flags in the first byte of a stored head.
const (
	flagRepeated = 1 << iota
	flagTallied  // the saved document has tallies; releases up to 0.7.0 saved none, so their documents are merged again
	flagDisputed
)

func textHeadAt(r session.Reader, k textKey) (textHead, error) {
	key := k.Head()
	b, err := r.Get(key)
	if err != nil {
		return textHead{}, fmt.Errorf("read text %s: %w", k.Name, err)
	}
	if b == nil {
		return textHead{}, nil
	}
	return decodeTextHead(key, b)
}

// shown reports whether the text has an edit that was not cleared.
func (h *textHead) shown() bool { return h.Ops > h.cleared }

func decodeTextHead(key, b []byte) (textHead, error) {
	p := session.Unpacker{Rest: b}
	flags := p.Byte()
	h := textHead{repeated: flags&flagRepeated != 0, disputed: flags&flagDisputed != 0, Ops: p.Uint(), Saved: p.Uint(), bytes: p.Uint()}
	copy(h.chain[:], p.Take(uint64(len(h.chain))))
	if len(p.Rest) > 0 {
		h.cleared, h.drops = p.Uint(), p.Uint()
	}
	if h.Saved > h.Ops || h.Ops == 0 {
		p.Fail()
	}
	if flags&flagTallied == 0 {
		h.Saved, h.bytes = 0, 0
	}
	return h, p.End(key)
}

func putTextHead(tx session.Tx, k textKey, h textHead) error {
	flags := flagRepeated*session.BoolNumber(h.repeated) | flagTallied*session.BoolNumber(h.Saved > 0) | flagDisputed*session.BoolNumber(h.disputed)
	b := append(make([]byte, 0, 48), byte(flags))
	for _, n := range []uint64{h.Ops, h.Saved, h.bytes} {
		b = binary.AppendUvarint(b, n)
	}
	b = append(b, h.chain[:]...)
	if h.cleared+h.drops > 0 {
		b = binary.AppendUvarint(binary.AppendUvarint(b, h.cleared), h.drops)
	}
	if err := tx.Put(k.Head(), b); err != nil {
		return fmt.Errorf("store text %s: %w", k.Name, err)
	}
	return nil
}

// textEntry is one op in the list and the chain behind it.
type textEntry struct {
	dot   vclock.Dot
	chain textChain
}

func textEntryAt(r session.Reader, k textKey, number uint64) (textEntry, error) {
	key := k.Entry(number)
	b, err := k.read(r, key)
	if err != nil {
		return textEntry{}, err
	}
	return decodeTextEntry(key, b)
}

func decodeTextEntry(key, b []byte) (textEntry, error) {
	p := session.Unpacker{Rest: b}
	e := textEntry{dot: p.Dot()}
	copy(e.chain[:], p.Take(uint64(len(e.chain))))
	return e, p.End(key)
}

// Names lists the texts of a session, sorted.
func Names(r session.Reader, space, sessionID string) ([]string, error) {
	prefix := session.NamedKey(space, sessionID, session.RecText, "")
	var names []string
	for e, err := range r.Scan(prefix, nil, false) {
		if err != nil {
			return nil, fmt.Errorf("scan session %s: %w", sessionID, err)
		}
		if h, err := decodeTextHead(e.Key, e.Value); err != nil {
			return nil, err
		} else if h.shown() {
			names = append(names, string(e.Key[len(prefix):]))
		}
	}
	return names, nil
}

// A text is saved again after textSaveOps ops, or more for a large text, so the bytes written per op do not grow with the text. A node
// that only receives ops must read the text to save it. So it waits twice as long, and tries once per interval.
const (
	textSaveOps   = 256
	textSaveBytes = 256     // saved bytes that one op may cost
	textSaveSteps = 1 << 20 // the most steps for one save; beyond that only a part is saved
)

func (h *textHead) pause() uint64 { return max(textSaveOps, h.bytes/textSaveBytes) }

func (h *textHead) due() bool { return h.Ops-h.Saved >= h.pause() }

func (h *textHead) overdue() bool {
	pending := h.Ops - h.Saved
	return pending >= 2*h.pause() && pending%h.pause() == 0
}

// repeatGroup lists the ops that several nodes wrote under one key, by rank. Only the first counts.
type repeatGroup []vclock.Dot

func repeatsAt(r session.Reader, k textKey) ([]repeatGroup, error) {
	key := k.Repeats()
	b, err := r.Get(key)
	if err != nil {
		return nil, fmt.Errorf("read twins of text %s: %w", k.Name, err)
	}
	p := session.Unpacker{Rest: b}
	var groups []repeatGroup
	for len(p.Rest) > 0 {
		var g repeatGroup
		for range p.Count() {
			g = append(g, p.Dot())
		}
		groups = append(groups, g)
	}
	return groups, p.End(key)
}

// listed returns the entries of a text with numbers above after.
func listed(r session.Reader, k textKey, after uint64, h textHead) ([]textEntry, error) {
	if after == h.Ops {
		return nil, nil
	}
	list := make([]textEntry, 0, min(h.Ops-after, 1024))
	for e, err := range r.Scan(k.entries(), k.Entry(after+1), false) {
		if err != nil {
			return nil, fmt.Errorf("scan text %s: %w", k.Name, err)
		}
		number := after + uint64(len(list)) + 1
		if number > h.Ops {
			break
		}
		if want := k.Entry(number); !bytes.Equal(e.Key, want) {
			return nil, session.MissingError(want)
		}
		entry, err := decodeTextEntry(e.Key, e.Value)
		if err != nil {
			return nil, err
		}
		list = append(list, entry)
	}
	if number := after + uint64(len(list)); number < h.Ops {
		return nil, session.MissingError(k.Entry(number + 1))
	}
	return list, nil
}
