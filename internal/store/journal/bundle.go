package journal

import (
	"iter"

	"github.com/causeway-sync/causeway/internal/store/kv"
)

// bundleBytes is the size from which a bundle takes no further write.
const bundleBytes = 1 << 20

// Bundle encrypts the writes of a commit, with one call of seal for many of them. A bundle is a write without a key. Its
// value is what seal makes of the encoded writes. buffer is scratch memory, which Bundle keeps there for the next call.
func Bundle(writes iter.Seq[kv.Write], buffer *[]byte, seal func(index int, plain []byte) []byte) (bundles []kv.Write) {
	b := (*buffer)[:0]
	for w := range writes {
		if len(b) >= bundleBytes {
			bundles, b = append(bundles, kv.Write{Value: seal(len(bundles), b)}), b[:0]
		}
		b = appendWrite(b, w)
	}
	if cap(b) <= bufferMax {
		*buffer = b
	}
	return append(bundles, kv.Write{Value: seal(len(bundles), b)})
}

// Bundled reports whether the record was made by [Bundle].
func (r Record) Bundled() bool { return len(r.body) > 0 && r.body[0] == 0 }

// Unbundle returns the record with the writes that its bundles hold. open appends a bundle's plain bytes to dst.
func (r Record) Unbundle(open func(dst []byte, index int, sealed []byte) ([]byte, error)) (plain Record, err error) {
	plain = Record{Number: r.Number, body: make([]byte, 0, len(r.body))}
	index := 0
	for bundle := range r.Writes() {
		if plain.body, err = open(plain.body, index, bundle.Value); err != nil {
			return Record{}, err
		}
		index++
	}
	return plain, nil
}
