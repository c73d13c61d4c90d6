package texts

// Private names that the external tests use.

const (
	ListedTurns = listedTurns
	TextSaveOps = textSaveOps
)

type (
	TextHead = textHead
	TextKey  = textKey
)

var (
	LoadText    = loadText
	OpenText    = openText
	OpenTextAt  = openTextAt
	PutTextHead = putTextHead
	TextHeadAt  = textHeadAt
)

func (c *Cache) LimitSteps(n int) { c.steps = n }
