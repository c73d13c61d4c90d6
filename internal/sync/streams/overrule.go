package streams

import (
	"strconv"
	"strings"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// OverruleSubject is the subject, in a partition's stream, of frames from a region whose content stands in a fork. A store
// that reads such a frame first gives up its own content from the first op that differs. Only core nodes publish there.
func OverruleSubject(partition int) string {
	return "cw.op." + strconv.Itoa(partition) + overruleSuffix
}

const overruleSuffix = ".overrule"

func overrules(subject string) bool {
	return strings.HasSuffix(subject, overruleSuffix) && strings.Count(subject, ".") == 3
}

// FirstDifference returns the first number at which the chain of a frame differs from the store's; zero if there is none.
// If that is the number before the frame, the fork may be earlier still.
func FirstDifference(r session.Reader, f *protocol.Frame) (vclock.Seq, error) {
	seen, err := RefusedFrame(r, f)
	if err != nil || !seen.Ours.Differs(seen.Theirs) {
		return 0, err
	}
	for seq := f.From - 1; ; seq++ {
		theirs, _ := f.ChainAt(seq)
		ours, _, err := replica.ChainAt(r, f.Feed, seq)
		if err != nil || ours.Differs(theirs) || f.Folded > 0 && seq == f.From { // a fold does not tell where in it
			return seq, err
		}
	}
}

// makeWay calls then when the store has nothing that differs from a frame at [OverruleSubject].
func (s *Stream) makeWay(f *protocol.Frame, then func()) {
	var at vclock.Seq
	s.insist(func(then func(error)) {
		then(s.Host.View(func(r session.Reader) (err error) {
			at, err = FirstDifference(r, f)
			return err
		}))
	}, func() {
		if at < f.From {
			then()
			return
		}
		s.Host.Overruled(protocol.FeedSeq{Feed: f.Feed, Seq: at - 1})
		s.Host.Later(minRetryPause, func() { s.makeWay(f, then) })
	})
}
