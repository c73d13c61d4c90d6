package merge

// Private names that the external tests use.

type Applier = applier

var (
	Cleared = cleared
	WriteOf = writeOf
)
