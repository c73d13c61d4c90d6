package loop

import (
	"time"

	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/drive"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/session"
	"github.com/causeway-sync/causeway/vclock"
)

// Pauses between questions for a run of an origin. Core nodes of an earlier version never answer.
const (
	resumePause    = time.Second // doubles
	resumePauseMax = time.Hour
)

// resumer keeps the origins of an edge with neighbours few. Such an edge starts under a new origin, which costs
// nothing until it writes. Before that it asks the core stores for the next run of the origin in its [drive.Ticket],
// and goes back to that origin if enough of them grant it.
type resumer struct {
	present vclock.Origin // under which the node writes
	ticket  drive.Ticket  // to be stored when the node stops; zero: none
	until   protocol.Instant

	ask   protocol.ResumeAsk // zero: nothing is asked
	votes map[string]bool    // by store
	next  protocol.Instant   // of the next question
	pause time.Duration
}

func newResumer(at protocol.Instant, cfg *protocol.EdgeConfig, ticket drive.Ticket) *resumer {
	r := &resumer{present: cfg.Origin, ticket: ticket, until: at.Later(firstAttach)}
	if ticket == (drive.Ticket{}) {
		r.stay(cfg.Instance)
	} else {
		r.begin(protocol.ResumeAsk{Origin: ticket.Origin, Run: ticket.Run + 1, Instance: cfg.Instance})
	}
	return r
}

func (r *resumer) begin(ask protocol.ResumeAsk) {
	r.ask, r.votes, r.next, r.pause = ask, map[string]bool{}, 0, resumePause
}

// stay begins the first run of the present origin.
func (r *resumer) stay(instance string) {
	r.ticket = drive.Ticket{Origin: r.present, Run: 1}
	r.begin(protocol.ResumeAsk{Origin: r.present, Run: 1, Instance: instance})
}

// undecided reports whether the node may still go back to an earlier origin.
func (r *resumer) undecided() bool {
	return r != nil && r.ticket.Origin != "" && r.ticket.Origin != r.present
}

// resumeWait is until when requests wait for the origin to be decided; zero: they do not.
func (u *Uplink) resumeWait() protocol.Instant {
	if r := u.resumer; r.undecided() && u.host.Now() < r.until {
		return r.until
	}
	return 0
}

// stay gives up going back to an earlier origin.
func (u *Uplink) stay() {
	if u.resumer.undecided() {
		u.resumer.stay(u.cfg.Machine.Instance)
		u.stirred = true
	}
}

// tellResumer says what the machine was told and what it noticed.
func (u *Uplink) tellResumer(in protocol.EdgeInput, facts []protocol.Fact) {
	r := u.resumer
	if r == nil {
		return
	}
	switch in := in.(type) {
	case protocol.LinkUp:
		r.next, r.pause = 0, resumePause
		u.askResume()
	case protocol.Persisted:
		if in.Origin == r.present {
			u.stay()
		}
	case protocol.NewOrigin:
		if in.Origin != r.present {
			r.present, u.stirred = in.Origin, true
			r.stay(u.cfg.Machine.Instance)
		}
	}
	for _, f := range facts {
		if r.ticket.Origin == "" || doubted(f) != r.ticket.Origin {
			continue
		}
		if r.undecided() {
			u.stay()
		} else {
			r.ticket = drive.Ticket{}
		}
	}
}

// doubted gives the origin of which a fact says that the core has other ops; empty for other facts.
func doubted(f protocol.Fact) vclock.Origin {
	switch f := f.(type) {
	case protocol.Forked:
		return f.Origin
	case protocol.Regressed:
		return f.Origin
	case protocol.Fenced:
		return f.Origin
	}
	return ""
}

// askResume puts the question if it is due.
func (u *Uplink) askResume() {
	r, at := u.resumer, u.host.Now()
	if r == nil || r.ask.Run == 0 || at < r.next {
		return
	}
	r.next, r.pause = at.Later(r.pause), min(2*r.pause, resumePauseMax)
	u.host.Send(protocol.Send{Place: protocol.ToAllCores, Message: r.ask})
}

// voted counts the vote of a store.
func (u *Uplink) voted(told protocol.ResumeTold) {
	r := u.resumer
	if r == nil || told.Ask != r.ask {
		return
	}
	r.votes[told.Store] = told.Granted
	granted := 0
	for _, yes := range r.votes { // in any order
		if yes {
			granted++
		}
	}
	switch {
	case !r.undecided():
		if len(r.votes) >= told.StoresRequired {
			r.ask = protocol.ResumeAsk{}
		}
	case granted >= told.StoresRequired:
		u.resume()
	case len(r.votes)-granted > told.Stores-told.StoresRequired:
		u.stay()
		u.askResume()
	}
}

// resume goes back to the origin of which a run was granted.
func (u *Uplink) resume() {
	r := u.resumer
	present, granted := r.present, drive.Ticket{Origin: r.ask.Origin, Run: r.ask.Run}
	r.ask, u.writing = protocol.ResumeAsk{}, true
	u.host.Rewrite(Rewrite{Kind: Resume, Do: func(
		tx session.Tx, rep *replica.Replica, _ replica.Now, _ drive.Identity,
	) (done drive.Reissued, err error) {
		done.Origin, err = drive.Resume(tx, rep, present, granted.Origin)
		return done, err
	}}, func(done drive.Reissued, err error) {
		if err != nil || done.Origin == "" {
			u.stay()
			u.goOn()
			return
		}
		r.present, r.ticket, u.stirred = done.Origin, granted, true
		u.goOn(done.Inputs(present)...)
	})
}

// Suspension gives the last change of a node that stops in order, to be committed after [Uplink.End]; false: there
// is none. With it the next start may resume the origin.
func (u *Uplink) Suspension() (Rewrite, bool) {
	r := u.resumer
	if r == nil || r.ticket == (drive.Ticket{}) {
		return Rewrite{}, false
	}
	present, ticket := r.present, r.ticket
	return Rewrite{Kind: Suspend, Do: func(
		tx session.Tx, rep *replica.Replica, _ replica.Now, id drive.Identity,
	) (done drive.Reissued, err error) {
		done.Origin, err = drive.Suspend(tx, rep, id, present, ticket)
		return done, err
	}}, true
}
