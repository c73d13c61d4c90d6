// Package liveness detects dead connections ([Keepalive]) and unreachable core nodes ([Reach]), and decides when an
// edge tries another core node ([Mover]).
package liveness
