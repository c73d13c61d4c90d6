// Package enginetest has what the tests of internal/session and its subpackages share: a [Replica] on a store in
// memory, and checks of its views. Random histories belong in package dense.
package enginetest
