// Package origins manages the origin under which a node writes. It takes a new origin at a start or after a resume from
// a snapshot, and has the transactions that rewrite feeds after a fork.
package origins
