// Package store keeps a node's data on disk behind [session.Tx]. Badger does
// the storing; this package decides what may be believed of it. The workarounds
// that Badger needs are in package badgerdb.
//
// Contract with the caller:
//   - [Store.Update] returns nil only after the write is durable. Many callers
//     share one fsync: one goroutine, [Store.Run], owns all writes.
//   - A read gives the bytes that were written, or an error. Every value has an
//     envelope whose checksum covers its key, verified on every read.
//   - A store that lost acknowledged commits says so ([Store.Lost]): a file
//     beside Badger (the high-water file) remembers how far commits have come.
//   - A directory that was copied or restored says so ([Store.Identity]).
//   - Damage that Badger would skip, truncate or die of is looked for before
//     Badger is started. [Open] then returns a [*disk.DamageError].
//   - Damage never passes for absence. The bytes of a table are verified whenever a read or a merge relies on them, and
//     are repaired in place. If that is impossible, the store fails with a [*disk.DamageError].
//   - A deleted record stays deleted, although Badger's collector can bring it back.
//   - After [Store.Compact], no file holds the selected records that were deleted or replaced before.
//   - Values of the value log are compressed before they get their envelope. The journal has them as they are.
//   - With [Options.Keys], values are encrypted in Badger and in the journal. Keys are not, in Badger.
//   - After a failed fsync nothing is written any more ([ErrFailed]).
//
// Group commit: all waiting writes go into one transaction. The committer lingers at most twice as long as the last
// commit took for the writers that it has just answered, and is woken for several of them at a time. While a group is
// committed the next one runs on top of what that one wrote; if the commit fails, all are told so and the next group
// runs again without it. A write that fails is rolled back alone.
package store
