// Package disk holds what the store, its workarounds for Badger and the commands need from the file system: allocating blocks,
// writing files durably, and the errors that tell a damaged file from a refusal of the operating system.
package disk
