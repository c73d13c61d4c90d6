// Command bench measures causeway. Run it in the root of the module; docs/BENCHMARKS.md describes the method.
//
//	go run ./internal/tool/bench                    the comparison with Redis and PostgreSQL
//	go run ./internal/tool/bench -write             the same, written into the manual
//	go run ./internal/tool/bench -only turn -quick  one part of it, in one short round
//	go run ./internal/tool/bench -only 19,22        some of the lines for sizing
//
// Servers run as processes of their own, and the clients share the processors with them. Results go to standard
// output, progress to standard error. A missed budget is no failure of the program. A wrong answer is one.
//
// # The comparison
//
// A part (parts.go) starts systems (systems.go) and measures trials (trial.go) in alternating rounds. A trial repeats
// a step, such as a turn, through a talker (talks.go), of which each protocol has one. The results make a report
// (report.go), which -write puts into the manual (pages.go).
//
// # Where the time of the lines goes
//
// Edge to edge: four syncs follow one another (edge, stream, core store, edge) and take 1.1 ms. The rest is spread
// over the steps between them, none above 0.2 ms.
//
// Catch-up: three core stores apply every op, on the two processors that also run the edge.
//
// One op a frame: the stream takes 36 %, half of it in one fsync for each frame. An atomic batch of JetStream has one
// fsync for all its frames, but it is staged in files of its own: below 32 frames it is no faster. With pack_frames
// the stream takes 5 %.
//
// One op to 1,000 edges: half of the time is what the NATS server needs to write any message to 1,000 connections. The
// rest is mostly each edge's own delivery and its credit.
package main
