// Package transfer exports and imports sessions. [CopyOf] reads a session with the author and time of each item. [Import] writes
// the items of such a copy that a session lacks, so importing a file twice changes nothing.
package transfer
