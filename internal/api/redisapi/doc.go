// Package redisapi lets clients of Redis use a node: it speaks RESP2 and RESP3 and keeps what
// they write in sessions.
//
// A key stands for a part of a session, see [placeOf]. A list is the session's messages, so that
// a conversation that was written by a client of Redis can be read and continued over HTTP, and the
// other way round. Strings, hashes and sets lie in the context below "redis".
//
// Commands between MULTI and EXEC are carried out in one commit, and so are those of a short pipeline.
// Package service decides what a client may do. limits.go has what a client may make the node keep.
package redisapi
