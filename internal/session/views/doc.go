// Package views reads one session as clients see it: its document ([View]), its [Messages], its [Changes], its tool calls
// ([ToolOf]), and the digest by which nodes compare it ([StateDigest]). The package changes no session.
//
// A [Reading] walks the messages in the session's order. A page costs as much as its messages, not as the history, because a
// conversation without branches is one run of slots. The result of a tool call is shown behind its call.
package views
