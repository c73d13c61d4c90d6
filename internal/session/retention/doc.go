// Package retention frees the disk space of old ops. [FreeReplaced] frees values that later writes have replaced. An edge can also
// leave old messages at the core: [LeaveOut] keeps an outline of each message, and [Shed] keeps one stub for a run of them.
//
// A run is the messages that one node wrote to a session in a row. A restart, a branch or 64 writes to other sessions end it.
// These messages stay as outlines: the two ends of a run, edited and redacted messages, and tool calls without a result. So do all
// messages of a session that has the order chat, or that was compacted, cleared, or opened again after an expiry.
package retention
