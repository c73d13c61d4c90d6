package completeness

import (
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/session"
)

func TestGapsJudge(t *testing.T) {
	t.Parallel()
	const away = "session_away"
	for err, want := range map[error][4]string{ // without a gap, behind, filling, an old copy
		session.ErrNoSession:     {"session_not_found", away, away, away},
		session.ErrNoMessage:     {"message_not_found", away, away, away},
		session.ErrBaseUnknown:   {"base_unknown", "base_unknown", "base_unknown", away},
		refusal.ErrNoFile:        {"file_not_found", "file_away", "file_away", "file_not_found"},
		session.ErrSessionErased: {"session_erased", "session_erased", "session_erased", "session_erased"},
	} {
		for i, g := range []Gaps{{}, {Behind: true}, {Filling: true}, {Seen: time.UnixMilli(1)}} {
			if got, _ := refusal.Code(g.Judge(err)); got != want[i] || g.Judge(nil) != nil {
				t.Errorf("%+v makes %s of %q and %v of no error, want %s and none", g, got, err, g.Judge(nil), want[i])
			}
		}
	}
}
