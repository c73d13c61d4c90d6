// Package sim runs whole clusters of causeway in virtual time, from one seed.
//
// This package and those below it are not meant for applications; see docs/reference/go-packages.md.
//
// It drives the very machines, session code and store logic that edge and core
// ship, over a simulated network, JetStream, disks and clocks. One event runs at
// a time, and there is no wall clock: the same plan and seed give the same trace,
// byte for byte. Blocking code, such as a write, runs as a coroutine; see task.go.
//
// A run has two phases. In the first, faults come and go while clients write
// and read. Then everything but a chosen set is healed, and all healed nodes
// must agree within a bound. Checkers that see only requests, answers and reads
// judge the outcome (package check); what the world itself can see beyond that,
// such as an outbox that is released too early, it reports as it happens.
//
// This package has the world: nodes, network, streams, disks, faults, and the oracles that look at several of them. It
// also reduces a failing plan to a small one; see minimize.go.
// The packages plan, generate and ledger have plans, their generation and the allowed losses.
//
// The page sim/model.md says what stands in for the network, JetStream, disks and clocks, what a seed
// draws, what is checked and what is not.
package sim
