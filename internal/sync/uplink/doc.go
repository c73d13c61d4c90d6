// Package uplink keeps a node in step with the core. It steps [protocol.Edge], has its [Host] do what the machine asks
// for, and decides what follows from the outcome. Edges, core nodes and the simulator all run it.
//
// [Uplink] itself publishes the node's writes, commits deliveries, heals forks and gives up lost ops. It also runs four
// parts. [Availability] holds a client's request until its space or session is here. The packages guests, neighbours
// and refill have the other three.
//
// One goroutine at a time calls an uplink and its parts. No call waits for work: the outcome comes with a later call.
//
// What the machine is told must be true of the store. So the order is always: commit, then tell the machine of the new
// heads, then give it the inputs that depend on them.
package uplink
