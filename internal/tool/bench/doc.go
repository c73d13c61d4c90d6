// Command bench measures causeway against the budgets of its design. Every
// line stands beside a reference that was measured in the same run, in turns
// with it, by the same client: absolute figures wander with the machine, the
// ratios do not.
//
//	go run ./internal/tool/bench            all lines, in about fifteen minutes
//	go run ./internal/tool/bench -only 1,3  some of them
//
// Nodes run as processes of their own, built stripped from this source; the
// client shares the processor with them. Results go to standard output, what
// is going on to standard error. A missed budget is no failure of the program.
//
// # Where the time goes
//
// The shares are those of processor profiles of the nodes.
//
// Append, 64 clients: net/http and its system calls take 30 %, the handler 25 %, making and applying the op 20 %, the
// journal and Badger 12 %. No single function but the system calls has more than 4 %. An op is three records (op, log
// slot, session head) where the bare handler writes one, and its answer is the whole message.
//
// Committer: half of its time it runs at 1.5 times the rate of the raw log. In the other half Badger takes a memtable,
// and the journal's syncs wait 1 to 3 ms for the disk or a processor.
//
// Edge to edge: four syncs follow one another (edge, stream, core store, edge) and take 1.1 ms. The other 1.2 ms are
// spread over the steps between them, none above 0.2 ms.
//
// Core ingest and catch-up: three core stores apply every op, on the two processors that also run the client. Badger
// takes 35 %, applying 28 %, the journal and its memtable 8 %.
//
// One op a frame: the stream takes 36 %, half of it in one fsync for each frame. An atomic batch of JetStream has one
// fsync for all its frames, but it is staged in files of its own: below 32 frames it is no faster. With pack_frames
// the stream takes 5 %. Three core nodes share the two processors of the benchmark, and each applies every op.
//
// Append over WebSocket: the processor time is that of an append over HTTP, 100 µs. The goal allows 50 µs with the client.
//
// One op to 1,000 edges: half of the time is what the NATS server needs to write any message to 1,000 connections. The
// rest is mostly each edge's own delivery and its credit.
//
// # What would be faster
//
// Append: allocating takes 13 %, spread over all layers. Profile-guided optimization gains nothing. The rate of the bare
// handler needs an op that is one record, and a server without net/http.
//
// Committer: each value is written twice, to the journal and to Badger. The journal would have to be the value log.
//
// Edge to edge: core nodes and edges would have to pass an op on before their own sync.
//
// Core ingest: a machine for each core node.
//
// One op to many edges: one message for all edges of a space, without credit, and edges spread over more core nodes.
//
// A new edge in a space of 36,500 origins: a tenth of it fits the memtables, and this size is read from Badger. A part
// of the time grows faster than the ops: the core walks all heads in memory for each delivery, an edge for each question to a
// neighbour, and an edge keeps its feeds in one sorted slice. An index by arrival would spare the core its walk, and
// cost each op one more record.
//
// A replay of events by writers who all came between two checkpoints: each event id names all before it. Ids would have
// to name only the ops that nothing follows.
//
// # What the references leave out
//
// The committer waits a moment for the callers it just answered and the raw log does not, which flatters the
// committer. Append is measured at an edge without a core; raw JetStream figures come from an extra stream on the
// core's own servers.
package main
