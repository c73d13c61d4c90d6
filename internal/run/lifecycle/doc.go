// Package lifecycle runs the long-lived parts of a node together: when one ends, all end, and nobody leaves before
// the last.
//
// It is also the one home of periodic work. A chore uses [Every], [Ticks] or [Pause], which wake all chores of a node
// at the same moment. Work that an event can trigger waits for a [Bell]. A timer whose random phase protects the core
// from a whole fleet uses [Sleep].
//
// [Reminder] says when to log a lasting condition again. [Line] lets concurrent work pass one point in the order in
// which it began.
package lifecycle
