package migrate

import (
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/merge"
)

// judgeDefaults takes away the labels that an opening has brought back after their removal. Release 0.7.0 kept those.
func judgeDefaults(update Update) error {
	return changeSoundSessions(update.host(), judgeSessionDefaults)
}

func judgeSessionDefaults(tx session.Tx, space, id string) (records int, _ error) {
	m, err := session.HeadAt(tx, space, id)
	if m == nil || m.Gone() || len(m.Opens) < 2 && len(m.Relabels) == 0 && !m.WasCleared() {
		return 0, err
	}
	return len(m.Opens), merge.JudgeDefaults(tx, space, id, m)
}
