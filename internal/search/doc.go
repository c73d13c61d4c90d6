// Package search finds text in the messages of a space. It does no IO; docs/develop/search.md describes it for users.
//
// A session has search records: chunks with the folded text of its log, from the first slot on and without gaps. A
// search reads the chunks, and then the slots behind them directly, with the earlier messages that those have changed. So
// a write does nothing for the search, and the records only make a search faster: its answer is the same without them.
package search
