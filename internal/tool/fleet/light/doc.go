// Package light plays shops that cost so little that one process runs thousands of them.
//
// A light [Edge] has the real link with its certificate, the real pilot, the real sync machine and the real exchange of trust
// records. It reports to the core, with a statement about erasures. So a core node cannot tell it from an edge that writes
// one space and reads [FleetSpace]. It keeps the first in a [History], and the second in a real replica in memory.
//
// It has no API, no files and no clock sync. It writes all sessions of its space, gives them no labels, and never forks. Of other
// nodes it takes only requests to erase a label there. Any other op of another node, or a fork, ends its run with an error.
package light
