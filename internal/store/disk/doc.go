// Package disk holds what the store, its workarounds for Badger and the commands need from the file system: allocating blocks,
// writing files durably, and the errors that tell a damaged file from a refusal of the operating system.
//
// A [Trial] runs on scratch files, and checks that this build works with its version of Badger or nats-server.
package disk
