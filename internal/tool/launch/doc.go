// Package launch starts nodes and clusters for tests, benchmarks and live simulations.
//
// A [Node] describes a node and gives its command line. [Layout] describes a whole cluster on reserved ports. A
// [Process] is a running program that writes to a log file, and on Linux never outlives its parent. Package ports
// reserves ports among all processes of the machine.
//
// Tests use this package through nodetest and e2etest, which end the nodes with the test and keep the logs of a failure.
package launch
