// Package service defines what a node offers to the ways in (HTTP, WebSocket, Redis, MCP), and decides what a client
// may do with it.
//
// [Service], [FileStore], [Rollouts] and [Host] are the interfaces that the node implements. [Permit] is the one
// function that decides whether a token allows an [Action]; it is pure. The ways in hold the interfaces only behind a
// [Guard], which turns each call into actions and asks Permit before the node reads anything.
//
// [DegradedModes] is the list of problems that a node shows in its status. modes.yaml describes each mode.
package service
