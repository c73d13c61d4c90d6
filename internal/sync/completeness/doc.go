// Package completeness decides whether a node knows enough to act. [Wholeness] guards irreversible decisions, [Gaps]
// the answer that something does not exist, and [RestoreHold] the clients of a restored node.
package completeness
