// Package disk holds what the store and its workarounds for Badger both need from the file system: allocating blocks,
// syncing directories, and the errors that tell a damaged file from a refusal of the operating system.
package disk
