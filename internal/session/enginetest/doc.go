// Package enginetest has what the tests of internal/session and its subpackages share: a [Replica] on a store in memory, and a
// [History] of random commands at several replicas.
package enginetest
