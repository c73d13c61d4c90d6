// Package backups takes backups from a node and restores them, for causeway backup, restore and unerase.
//
// [Take] stores a backup in a file or a stream. It never deletes a backup that has writes which the newer backups lack.
// A [Chain] is a full backup with its increments. It can be checked, restored into a data directory, or served for reading.
//
// Package internal/backup has the format of a backup. This package prints nothing. Names and notes in its results come from
// files and nodes, so the caller makes them safe for a terminal.
package backups
