package session

import (
	lru "github.com/hashicorp/golang-lru/v2"

	"github.com/causeway-sync/causeway/vclock"
)

// Decoding a list of 36,500 origins takes milliseconds, and each op of its session needs the list. So the process keeps
// the wide lists that it decoded last. Each is named by the hash of its content, and a reader first finds that name in its
// own transaction. So a kept list is the one that the reader would have decoded, in any store and after any rollback.
var (
	decodedSettled = newDecoded[sessionName, *settled](32)
	decodedParts   = newDecoded[partName, Checkpoint](64)
	decodedWholes  = newDecoded[checkpointName, vclock.Vector](16)
)

// leastDecoded is the number of origins from which a list is kept. Shorter ones are decoded each time.
const leastDecoded = 256

type sessionName struct{ space, session string }

type checkpointName struct {
	space string
	id    CheckpointID
}

// partName has the op of a checkpoint too, since the id does not cover the time at which it was written.
type partName struct {
	checkpointName
	op vclock.Dot
}

// decoded is an LRU cache. It is safe for concurrent use.
type decoded[K comparable, V any] struct{ cache *lru.Cache[K, V] }

func newDecoded[K comparable, V any](size int) decoded[K, V] {
	cache, err := lru.New[K, V](size)
	if err != nil {
		panic(err) // the size is not positive
	}
	return decoded[K, V]{cache}
}

func (d decoded[K, V]) get(key K) (V, bool) { return d.cache.Get(key) }

// put caches a value if it has at least leastDecoded origins.
func (d decoded[K, V]) put(key K, v V, origins int) {
	if origins >= leastDecoded {
		d.cache.Add(key, v)
	}
}
