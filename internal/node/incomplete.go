package node

import (
	"errors"
	"slices"

	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/filesync"
	"github.com/causeway-sync/causeway/internal/sync/sweep"
	"github.com/causeway-sync/causeway/internal/sync/uplink"
)

// maxIncomplete bounds the incomplete sessions that the node names. The guard picks those that a client may read.
const maxIncomplete = 10 * service.MaxIncomplete

// lacksOps reports whether ops are on their way to the store. It asks under the loop's lock, because the link is
// reported as attached before that step of the loop has ended.
func (n *Node) lacksOps() (lacks bool) {
	if n.uplink != nil {
		n.uplink.call(func(u *uplink.Uplink) { lacks = u.Availability.StoreLacksOps() })
	}
	return lacks
}

// reportIncomplete adds to a status what the node has yet to get. It runs after the spaces and the link were reported,
// so the files of all ops that the status counts are covered. lacked is [Node.lacksOps] from before the spaces were
// counted: the last ops may have come since, and a status that lacks them must not say in_sync.
func (n *Node) reportIncomplete(st *service.Status, lacked bool) error {
	behind, waiting := lacked || n.lacksOps(), uint64(0)
	for _, s := range st.Spaces {
		waiting += s.Waiting
	}
	files := n.files.ToCome()
	st.FilesToCome = service.FilesToCome{Count: files.Count, Bytes: files.Bytes, LeftAtCore: files.LeftAtCore, Checking: files.Checking}
	if files.Count > 0 {
		st.FilesToCome.Since = new(n.Wall().Add(-files.Waited).UTC())
	}
	if n.uplink != nil && st.Link != nil {
		st.InSync = new(filesync.InSync(st.Link.State == "attached", behind, waiting, files) && !n.patrol.Suspect())
	}
	var found []service.IncompleteSession
	err := n.View(func(r session.Reader) error {
		list, err := sweep.CountWaiting(r)
		for _, s := range list {
			if n.Carries(s.Space) {
				found = append(found, service.IncompleteSession{Space: s.Space, ID: s.Session, WaitingOps: s.Ops})
			}
		}
		return n.unlessDamage(err)
	})
	if err != nil {
		return err
	}
	for _, s := range files.Sessions {
		found = append(found, service.IncompleteSession{Space: s.Space, ID: s.Session, MissingFiles: len(s.Files)})
	}
	st.Incomplete = sumIncomplete(found)
	return n.nameIncomplete(st.Incomplete.List)
}

// sumIncomplete merges the entries of each session, in the order in which the sessions first appear.
func sumIncomplete(found []service.IncompleteSession) service.Incomplete {
	sum, places := service.Incomplete{List: []service.IncompleteSession{}}, map[[2]string]int{}
	for _, s := range found {
		sum.MissingFiles += s.MissingFiles
		sum.WaitingOps += s.WaitingOps
		key := [2]string{s.Space, s.ID}
		if at, listed := places[key]; listed {
			sum.List[at].MissingFiles += s.MissingFiles
			sum.List[at].WaitingOps += s.WaitingOps
		} else {
			places[key], sum.List = len(sum.List), append(sum.List, s)
		}
	}
	sum.Sessions = len(sum.List)
	sum.List = slices.Clip(sum.List[:min(sum.Sessions, maxIncomplete)])
	return sum
}

// nameIncomplete fills in the names under which clients reach the sessions.
func (n *Node) nameIncomplete(list []service.IncompleteSession) error {
	return n.ViewAround(func(r session.Reader) (damage, err error) {
		for i := range list {
			s := &list[i]
			if s.Session, err = session.ShownName(r, s.Space, s.ID); errors.Is(err, session.ErrCorrupt) {
				s.Session, damage = session.ExactName(s.ID), err
			} else if err != nil {
				return damage, err
			}
		}
		return damage, nil
	})
}
