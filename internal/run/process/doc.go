// Package process has what concerns the running process as a whole, whichever kind of node it is.
//
//	memory.go, descriptors.go, processors.go    what the system, or a control group, gives this process
//	version.go                                  the release number
//	systemd.go                                  telling systemd how the start is going
//	portcheck.go, fork_*.go                     checking that a port is free
//	outbound.go                                 the HTTP transport for calls to other services
//	panics.go                                   logging a panic without its value
//	recentlog.go                                the last lines of the log, without private text
package process
