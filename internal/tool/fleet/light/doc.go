// Package light plays shops that cost so little that one process runs thousands of them.
//
// A light [Edge] has the real link with its certificate, the real pilot and the real sync machine, and it reports to the
// core. So a core node cannot tell it from an edge of one space. It keeps its ops in memory, in a [History].
//
// It has no API, no files and no clock sync, and does not ask for trust records. It is the only writer of its space, and
// never forks. An op of another node, or a fork, ends its run with an error.
package light
