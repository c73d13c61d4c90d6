package repair

import "github.com/causeway-sync/causeway/internal/session"

// opFetch gets missing ops from other nodes and stores them. Damaged ops, lost ops, and the history that an edge has left
// at the core are all fetched this way.
type opFetch struct {
	// sources are asked in turn until one answers.
	sources []string
	ask     func(source string, then func(answer []byte, err error))
	// accept checks an answer, and returns the transaction that stores it.
	accept func(source string, answer []byte) (store func(session.Tx) error, err error)
	// unusable decides what follows an answer that was not stored. If it is nil, the fetch ends.
	unusable func(source string, err error) nextTry
}

// nextTry is what an [opFetch] does after a try.
type nextTry uint8

const (
	stopAsking nextTry = iota
	askNextSource
	askSameSource
)

// run calls then once, with the error of the last try. update commits a transaction.
func (f opFetch) run(update func(do func(session.Tx) error, then func(error)), then func(error)) {
	source := f.sources[0]
	goOn := func(next nextTry, err error) {
		if next == askNextSource {
			f.sources = f.sources[1:]
		}
		if next == stopAsking || len(f.sources) == 0 {
			then(err)
			return
		}
		f.run(update, then)
	}
	answered := func(err error) {
		if err == nil || f.unusable == nil {
			goOn(stopAsking, err)
			return
		}
		goOn(f.unusable(source, err), err)
	}
	f.ask(source, func(answer []byte, err error) {
		if err != nil {
			goOn(askNextSource, err)
		} else if store, err := f.accept(source, answer); err != nil {
			answered(err)
		} else {
			update(store, answered)
		}
	})
}

// waiters holds the callbacks that wait for a record to be fetched or repaired, by the record's key.
type waiters map[string][]func()

// add adds a callback, and reports whether it is the first one for the key.
func (w *waiters) add(key []byte, then func()) (first bool) {
	if *w == nil {
		*w = waiters{}
	}
	before := (*w)[string(key)]
	(*w)[string(key)] = append(before, then)
	return len(before) == 0
}

// wake removes the callbacks of a key and calls them.
func (w *waiters) wake(key []byte) {
	waiting := (*w)[string(key)]
	delete(*w, string(key))
	for _, then := range waiting {
		then()
	}
}
