// Package ahead keeps sessions that came ahead of the rest of their spaces.
//
// An edge takes the feeds of a space from their beginnings, which takes long where much
// was written. Somebody who asks for a session meanwhile gets it at once: its ops are
// fetched by themselves, and applied to records that lie in memory, over those of the
// store. What is written to it goes into the edge's own feed in the store as ever. There
// it waits for the ops that it depends on, like any op that comes too early. When the
// store has the session too, its records count again.
//
// The package does no IO. The values are immutable: a change gives another one.
package ahead
