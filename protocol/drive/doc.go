// Package drive keeps the names under which earlier releases exported the decisions of sync. Each name stands for
// one in a package below internal/sync or internal/store/migrate, which has the code and its documentation. The files
// legacy_*.go have released code that no node uses any more. Nothing new is added here.
//
// Deprecated: No node uses this package. Its names keep working. Use package client to talk to a node, and the
// packages edge and core to run one.
package drive
