// Package listing lists the sessions of a space, by activity, name or label. [List] returns one page. [Recent] keeps the most
// recently active sessions in memory, and [Transcripts] gives a search the sessions to look at.
package listing
