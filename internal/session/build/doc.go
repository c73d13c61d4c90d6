// Package build has the steps that all commands share. [Replay] answers a retry, [Admit] checks the state of the session, and a
// [Builder] gives each new op its dot, stamp and dependencies. Packages author, erase and transfer decide what the ops say.
package build
