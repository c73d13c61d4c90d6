// Package erasure decides which nodes have finished an erasure. It does no IO.
//
// A [Log] has the erasures of a space as one store holds them, and says which of them that node has finished. An edge sums
// its logs up in a [Statement], which it sends to the core nodes when it changes. Each core node keeps an [Edge] with the
// last statement of each edge. For a report, all core nodes are asked ([Ask]); each judges itself and its edges ([Judge]),
// and the answers are merged ([Merge]).
//
// "Finished" follows from dots and chains alone. A clock only decides which of two runs of an edge was heard later.
//
// A statement has a mark for each feed with a finished erasure, so it grows with those feeds and not with the
// erasures. Each report of an edge has the statement's hash. If a core node holds a statement with another hash, it
// drops that statement, and asks for the new one by an empty NodeReport.
//
// A node counts the receipt for an asker's turns as finished after a compaction that began when the redacted ops were
// empty.
package erasure
