// Command fleet is the long stage of that name: a core of three serves a chain of shops through rollouts, an erasure,
// revocations, restarts, a crash, a new disk, a restore and an outage, and loses no write.
// README.md describes the steps and the report.
//
// The core nodes, head office and three shops are processes of the binary under test. The other shops are light edges in
// this process; see package light. The stage judges the processes only by their commands, their API and their metrics.
// It needs Linux, and the programs ss, tar and chromium.
//
// A check that fails is noted, and the stage goes on. A condition that is not reached in time ends it. In both cases
// it prints the report, keeps its directory and exits with status 1.
package main
