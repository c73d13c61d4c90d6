package writes

// Limits and intervals.
const (
	// MaxAnswerBytes bounds an answer that is kept for retries, so that keyed
	// writes to a big session do not store it again and again. A retry of a write
	// whose answer was larger is told the present state.
	MaxAnswerBytes = 16 << 10
	// MaxAnswerRecords is how many records of a session are read for the answer while
	// others wait to write. What is larger is shown after the commit: see [Answer.Show].
	MaxAnswerRecords = 128
)
