// Package feedheads reads the heads of feeds for the sync machines, and collects their [Changes] between two steps.
// [CheckpointCache] has the checkpoints that shorten a list of heads.
package feedheads
