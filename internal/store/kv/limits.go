package kv

// Updates of a store.
const (
	MaxGroupOps = 512  // that share one commit, unless the store is configured otherwise
	MaxWaiting  = 1024 // that wait for a commit; whoever has more of them waits
)

// MaxCommitBytes bounds the [Size.Memory] of an ordinary transaction. A bulk transaction has no such limit.
const MaxCommitBytes = 64 << 20

// entryBytes is about what an entry takes in memory beside its key and value, and more than it takes in the journal.
const entryBytes = 128

// Memory is about what a commit of this size takes in memory until the database has it.
func (s Size) Memory() int64 { return int64(s.Payload) + int64(s.Entries)*entryBytes }
