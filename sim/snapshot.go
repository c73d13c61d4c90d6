package sim

import (
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/origins"
	"github.com/causeway-sync/causeway/sim/plan"
	"github.com/causeway-sync/causeway/vclock"
)

// A memory snapshot puts back the disk and the running process of an edge. A simulated process cannot be copied, so
// a new process starts over the copied disk and is given the origin that the copied process had. The product has
// no switch for that: the simulator supplies the random part of each new origin, and supplies the old one here.
// The process also gets back its uptime and its [origins.ResumeWatch], which then has to notice the resume.

// noticed reports whether a node can tell that the disk which the fault gives it is a copy.
func (f *fault) noticed() bool { return !f.Silent && !f.Memory }

// savedProcess is what a memory snapshot holds of a running process.
type savedProcess struct {
	origin  vclock.Origin
	resumes origins.ResumeWatch
	uptime  time.Duration
	taken   time.Duration // true time
	noRTC   bool
}

// process returns what the fault's memory snapshot holds of the node. It is nil while no process runs.
func (n *node) process(f *plan.Fault) *savedProcess {
	if !n.up {
		return n.thawed
	}
	return &savedProcess{origin: n.origin, resumes: n.resumes, uptime: n.machine.Uptime(), taken: n.w.now, noRTC: f.NoRTC}
}

// machineClocks implements [origins.MachineClocks].
type machineClocks struct {
	n       *node
	rewound time.Duration // how far memory snapshots have put the uptime back
	noRTC   bool
}

func (c machineClocks) Uptime() time.Duration { return c.n.clock.Elapsed(c.n.w.now) - c.rewound }

func (c machineClocks) Hardware() (seconds int64, ok bool) {
	return int64(c.n.clock.Elapsed(c.n.w.now) / time.Second), !c.noRTC
}

// startingIdentity is the identity with which a process starts. After a memory snapshot it draws the snapshot's origin.
func (n *node) startingIdentity() origins.Identity {
	id := n.identity()
	if saved := n.thawed; saved != nil {
		id.Epoch = func() (string, error) { return strings.TrimPrefix(string(saved.origin), n.name+"~"), nil }
	}
	return id
}

// thaw is called when a process has started, and gives it the state from its memory snapshot, if there is one.
func (n *node) thaw() {
	saved := n.thawed
	n.thawed, n.machine, n.resumes = nil, machineClocks{n: n}, origins.ResumeWatch{}
	if saved == nil {
		n.resumes.Poll(n.machine)
		return
	}
	n.w.judged["a memory snapshot keeps its origin"]++
	if n.origin != saved.origin { // the run would test less than its plan says
		n.w.problem("a memory snapshot keeps its origin", n.lane, "it goes on as %s, and was taken as %s", n.origin, saved.origin)
	}
	n.resumes, n.machine = saved.resumes, machineClocks{n: n, rewound: n.machine.Uptime() - saved.uptime, noRTC: saved.noRTC}
	if saved.noRTC || n.w.now-saved.taken < origins.ResumeGap { // only then may the feed fork
		n.w.thawed[saved.origin] = true
		n.w.facts["resume_hidden"]++
	}
}

// author is update for a transaction that may make ops. After a resume the transaction takes a new origin first.
func (n *node) author(c class, do func(session.Tx) error, done func(error)) {
	var change origins.OriginChange
	n.update(c, func(tx session.Tx) (err error) {
		if change, err = n.resumes.Renew(n.machine, tx, n.rep, n.identity()); err != nil {
			return err
		}
		return do(tx)
	}, func(err error) {
		if err == nil && n.origin == change.From {
			n.origin = change.To
			n.w.facts["resume_noticed"]++
		}
		done(err)
	})
}
