// Package backup writes the store and the files of a running node as one stream,
// as of one commit, and makes a data directory of it again.
//
// The stream is a row of records, each with a checksum: a head that says what
// it is of, the entries of the store, the files, and an end that counts them. A
// stream without an end, or with records that are damaged, moved or missing, is
// refused. A node with a store_key encrypts the whole stream.
//
// A directory that was restored counts as copied: its node goes on under a new
// origin, so that no number that others know is given out twice.
package backup
