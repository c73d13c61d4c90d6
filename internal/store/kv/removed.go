package kv

// Removed names records whose deleted and replaced versions must leave the disk.
type Removed struct {
	// Prefixes begin their keys. A compaction finds keys and small values by these.
	Prefixes [][]byte
	// Owner is whom they belong to, or empty. A compaction finds large values by their owner.
	Owner string
}
