// Package link is a node's NATS connection to the core: it comes and goes, and leads to the
// core node that answers best.
//
// Whether a connection is dead is asked of the kernel on Linux. Elsewhere only unanswered pings tell, and a
// message must get through within 3 s.
package link
