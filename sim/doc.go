// Package sim runs whole clusters of causeway in virtual time, from one seed.
//
// It drives the very machines, session code and store logic that edge and core
// ship, over a simulated network, JetStream, disks and clocks. One goroutine,
// no wall clock: the same plan and seed give the same trace, byte for byte.
//
// A run has two phases. In the first, faults come and go while clients write
// and read. Then everything but a chosen set is healed, and all healed nodes
// must agree within a bound. Checkers that see only requests, answers and reads
// judge the outcome (package check); what the world itself can see beyond that,
// such as an outbox that is released too early, it reports as it happens.
//
// # What stands in for the shells
//
// Network: delay, jitter, bandwidth, cuts in one or both directions, clogs, flapping. It behaves like TCP unless a
// plan wants whole messages: loss and damage cost time, order is kept, and a connection through which nothing
// comes is given up after 4 s.
//
// Identities: an edge has the rights for default, its spaces and those of the calls at it, with guests for all.
// The core node that it is connected to judges what it says and cuts who is revoked. Revocations go from core node
// to core node directly, not by a stream; frames carry no signature.
//
// JetStream: a copy at each core node, a leader, which steps down after 10 s without a quorum, elections of 4 to 9
// s, publications that fail at once while nobody leads, lost acknowledgements, the window of message ids, the
// check of the expected sequence, copies that lose messages in silence or are cut short, streams that are made
// again, ordered consumers that read from any copy. Full, failed and clogged servers have no vote; slow disks hold
// the quorum up.
//
// Disks: one fsync for all that waits; a crash keeps any part of what was under way; lost commits, full, slow and
// failing disks, flipped bits, older copies and clones, noticed or not. Clocks: wall clocks drift, step and are
// years wrong; monotonic ones stop in suspend.
//
// # What is drawn
//
// Each seed draws a cluster, a workload and a mix of faults, most kinds of which are absent in one run (swarm
// testing). Half of the seeds have a focus beside that, one thing that goes wrong again and again; in calm ones
// nothing goes wrong, and then nothing may be lost, asked for or given up either. In a quarter of the plans the
// edges stand at one site, or at two; in three quarters they fetch sessions ahead of their spaces. Plans in which a promise was once broken are in testdata/found, seeds in
// testdata/seeds.txt; tests run both.
//
// # What the world itself checks
//
// Beside package check, at the moment it happens: an outbox is released only where enough core stores hold the
// same chain; level core is answered only when a majority has the op; no machine refuses its own driver or another
// node; forks are kept as evidence and fenced; no more is delivered than there is credit for, and nothing twice
// over one attachment; what goes up again is no duplicate to the stream; what fails leaves nothing in the store;
// what is made again after a fork says what it said; positions in streams do not run ahead; sessions expire only
// when they are idle; true time is within the bound of clocks that are vouched for; erased values are on no disk
// in the end; late writes are kept by somebody; the records of each store fit together; nobody gets what it may
// not have.
//
// # What is not seen
//
// Four things pass without a violation: that an edge shows less of what others wrote after it dropped a session that
// had come ahead of its space; what two nodes of one name, or a store put back unnoticed, show until the
// fork is found, and what a node shows of an erased session while its emptied changes still wait; a change that waits
// for ever for one that a fork took away, and so keeps its content when its session is erased; sessions that a node
// with a fast clock expires too early. Admission control is not simulated: nothing bounds the writes of clients that
// wait for the disk.
package sim
