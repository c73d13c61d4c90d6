// Package drive keeps the names under which earlier releases exported the decisions of sync. Each name stands for
// the one in package internal/sync/loop, which has the code and its documentation. Nothing new is added here.
package drive
