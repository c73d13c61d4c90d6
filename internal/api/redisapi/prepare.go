package redisapi

import (
	"bytes"
	"encoding/json"

	"github.com/causeway-sync/causeway/internal/session"
)

// preparedSet is the JSON work of a SET. The connection does it before the transaction, in which all other writes of the
// node would wait for it. A command that is not prepared does the same work in the transaction.
type preparedSet struct {
	key, value []byte
	stored     json.RawMessage
	do         session.PatchContext
	parsed     *session.ParsedPatch // nil: nothing is prepared
}

const (
	maxPrepared    = 64 << 10 // bytes of keys and values in one batch
	preparedCopies = 4        // of a value: as JSON, in the patch, parsed, and as a leaf
	preparedBytes  = 2 << 10  // of a parsed patch, beside those
)

// sets reports whether p was prepared for this key and value.
func (p *preparedSet) sets(key, value []byte) bool {
	return p.parsed != nil && bytes.Equal(p.key, key) && bytes.Equal(p.value, value)
}

// prepareSets prepares the SET commands of a batch, as far as the client has memory for them. It returns how many bytes
// it has added to the meter.
func (b *batch) prepareSets(memory *meter) (counted int) {
	left := maxPrepared
	for i, r := range b.list {
		key, value, ok := r.keyAndValue()
		if !ok {
			continue
		}
		if left -= len(key) + len(value); left < 0 {
			break
		}
		stored, do := stringPatch(key, value, nil)
		parsed, err := session.ParsePatch(do.Patch)
		size := preparedBytes + preparedCopies*len(do.Patch)
		if err != nil || memory.add(size) != nil { // the command reports a bad patch, and can do without the memory
			break
		}
		if counted += size; b.prepared == nil {
			b.prepared = make([]preparedSet, len(b.list))
		}
		b.prepared[i] = preparedSet{key, value, stored, do, parsed}
	}
	return counted
}

// keyAndValue returns the arguments of a command that sets one string.
func (r request) keyAndValue() (key, value []byte, ok bool) {
	switch {
	case r.name == "set" && len(r.args) >= 2:
		return r.args[0], r.args[1], true
	case (r.name == "setex" || r.name == "psetex") && len(r.args) == 3:
		return r.args[0], r.args[2], true
	}
	return nil, nil, false
}
