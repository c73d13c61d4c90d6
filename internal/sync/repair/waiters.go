package repair

// waiters holds the callbacks that wait for a record to be fetched or repaired, by the record's key.
type waiters map[string][]func()

// add adds a callback, and reports whether it is the first one for the key.
func (w *waiters) add(key []byte, done func()) (first bool) {
	if *w == nil {
		*w = waiters{}
	}
	before := (*w)[string(key)]
	(*w)[string(key)] = append(before, done)
	return len(before) == 0
}

// wake removes the callbacks of a key and calls them.
func (w *waiters) wake(key []byte) {
	waiting := (*w)[string(key)]
	delete(*w, string(key))
	for _, done := range waiting {
		done()
	}
}
