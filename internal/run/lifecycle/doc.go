// Package lifecycle runs the long-lived parts of a node together: when one
// ends, all end, and nobody leaves before the last. [Reminder] says when their
// log is to tell again of something that goes on.
package lifecycle
