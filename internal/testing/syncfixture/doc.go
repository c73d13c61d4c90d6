// Package syncfixture has nodes in memory for the tests of the sync packages. A [Peer] writes and ingests ops, and a [Host]
// records what a loop asks of it.
package syncfixture
