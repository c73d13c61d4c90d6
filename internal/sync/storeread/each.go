package storeread

// This file has loops over steps that report their outcome by a callback, at once or later.

// Repeat calls do until it says that there is no more, then calls done. It is a loop and
// no recursion, so a host may answer at once, any number of times.
func Repeat(do func(then func(more bool)), done func()) {
	for {
		var call struct{ returned, answered, more bool }
		do(func(more bool) {
			switch {
			case !call.returned:
				call.answered, call.more = true, more
			case more:
				Repeat(do, done)
			default:
				done()
			}
		})
		if call.returned = true; !call.answered {
			return // it goes on with the answer
		}
		if !call.more {
			done()
			return
		}
	}
}

// Each calls do for the items of a list, one after the other, then done.
func Each[T any](list []T, do func(item T, then func()), done func()) {
	if len(list) == 0 {
		done()
		return
	}
	Repeat(func(then func(bool)) {
		item := list[0]
		list = list[1:]
		do(item, func() { then(len(list) > 0) })
	}, done)
}
