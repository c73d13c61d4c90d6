// Package sweep does the periodic work on a node's sessions: expiry, erasure by label, purging, retention and
// checkpoints. [Sweep.Do] lists the steps.
//
// The package also has the rule for when a node may free expired or replaced content; see freeing.go. [Settling] works
// out what an edge reports to the core for that rule.
//
// Forgetting takes two steps, an expiry and one retention period later the erasure, because a policy must not undo a
// concurrent write. A node that has the expiry refuses writes, and a node that lacks it has time to send what it took.
// A core node reads its streams before it forgets. Otherwise a node that was cut off for a year would erase sessions
// that went on elsewhere.
package sweep
