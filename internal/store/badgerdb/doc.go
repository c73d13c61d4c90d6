// Package badgerdb opens Badger for package store, and holds the workarounds that Badger needs.
//
// # Other versions of the modules
//
// The workarounds use private parts of Badger, ristretto and x/sys. [Open] accepts any versions of these modules that
// pass a trial on a scratch database (trial.go). The trial cannot make a disk fail, so for the messages of entry 3 a
// test reads Badger's source. docs/internals/dependencies.md says how to update a module.
//
// # Removing bytes
//
// A [Drop] takes keys out of the tables with Badger's DropPrefix (stale.go, drop.go). A [ValueSearch] then finds the files
// of the value log that had their values, and the collector rewrites those files (owners.go). Where a file has only a
// few of the values, they can be overwritten in place instead (blank.go).
//
// # The workarounds
//
// Each entry names what Badger does, what this package does about it, and the tests that fail if that stops working.
// Tests with the prefix "store." are in the parent package, because they need a whole store.
//
//  1. Hook into mmap (maps_linux.go). Badger has no callback for the files that it makes. It maps all of them through
//     ristretto and unix.Mmap, so a go:linkname replaces the function in the private variable mapper of x/sys. This
//     affects the whole process, but maps of other files pass unchanged. On macOS there is no hook, so entry 2 does
//     not apply there. Tests: TestMapsThatPassByTheHookAreRefused, TestFilesAreFoundWithoutProc.
//
//  2. Blocks and names of new files (room.go). Badger writes to sparse files through maps, so a full disk ends the
//     process with SIGBUS. It does not sync the directory for each new file, so a power cut can take the file. It also
//     drops the error of a compaction that cannot make a table. The hook allocates the blocks, syncs the directory, and
//     waits while there is no room. While Badger is being opened the hook panics instead, because Badger would hang over
//     an error. Tests: TestNamesOfNewFilesAreSynced, store.TestStoreOnFullDisk, store.TestNoInodes, store.TestOpenOnFullDisk.
//
//  3. Errors that are only logged (badger.go). Badger logs a failed sync, flush or compaction and goes on. The logger
//     recognises these messages and stops the store's writes. Tests: TestBadgerSourceHasWhatWeRelyOn, store.TestFailedCommit.
//
//  4. Deleted records that come back (tombstones.go). Badger's collector of the value log can move a deleted value above
//     its tombstone. So the tombstones are written again before and after each file is collected.
//     Test: store.TestCollectionKeepsRecordsDeleted.
//
//  5. Panic through the logger (collect.go, discard.go). Entries 2 and 4 have to know which file the collector will
//     rewrite, but Badger picks the file itself. This package predicts the choice from Badger's statistics. If Badger
//     logs that it begins with another file, the logger panics, and [DB.Rewrite] recovers.
//     Tests: store.TestOnlyThePreparedFileIsRewritten, TestBadgerSourceHasWhatWeRelyOn.
//
//  6. 32-bit processes (narrow.go, addresses.go). There ristretto's allocator hands out its first buffer twice, which
//     damages tables. Options keep each table within that buffer. Badger also maps all its files, so [AddressGauge] lets the
//     store refuse writes before the addresses run out. Tests: TestNarrowTablesFitTheFirstBuffer, and all tests of the
//     store with GOARCH=386.
//
//  7. Damage at the start (probe.go, badgerfile.go). Badger skips a damaged table, cuts a log off at a damaged entry, or
//     exits the process. So this package reads Badger's files first, and refuses those that it cannot repair. Tests: store.TestBitFlips,
//     store.TestTruncation, store.TestEmptyFileIsNoDamage.
//
//  8. Damaged blocks (tablecheck.go). Badger takes the keys of a damaged block for absent, and a merge of tables drops
//     them for good. So blocks are verified whenever a read or a merge relies on them, and repaired from parity files. This
//     package predicts the tables of each merge from Badger's levels, and Badger's log tells the steps of the merge.
//     Tests: store.TestDamagedTableIsRepaired, TestEachMergedTableIsVerified, TestDamageDuringMergeLosesNothing.
//
//  9. A compactor that waits (compactors.go). Entries 6 and 8 need a single compactor, which starts after Badger has opened.
//     Badger has no function for that, so a go:linkname calls its private one.
//     Tests: TestCompactorsRestAndWake, TestBadgerSourceHasWhatWeRelyOn.
//
//  10. Small files (smallfiles.go). Badger begins a value log file at each start and keeps all of them open. This package
//     edits Badger's statistics so that the collector merges them. Test: store.TestRestartsLeaveFewFiles.
//
//  11. Unreadable values (valuefile.go). Badger's collector would lose all values behind an unreadable one. This package
//     overwrites that one first. Test: store.TestDamagedValueCostsOneRecord.
//
// Three precautions stay in package store, because they are part of its own reads and writes: it recovers from
// Badger's panics, it reads values without Badger's prefetching, and it locks the directory itself.
package badgerdb
