// Package memstore is the store as the simulator has it: in memory, single
// threaded, deterministic, and with a disk that fails on command.
//
// It keeps the contract of package store: atomic transactions, reads that give
// the bytes written or an error, a commit number and a high-water mark. When
// the power is cut, which record rots, when the disk is full and when an fsync fails
// is decided by the caller, with a generator that the caller hands in.
//
// Commits become durable through package journal, the code that ships, on two simulated files. A map stands in for
// Badger, and lags behind the journal as Badger does. A crash tears the write that was under way and takes from the map
// what it had not stored yet. The journal's recovery then has to bring back every commit that was answered.
package memstore
