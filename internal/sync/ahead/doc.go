// Package ahead holds sessions that came ahead of the rest of their spaces. Package uplink decides when one is fetched
// and when it is dropped.
//
// An edge takes the feeds of a space from their beginnings, which takes long where much was written. A client that
// asks for a session meanwhile gets it at once: its ops are fetched by themselves and applied to records in memory,
// which lie over those of the store. A write to the session goes into the edge's own feed in the store, as always.
// There it waits for the ops that it depends on, like any op that comes too early.
//
// The store is the only truth about what the edge wrote: a session in memory learns of a write by reading the store
// ([Session.CatchUp]). So writes need no lock, and losing the memory loses nothing.
//
// The package does no IO. The values are immutable: a change gives another one.
//
// A session is fetched ahead if the edge is 2,000 changes behind, or if the session has not arrived after a second.
package ahead
