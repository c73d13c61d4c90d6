package migrate

// indexFurtherNames lets an erasure of "user=NAME" find stored sessions by each name of their person. It runs before the
// node serves, because an erasure looks at the index only once.
func indexFurtherNames(update Update) error {
	return changeSoundSessions(update.host(), addMissingLabels)
}
