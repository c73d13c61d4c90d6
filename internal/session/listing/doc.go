// Package listing lists the sessions of a space, by activity, name or label. [List] returns one page. [Recent] keeps the most
// recently active sessions in memory, and [Transcripts] gives a search the sessions to look at.
//
// A session that nobody writes to can appear on two pages if about 4,000 origins have written since the space's last checkpoint.
package listing
