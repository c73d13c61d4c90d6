// Package changelog lists the changes of a space or a session since a version, causes first, for the clients that
// follow them.
package changelog
