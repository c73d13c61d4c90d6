// Package retention frees the disk space of old ops. [FreeReplaced] frees values that later writes have replaced. An edge can also
// leave old messages at the core: [LeaveOut] keeps an outline of each message, and [Shed] keeps one stub for a run of them.
package retention
