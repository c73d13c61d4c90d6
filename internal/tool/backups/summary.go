package backups

import (
	"io"
	"strings"

	"github.com/causeway-sync/causeway/internal/backup"
	"github.com/causeway-sync/causeway/protocol"
)

// Summary is what a backup, or a chain of backups, says about itself.
type Summary struct {
	backup.Head
	backup.End
	Increments int // the number of increments that follow the full backup in a chain
	// Versions has the version of each space. It is nil unless the options ask for it, because versions grow with the feeds.
	Versions map[string]string
}

// IsWhole reports whether the backup has no gaps.
func (s *Summary) IsWhole() bool { return backup.Whole(s.Head, s.End) }

// stillReceiving is the gap of a PARTIAL backup.
const stillReceiving = "what the node was still receiving"

// gaps names what a backup lacks. It leaves out the reasons, which can change from night to night.
func (s *Summary) gaps() (gaps []string) {
	if s.Partial != "" {
		gaps = append(gaps, stillReceiving)
	}
	for _, note := range s.LeftOut {
		what, _, _ := strings.Cut(note, ", which ")
		gaps = append(gaps, what)
	}
	return gaps
}

// summaryTarget is a [backup.Target] that fills in a summary and discards the content.
type summaryTarget struct{ Summary }

func newSummaryTarget(withVersions bool) *summaryTarget {
	if !withVersions {
		return &summaryTarget{}
	}
	return &summaryTarget{Summary{Versions: make(map[string]string)}}
}

// Begin implements [backup.Target].
func (t *summaryTarget) Begin(h backup.Head) error {
	t.Head = h
	return nil
}

// Space implements [backup.SpaceTarget].
func (t *summaryTarget) Space(s backup.Space) error {
	if t.Versions != nil {
		t.Versions[s.Name] = s.Version
	}
	return nil
}

// Entry implements [backup.Target].
func (t *summaryTarget) Entry(_, _ []byte) error { return nil }

// File implements [backup.Target].
func (t *summaryTarget) File(protocol.File, io.Reader) error { return nil }
