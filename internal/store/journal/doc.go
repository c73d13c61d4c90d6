// Package journal keeps the latest commits of a store on disk until the database behind it has
// them. A commit is one record, written and synced at once, so that a caller waits for one
// sync of a file whose blocks and size do not change.
//
// There are two files, written in turn: [Journal.Turn] begins the other one when the database has
// all that is in it. A record is found again by its place and its number: the first one of a file
// lies at its start, each further one behind the one before it, and has the next number. What is
// left of earlier turns has lower numbers.
//
// A record, in little-endian order, padded with zeros to a multiple of 8 bytes:
//
//	4 bytes  CRC-32C of the salt and the next 16 bytes
//	4 bytes  CRC-32C of the writes
//	4 bytes  length of the writes, or all ones if that is 4 GiB - 1 or more
//	8 bytes  number of the commit
//	8 bytes  length of the writes, only if it did not fit above
//	writes   for each: length of the key << 1 | deleted, key, and unless it is deleted length of the
//	         value, value; the lengths as unsigned varints
//
// An encrypted store writes bundles in the place of the writes; see [Bundle].
//
// A long record is written in pieces, each of them synced, and its head last.
//
// The salt is secret and new each time the store is opened. So what a user wrote cannot pass for a
// record, nor can a record of an earlier opening.
//
// The package does no IO: files are given to it, so that tests can cut the power at any moment.
package journal
