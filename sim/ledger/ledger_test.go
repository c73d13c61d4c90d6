package ledger

import (
	"maps"
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

func message(origin vclock.Origin, seq vclock.Seq, value string) session.Op {
	return session.Op{Dot: vclock.Dot{Origin: origin, Seq: seq}, Key: "k", Body: session.Put{Content: []byte(`"` + value + `"`)}}
}

// Two tries of one request make ops with the same key, stamp and content. The ledger keeps them apart, and a third try that
// is replayed is answered with the write of the first.
func TestTriesOfOneRequestStayApart(t *testing.T) {
	t.Parallel()
	l := New()
	for i, origin := range []vclock.Origin{"edge-1~a", "edge-1~b"} {
		l.Commit(l.BeginTry(nil, i, 0).Made(message(origin, 1, "same"), protocol.Hash{byte(i)}))
	}
	replayed := l.BeginTry(nil, 1, 0)
	replayed.Answer = []protocol.Hash{{0}}
	if first, second := l.WriteOf(protocol.Hash{0}), l.WriteOf(protocol.Hash{1}); first.Try != 1 || second.Try != 2 {
		t.Errorf("the ops are of the tries %d and %d, want 1 and 2", first.Try, second.Try)
	}
	if got := l.AnsweredWith(replayed); replayed.Number != 3 || len(got) != 1 || got[0].Try != 1 {
		t.Errorf("try %d is answered with %+v, want try 3 with the write of try 1", replayed.Number, got)
	}
}

// Two copies of a process use the number 2, one of them for an op that no answer lists. The message under that number is
// stored again, and stays the write of its try.
func TestForkRenumbersOnlyWhatCollides(t *testing.T) {
	t.Parallel()
	l, feed := New(), protocol.Feed{Origin: "edge-1~a"}
	l.Commit(l.BeginTry(nil, 1, 0).Made(message(feed.Origin, 1, "shared"), protocol.Hash{1}))
	collides := l.Commit(l.BeginTry(nil, 1, 0).Made(message(feed.Origin, 2, "collides"), protocol.Hash{2}))
	if at := l.ForkedAt(feed); at != 0 {
		t.Errorf("the feed has forked at %d before any number was used twice", at)
	}
	resumed := l.BeginTry(nil, 2, 0)
	l.Commit(resumed.Made(session.Op{Dot: collides.Dot, Body: session.Saw{}}, protocol.Hash{3}))
	l.Commit(resumed.Made(message(feed.Origin, 3, "behind"), protocol.Hash{4}))
	if got := l.Renumbered(); !maps.Equal(got, map[string]bool{"collides": true}) || l.ForkedAt(feed) != 2 {
		t.Errorf("the feed has forked at %d, and the renumbered values are %v", l.ForkedAt(feed), got)
	}

	l.Commit(collides.Write.StoredAgain(message("edge-1~b", 1, "collides"), protocol.Hash{5}, nil, 1))
	if again := l.WriteOf(protocol.Hash{5}); again != collides.Write || !slices.Equal(again.Values(), []string{"collides"}) {
		t.Errorf("the op that was stored again belongs to %+v", again)
	}
}
