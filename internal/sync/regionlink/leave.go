package regionlink

import (
	"errors"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/writes"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// A space that is stored here and no longer placed here has moved. The links go on sending it to its regions. Each core
// node asks those regions whether they have all that its own store has, and then deletes its copy.

const (
	leaveAfter    = 10 * time.Second // from a change of the map: writes that were on their way have arrived by then
	leaveTogether = 16               // spaces that are asked about at a time
)

var errChanged = errors.New("the space or its placement has changed meanwhile")

type leaving struct {
	spaces queue[string]
	busy   int
	from   protocol.Instant
}

func (n *Node) noteSpace(space string) {
	if n.spaces[space] = true; !n.placed.Holds(n.cfg.Region, space) {
		n.leaving.spaces.push(space)
	}
}

func (n *Node) leave() {
	if n.host.Now() < n.leaving.from || n.leaving.busy > 0 {
		return
	}
	for range min(leaveTogether, len(n.leaving.spaces.items)) {
		space := n.leaving.spaces.pop()
		n.leaving.busy++
		n.handOver(space, func(err error) {
			if err != nil {
				n.host.Failed("delete a space that has moved", err)
			}
			n.leaving.busy--
			if heads, ok := n.headsOf(space); ok && len(heads) == 0 {
				delete(n.spaces, space)
			} else {
				n.noteSpace(space)
			}
		})
	}
}

func (n *Node) headsOf(space string) (heads []protocol.FeedHead, ok bool) {
	ok = n.view("read the heads of a space that has moved", func(v session.Reader) (err error) {
		heads, err = replica.Heads(v, space)
		return err
	})
	return heads, ok
}

// handOver deletes a space if each region that serves it has all its ops and files.
func (n *Node) handOver(space string, then func(error)) {
	placed := n.placed
	heads, ok := n.headsOf(space)
	if !ok {
		then(nil)
		return
	}
	unchanged := func(v session.Reader) error {
		now, err := replica.Heads(v, space)
		if err == nil && (!slices.Equal(now, heads) || n.host.Map() != placed) {
			err = errChanged
		}
		return err
	}
	n.host.Files(space, func(files []protocol.File, err error) {
		if err != nil {
			then(err)
			return
		}
		n.confirm(placed.Rule(space).Regions, n.pagesOf(space, heads, files), func(kept bool) {
			if n.host.Strand(space, !kept); !kept {
				then(nil)
				return
			}
			n.host.Delete(space, files, unchanged, then)
		})
	})
}

func (n *Node) pagesOf(space string, heads []protocol.FeedHead, files []protocol.File) (pages []writes.RemoteAsk) {
	for part := range slices.Chunk(heads, n.page()) {
		page := writes.RemoteAsk{Space: space}
		for _, h := range part {
			page.Ops = append(page.Ops, writes.MarkOf(h.Feed, h.Head))
		}
		pages = append(pages, page)
	}
	for part := range slices.Chunk(files, n.page()) {
		pages = append(pages, writes.RemoteAsk{Space: space, Files: part})
	}
	return pages
}

// confirm tells whether all regions say yes to all pages.
func (n *Node) confirm(regions []string, pages []writes.RemoteAsk, then func(bool)) {
	if len(pages) == 0 {
		then(true)
		return
	}
	n.askAll(regions, question{Space: pages[0].Space, Keeps: &pages[0]}, questionWait, func(yes bool) {
		if !yes {
			then(false)
			return
		}
		n.confirm(regions, pages[1:], then)
	})
}
