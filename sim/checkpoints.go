package sim

import (
	"errors"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/sweep"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// Changed implements [sweep.Host].
func (h sweepHost) Changed(since time.Duration) []sweep.Changed {
	return h.n.idle.Since(protocol.Instant(since))
}

// issued is a short version that a node gave, and what it stands for.
type issued struct {
	space, token string
	whole        vclock.Vector
}

// keptIssued is how many of the latest short versions are tried at other nodes.
const keptIssued = 8

// checkVersions is an oracle: a short version means at every node what it meant where it was made, or is refused. The
// node also makes some: of each space and of its first session.
func (n *node) checkVersions() {
	w := n.w
	n.sweeps++
	if w.plan.Wide == 0 || n.sweeps%8 != 0 {
		return
	}
	n.look(func(r session.Reader) error {
		for _, is := range w.issued {
			w.judged["a short version means the same everywhere"]++
			v, err := session.ParseVersion(is.token)
			if err != nil {
				w.problem("a short version means the same everywhere", n.lane, "%s: %v", is.token, err)
				continue
			}
			got, err := v.Vector(r, is.space)
			switch {
			case errors.Is(err, session.ErrNoCheckpoint):
			case err != nil:
				return err
			case got.Compare(is.whole) != vclock.Equal:
				w.problem("a short version means the same everywhere", n.lane, "%s is %s, want %s", is.token, got, is.whole)
			default:
				w.facts["version_expanded"]++
			}
		}
		for _, space := range w.spaces() {
			if err := n.issue(r, space); err != nil {
				return err
			}
		}
		return nil
	})
}

func (n *node) issue(r session.Reader, space string) error {
	ids, err := session.SessionNames(r, space, "", 1)
	for _, id := range append(ids, "") {
		var whole vclock.Vector
		if err == nil && id == "" {
			whole, err = replica.Vector(r, space)
		} else if err == nil {
			whole, err = session.Vector(r, space, id)
		}
		if err != nil {
			return err
		}
		var v session.Version
		v, err = session.CheckpointsOf(r, space).Shorten(id, whole)
		if w := n.w; v.Short() && !slices.ContainsFunc(w.issued, func(is issued) bool { return is.token == v.String() }) {
			w.issued = append(w.issued[max(len(w.issued)+1-keptIssued, 0):], issued{space, v.String(), whole})
		}
	}
	return err
}

// checkDeps is an oracle: the short dependencies of a message that was written just now stand for all that its author saw.
func (n *node) checkDeps(r session.Reader, written []session.Op) {
	for i := 0; i < len(written) && n.w.plan.Wide > 0; i++ {
		want := &written[i]
		rec, _, err := session.RecordAt(r, want.Space, want.Dot)
		if err != nil || rec.Bytes == nil {
			continue
		}
		op, err := session.DecodeOp(rec.Bytes)
		if err != nil || op.Base == 0 {
			continue
		}
		n.w.judged["short dependencies stand for all"]++
		n.w.facts["deps_shortened"]++
		if err := session.Widen(r, &op); err == nil && op.Deps.Compare(want.Deps) != vclock.Equal {
			n.w.problem("short dependencies stand for all", n.lane, "%v follows %s, want %s", op.Dot, op.Deps, want.Deps)
		}
	}
}

// shortAttach is what a node held when it last sent an attach that names a checkpoint.
type shortAttach struct {
	request uint64
	sent    time.Duration
	held    map[string]vclock.Vector // by space
}

// noteShort notes what the node holds, if it sends such an attach. A later part of the same space is noted too, also
// without a checkpoint, because it shows the heads of a later moment.
func (n *node) noteShort(m protocol.Message) {
	ask, isAttach := m.(protocol.Attach)
	// After a cut the machine attaches once for its new origin and once for each feed that was cut. Only the last of these
	// attaches knows all cuts, and it replaces the others.
	if isAttach && ask.Request != n.short.request && n.short.sent == n.w.now {
		n.short = shortAttach{}
	}
	for _, s := range ask.Spaces {
		_, begun := n.short.held[s.Space]
		if s.Checkpoint == (session.CheckpointID{}) && (!begun || n.short.request != ask.Request) {
			continue
		}
		if n.short.request != ask.Request {
			n.short = shortAttach{ask.Request, n.w.now, map[string]vclock.Vector{}}
		}
		_ = n.inspect(func(r session.Reader) error { // with a damaged head the space is not checked
			held, err := replica.Vector(r, s.Space)
			if err == nil {
				n.short.held[s.Space] = held
			}
			return err
		})
	}
}

// checkShort is an oracle: a core node never reads more into a short attach than its sender held.
func (n *node) checkShort(in protocol.CoreInput) {
	asked, _ := in.(protocol.AttachAsked)
	for _, sender := range n.w.byName[asked.Attach.Node] {
		for _, s := range asked.Attach.Spaces {
			held, short := sender.short.held[s.Space]
			if !short || sender.short.request != asked.Attach.Request {
				continue
			}
			n.w.facts["attach_shortened"]++
			if asked.Short[s.Space].Checkpoint != s.Checkpoint {
				n.w.facts["checkpoint_lacking"]++
			}
			for _, h := range s.Feeds {
				n.w.judged["a short attach stands for what is held"]++
				if h.Seq > held.At(h.Origin) {
					n.w.problem("a short attach stands for what is held", n.lane, "%s holds %s of %s up to %d, and is taken to hold %d",
						sender.lane, h.Origin, s.Space, held.At(h.Origin), h.Seq)
				}
			}
		}
	}
}
