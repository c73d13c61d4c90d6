// Package dense tests the merge with very many short histories of one session. It has only test files.
//
// A few nodes in memory run the shipped write, ingest and sweep. After each step, the node that took the step must show
// what package spec computes from the ops that the node has applied. At the end all nodes sync, and further laws are
// checked. There is no network and no timer: the simulator tests those.
//
// A history is dense: it has one subject, such as a message or a set, and one way to remove it, so that its few
// requests meet each other. One history in 200 is long, and mixes all kinds of step.
//
// # Plans
//
// A plan is the text of a history, with one step on each line: a node, a kind of step, and perhaps an argument.
//
//	a open
//	sync
//	b say
//	a compact 1
//	a pull b
//
// A number picks a message, where 0 is the last one, or a variant of the step. requests_test.go has the requests of
// clients, and steps_test.go all other steps. A node may refuse a request, as it does before `open`: the trace shows that.
//
// A failed history is shrunk, and printed as a plan with a trace. Commit the plan with the fix, as a file in
// testdata/plans. Each run checks those plans by all laws. The plans in testdata/known show faults that are not mended
// yet, and must fail.
//
// # Commands
//
//	go test ./internal/session/dense                                  # the kept plans, and drawn histories
//	CAUSEWAY_DENSE=100000 go test ./internal/session/dense -run Drawn # so many drawn histories
//	go test ./internal/session/dense -v -run Kept/NAME                # one plan, with its trace
//	go test ./internal/session/dense -v -tags soak -run Mistakes      # it must find the seeded mistakes of the merge
//
// RAPID_SEED chooses the drawn histories.
package dense
