// Package edge puts an edge together: its store and API, the link to the core, gossip,
// and the way to its neighbours. What an edge does, and when, is decided in internal/sync;
// what an op does by package session.
//
// HAZARD: an edge is the only holder of an op until a core store has given a
// receipt. Its data directory is worth as much as the conversations in it.
package edge
