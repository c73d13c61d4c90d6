// Package backlog tracks which ops the core's quorum has confirmed. Durability levels, the backlog in the status, and
// retirement all go by [Acks].
package backlog
