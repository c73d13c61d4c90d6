// Package purge removes the records of erased sessions ([Step]) and of deleted spaces ([Deletion]), in batches. It
// leaves a [Note] until a compaction has removed their bytes from the disk.
package purge
