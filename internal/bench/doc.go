// Command bench measures causeway against the budgets of its design. Every
// line stands beside a reference that was measured in the same run, in turns
// with it, by the same client: absolute figures wander with the machine, the
// ratios do not.
//
//	go run ./internal/bench            all lines, in about ten minutes
//	go run ./internal/bench -only 1,3  some of them
//
// Nodes run as processes of their own, built stripped from this source; the
// client shares the processor with them. Results go to standard output, what
// is going on to standard error. A missed budget is no failure of the program.
//
// # Where the time goes
//
// The shares are those of processor profiles of the nodes.
//
// Append, 64 clients: net/http and its system calls take 28 %, the handler 28 %, making and applying the op 24 %, the
// journal and Badger 13 %. No single function but the system calls has more than 4 %. An op is three records (op, log
// slot, session head) where the bare handler writes one, and its answer is the whole message.
//
// Edge to edge: four durable steps follow one another (edge, stream, core store, edge).
//
// Core ingest and catch-up: three core stores apply every op, on the two processors that also run the client. Badger
// takes 35 %, applying 28 %, the journal and its memtable 8 %.
//
// One op a frame: the stream takes 36 %, half of it in one fsync for each frame. An atomic batch of JetStream has one
// fsync for all its frames, but it is staged in files of its own: below 32 frames it is no faster. With pack_frames
// the stream takes 5 %. Three core nodes share the two processors of the benchmark, and each applies every op.
//
// The committer waits a moment for the callers it just answered and the raw log does not, which flatters the
// committer. Append is measured at an edge without a core; raw JetStream figures come from an extra stream on the
// core's own servers.
package main
