// Package migrate brings data that earlier releases stored up to date. Each such repair is a numbered migration with
// files of its own. The record n/migrations holds the numbers of those that have finished, so each one runs once.
//
// A migration runs again in three cases:
//   - It did not finish, because the process ended or a record was damaged. So it must be safe to repeat.
//   - The node went back to a version that does not have it, and that version wrote.
//   - Its marker is gone. Migrations 1 to 4 also keep markers, such as n/labels, because released versions read and
//     delete those. Where marker and record differ, the marker is right.
//
// To add a migration, append it to the list below with the next number. It needs no marker. Never reuse a number.
//
// A migration works in batches, so that its memory does not grow with the store: see [changeSessions] and [eachBatch].
// This package does no IO, so the simulator runs [AtStart] as a node does.
package migrate

import "github.com/causeway-sync/causeway/internal/session"

// all lists the migrations. Those of the start run in this order, and then those of the background.
var all = list{
	{number: 1, name: "merge sessions by the present rules", atStart: mergeAgain, marked: mergedAlike},
	{number: 2, name: "index sessions by label", atStart: indexLabels, marked: session.HasLabels},
	{number: 3, name: "index sessions by name", atStart: indexNames, marked: hasNames},
	{number: 4, name: "audit the data of release 0.1.0", inBackground: audit, marked: audited},
	{number: 5, name: "note the bytes of earlier erasures", atStart: noteRemains},
	{number: erasuresNumber, name: "index erasures", inBackground: indexErasures},
	{number: filesNumber, name: "index the ops that name files", inBackground: indexFiles},
	{number: 8, name: "apply the redacted messages that came emptied", inBackground: applyBlanked},
	{number: 9, name: "index the further names of persons", atStart: indexFurtherNames},
	{number: 10, name: "note the text of earlier redactions", inBackground: noteRedacted},
	{number: 11, name: "index the names of later askers", atStart: indexAskers},
	{number: uploadsNumber, name: "record the uploads that wait", inBackground: recordUploads},
	{number: partsNumber, name: "index what erasures by label have caused", inBackground: indexParts},
	{number: 14, name: "complete the heads of sessions", atStart: completeHeads},
	{number: 15, name: "note the values that were replaced", inBackground: noteReplacedValues},
	{number: 16, name: "mark the store as upgraded", atStart: markUpgraded},
	{number: 17, name: "list messages behind what their authors had seen", atStart: listMessages},
	{number: 18, name: "take away the labels that came back", atStart: judgeDefaults},
	{number: 19, name: "note the content that was only hidden", inBackground: noteRedacted},
	{number: 20, name: "index pinned messages", inBackground: indexPins},
	{number: 21, name: "mark the conflicts of sessions", atStart: markConflicts},
	{number: 22, name: "mend the order of messages", atStart: listMessages},
	{number: 23, name: "mend the index of conflicts", atStart: recheckConflicts},
}

type list []migration

// migration is one repair of stored data. It has either atStart or inBackground.
type migration struct {
	number uint64
	name   string
	// atStart runs before the node writes anything else or serves clients.
	atStart func(Update) error
	// inBackground runs while the node serves clients.
	inBackground func(Host) error
	// marked reports whether the migration's marker says that it has finished. It is nil if there is no marker.
	marked func(session.Reader) (bool, error)
}
