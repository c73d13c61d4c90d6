// Package author carries out the commands of clients. [Run] checks a command against the session as this node sees it, and turns
// the command into ops.
package author
