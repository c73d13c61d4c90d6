// Package admin serves the HTTP calls that operate a node or a cluster: status, nodes and invitations, tokens, backups,
// verification and compaction.
package admin
