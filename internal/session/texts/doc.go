// Package texts keeps the shared texts of a session. An [Editor] turns a client's edits into the body of an op, [Apply] stores an
// edit, and [ReadText] returns the merged text. Package conflict/text does the merging.
//
// An edit carries plain positions in the text of the ops that its vector covers. Event numbers and parents follow from the
// ops before it, so a keystroke adds 22 bytes. A node writes an edit of an older version as an edit of the present text, so a
// client's base never travels.
//
// An edit also states a tally of the events that it was made on. If its causes give another tally, because one was lost or
// replaced, the edit is listed as a conflict and not applied; see basis.go.
//
// Applying an edit only lists it, so the cost of an expensive history falls on its readers. A read merges for about 0.1 s and
// keeps the result; the client asks again for the rest.
//
// A [Cache] keeps opened texts in memory. An opened text is valid while the stored list begins with its ops, which a chain of
// hashes proves. So a transaction that was rolled back does no harm.
//
// If two ops have the same idempotency key and the same edits, the op with the later stamp is withdrawn. Words that somebody
// deleted from the withdrawn op are hidden in the other op too; see repeat.go.
package texts
