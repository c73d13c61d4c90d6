// Command bench measures causeway; docs/reference/benchmarks.md has the results, and README.md the methods.
// It is a module of its own, so that users of causeway do not require its database driver and its charts. Run it in the
// root of the repository:
//
//	make bench                           the comparison with CouchDB, NATS, LiteLLM, Redis and PostgreSQL
//	make bench ARGS=-write               the same, written into the manual
//	make bench ARGS='-only alone'        one part of it
//	make bench ARGS='-only fleet,idle'   some of the benchmarks for sizing
//
// Servers run as processes of their own, and the clients share the processors with them. Results go to standard
// output, progress to standard error. The program fails for a wrong answer, and never for a slow one.
//
// # The comparison
//
// A part (parts.go) starts systems (systems.go) and measures trials (trial.go) in alternating rounds. A trial repeats
// a step, such as a turn, through a talker (talks.go), of which each protocol has one. The results make a report
// (report.go), which -write puts into the manual (pages.go).
//
// The part "sync" (sync.go) measures pairs of an edge and its core (pair.go). Each system's pair has a file of its own.
//
// The part "answers" (answers.go) streams the answers of a scripted model through gateways to chat clients (chat.go).
//
// The part "lasting" (lasting.go) measures the turn. It takes no medians, which would drop the rare merges of tables: each
// contender (contender.go) goes through all its sessions in whole cycles, and all that it has spent is divided by its turns.
package main
