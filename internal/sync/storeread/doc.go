// Package storeread has helpers for reads that may meet a damaged record.
//
// In all sync packages, an error that wraps [session.ErrCorrupt] names a record to repair. A function that can go on
// without the record returns that error separately, as damage; see [SplitDamage].
package storeread
