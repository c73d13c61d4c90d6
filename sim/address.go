package sim

import (
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/sim/plan"
)

// address finds the session that a request is about. A client names it, and stays with
// the one that he knows, by the version that he sends, until he is told that it is over.
// Then, or at first, the name stands for what the node takes it for.
func (w *world) address(in *intent, n *node) {
	if in.do != nil && in.Call.Kind != plan.CallOpen {
		return // a retry is about the same session
	}
	if id, known := w.talks[in.talk()]; known && in.Call.Kind != plan.CallOpen {
		in.Call.Session = id
		return
	}
	err := n.view(func(r session.Reader) (err error) {
		in.Call.Session, err = session.Locate(r, in.Call.Space, in.name)
		return err
	})
	if err != nil {
		in.Call.Session = in.name // whoever serves the request meets the damage again
	}
}

// addressed notes in the history which session a call is about, when the node decides it:
// an opening is of the next session of the name if the latest is over.
func (w *world) addressed(in *intent, call int, id string) {
	if id == "" {
		return
	}
	w.history.Calls[call].Session = id // also where an earlier attempt of the request was answered first
	if id != in.Call.Session {
		w.facts["name_used_again"]++
		in.Call.Session = id
	}
}

// talk names what a client calls a session.
func (in *intent) talk() string { return in.Call.Client + " " + in.Call.Space + "/" + in.name }
