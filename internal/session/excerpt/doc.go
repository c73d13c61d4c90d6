// Package excerpt decides what an export has: which sessions a label covers, which part of a session belongs to the label's
// person, and which messages lie in a range of dates. It also makes the flat format of an export, which has a [Row] for
// each message, as CSV or JSON lines. An export by a label has rows for the rest of each session too.
//
// An export by a label has what an erasure by that label would take, so [Find] and [ForLabel] ask package erase. They differ
// from an erasure in two cases. If the application has named a person the owner of a session in which others have asked too,
// her erasure takes the whole session, but her export lacks the others' turns. And her export only names a session
// that has the [MixedLabel].
//
// The package is pure.
package excerpt
