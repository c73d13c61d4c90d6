// Package fleetview decides how the edges of a cluster are shown: whether an edge is behind, which condition it is in,
// which edges are the worst, and what is counted. The API, the metrics, the console and `causeway status` all show
// what this package has decided.
//
// It does no IO and reads no clock. Package reports collects the facts.
package fleetview
