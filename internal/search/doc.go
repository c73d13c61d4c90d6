// Package search finds text in the messages of a space. It does no IO; docs/develop/search.md describes it for users.
//
// A session has search records: chunks with the folded text of its log, from the first slot on and without gaps. A
// search reads the chunks, and then the slots behind them directly, with the earlier messages that those have changed. So
// a write does nothing for the search, and the records only make a search faster: its answer is the same without them.
//
// A record has the whole text, packed as words; see words.go. A filter of n-grams would be smaller. But scores need the count of
// each term in each message, so a search for a common word would have to read all messages, which takes tens of times as long.
// zstd gives about the same size, but a search for a rare word would have to unpack every record.
package search
