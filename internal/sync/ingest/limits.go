package ingest

// Limits and intervals.
const (
	MaxEdgeIngestOps = 256 // ops that an edge takes into one commit: fits its transaction
)
