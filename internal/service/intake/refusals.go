package intake

import "time"

// How refusals are answered.
const (
	PromptRefusals = 200                    // a second are answered at once
	heldRefusal    = 500 * time.Millisecond // the others after this and up to as much again
)

// Refusals holds answers back when there are many that refuse. A refusal costs
// a good part of what a write does, and a client that is refused at once comes
// again at once: thousands a second would leave no time for the writes that
// were let in. The zero value has refused nobody.
type Refusals struct {
	second int64 // the present one
	count  int   // in it
}

// Hold counts a refusal and says how long to wait before it is answered: for
// each a little longer than for the one before, so that they do not all come
// back together.
func (r *Refusals) Hold(at time.Time) time.Duration {
	if second := at.Unix(); second != r.second {
		r.second, r.count = second, 0
	}
	if r.count++; r.count <= PromptRefusals {
		return 0
	}
	return heldRefusal + time.Duration(r.count%500)*time.Millisecond
}
