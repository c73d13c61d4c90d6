// Package backup writes the store and the files of a running node as one stream,
// as of one commit, and makes a data directory of it again.
//
// The stream is a row of records, each with a checksum: a head that says what
// it is of, the entries of the store, the files, and an end that counts them. A
// stream without an end, or with records that are damaged, moved or missing, is
// refused. A node with a store_key encrypts the whole stream.
//
// The head has the version of each space, unless that makes it too large for
// one record. Such a backup is wide: a record for each space follows the head,
// and earlier releases refuse it. An [Index] reads both forms.
//
// An increment is such a stream too. In place of all entries it has the ops and
// files that an earlier backup lacks, and the trust records. A restore fills the
// store from the full backup, and then applies the ops of each increment.
//
// A directory that was restored counts as copied: its node goes on under a new
// origin, so that no number that others know is given out twice.
package backup
