package filekeeper

import (
	"sync"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// maxVerdicts bounds [verdicts]. It is above the number of files of a session.
const maxVerdicts = 16384

// verdicts caches whether files are removed, so that a read looks only at the ops since the last one. No deletion relies on it.
type verdicts struct {
	mu     sync.Mutex
	byFile map[protocol.File]verdict
}

type verdict struct {
	removed bool
	version vclock.Vector // of the session
	// The file's record at that time.
	uploaded vclock.Vector
	inGrace  bool
}

// removed returns what judge says of some files, from the cache if that is still true.
func (c *verdicts) removed(src *session.Source, names []string, graceBegan uint64,
	judge func(*session.Source, []string) ([]string, bool, error),
) (removed []string, unsure bool, err error) {
	if src.Head == nil || !src.Head.MayHaveRemoved() {
		return nil, false, nil
	}
	now := make(map[protocol.File]verdict, len(names))
	var checked vclock.Vector
	holds := true
	for _, name := range names {
		f := protocol.File{Space: src.Space, Session: src.Session, ID: name}
		rec, err := session.FileRecordAt(src.Reader, src.Space, src.Session, name)
		if err != nil {
			return nil, false, err
		}
		old, cached := c.of(f)
		now[f] = verdict{version: src.Head.Vector, uploaded: rec.Uploaded, inGrace: rec.UploadedAt >= graceBegan}
		holds = holds && cached && old.inGrace == now[f].inGrace && old.uploaded.Compare(rec.Uploaded) == vclock.Equal
		if holds && old.version.Compare(checked) != vclock.Equal {
			checked = old.version
			if holds, err = views.FileUsesHold(src, names, checked); err != nil {
				return nil, false, err
			}
		}
		if old.removed {
			removed = append(removed, name)
		}
	}
	if !holds {
		if removed, unsure, err = judge(src, names); unsure || err != nil {
			return removed, unsure, err
		}
	}
	for _, name := range removed {
		f := protocol.File{Space: src.Space, Session: src.Session, ID: name}
		v := now[f]
		v.removed = true
		now[f] = v
	}
	c.put(now)
	return removed, false, nil
}

func (c *verdicts) of(f protocol.File) (verdict, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	v, cached := c.byFile[f]
	return v, cached
}

func (c *verdicts) put(some map[protocol.File]verdict) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for f, v := range some {
		if _, cached := c.byFile[f]; !cached && len(c.byFile) >= maxVerdicts {
			clear(c.byFile)
		}
		c.byFile[f] = v
	}
}
