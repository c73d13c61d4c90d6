// Package service defines what a node offers to the ways in (HTTP, WebSocket, Redis, MCP): the interfaces that the node
// implements, and the types of their queries and answers.
package service
