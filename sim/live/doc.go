// Package live carries out a scenario against real processes: edges, core nodes,
// JetStream and Badger of a causeway binary, judged by the checkers that judge
// the simulator.
//
// Every node is a process with its own directory. Every connection from an edge
// to a core node, and between core nodes, goes through a proxy in this process
// that delays, stalls, cuts and swallows its bytes. Processes are killed, asked to
// stop and frozen by signals; their directories are wiped, set back, copied and
// damaged. With Options.Netns each node lives in a network namespace of its own,
// and packet filters there make partitions and random loss of packets for real;
// that needs root.
//
// A plan may have regions. Their nodes reach each other through the same proxies, and the
// first core node makes the placements. That needs Linux, and does not go with Options.Netns.
//
// Time is real: a run takes as long as its plan, and no two runs are alike. What
// cannot be made with real processes (clocks that jump, a full disk, an fsync that
// fails) is refused by name before anything starts, or left out when asked to.
//
// A run leaves nothing behind: all processes are ended, directories and
// namespaces removed, also when ctx ends in the middle.
//
// A node must end by itself within 15 s of SIGTERM with exit code 0; one that ends unasked is a violation and is
// started again. One whose files were damaged may refuse to start and then gets an empty directory; the dead one
// is opened by an edge that works alone, and only ops that no other node has are excused. Loss and damage become
// stalls of 200 ms, doubled with each further loss; duplication, reordering and drift are left out, which the
// result says. netem is not used, because kernels for small virtual machines often lack it.
package live
