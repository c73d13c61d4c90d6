package origins_test

import (
	"cmp"
	"errors"
	"reflect"
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/origins"
	"github.com/causeway-sync/causeway/internal/testing/syncfixture"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

func TestAdopt(t *testing.T) {
	t.Parallel()
	p := syncfixture.NewPeer(t, "edge-1")
	adopt := func(node, cluster string, renew bool) (o vclock.Origin, err error) {
		id := p.ID
		id.Node, id.Cluster = node, cluster
		err = p.Disk.Update(func(tx session.Tx) (err error) {
			o, err = origins.Adopt(tx, id, renew)
			return err
		})
		return o, err
	}
	if o, err := adopt("edge-1", "main", false); o != "edge-1~epoch001" || err != nil {
		t.Errorf("Adopt again = %s, %v, want the first origin", o, err)
	}
	if o, err := adopt("edge-1", "main", true); o != "edge-1~epoch002" || err != nil {
		t.Errorf("Adopt with renew = %s, %v, want a new one", o, err)
	}
	if o, err := adopt("edge-2", "main", true); !errors.Is(err, origins.ErrWrongNode) {
		t.Errorf("Adopt as another node = %s, %v, want ErrWrongNode", o, err)
	}
	if o, err := adopt("edge-1", "other", true); !errors.Is(err, origins.ErrWrongNode) {
		t.Errorf("Adopt in another cluster = %s, %v, want ErrWrongNode", o, err)
	}
	if o, err := adopt("edge-1", "main", false); o != "edge-1~epoch002" || err != nil {
		t.Errorf("Adopt in the end = %s, %v, want what was kept", o, err)
	}
	dry := errors.New("no entropy")
	p.ID.Epoch = func() (string, error) { return "", dry }
	if _, err := adopt("edge-1", "main", true); !errors.Is(err, dry) {
		t.Errorf("Adopt without entropy: %v, want it told", err)
	}
}

// TestReissue makes ops behind a fork again; a replica that never saw the fork
// reads the same.
func TestReissue(t *testing.T) {
	t.Parallel()
	p, other := syncfixture.NewPeer(t, "edge-1"), syncfixture.NewPeer(t, "core-1")
	p.Talk("s", 0)
	other.MustIngest(p.Frame(p.Feed(), 1, 9))
	p.Must("s", syncfixture.Say("a"))
	p.Must("s", syncfixture.Say("b"))
	old := p.Feed()
	reissue := func() (done origins.Reissued) {
		p.MustUpdate(func(tx session.Tx) (err error) {
			done, err = origins.Reissue(tx, p.Rep, p.Moment(), p.ID, old, 1, syncfixture.Nowhere)
			return err
		})
		return done
	}
	// A transaction that is not kept leaves no trace.
	full := errors.New("disk full")
	err := p.Disk.Update(func(tx session.Tx) error {
		_, err := origins.Reissue(tx, p.Rep, p.Moment(), p.ID, old, 1, syncfixture.Nowhere)
		return errors.Join(err, full)
	})
	if !errors.Is(err, full) || p.Head(old).Seq != 3 {
		t.Fatalf("first try: %v, head %d, want 3", err, p.Head(old).Seq)
	}
	done := reissue()
	grown := protocol.FeedHead{Feed: p.Feed(), Head: p.Head(p.Feed())}
	cut := protocol.FeedHead{Feed: old, Head: p.Head(old)}
	if !slices.Equal(done.Cut, []protocol.FeedHead{cut}) || cut.Seq != 1 || done.Grown != grown || grown.Seq != 2 || grown.Feed == old {
		t.Errorf("Reissue = %+v, want the old feed cut to 1 and 2 ops in %+v", done, grown)
	}
	other.MustIngest(p.Frame(grown.Feed, 1, 9))
	if got, want := other.Digest().Sum, p.Digest().Sum; got != want {
		t.Errorf("digests %x and %x", got, want)
	}
	replaced := protocol.Replaced{Feed: old, Head: cut.Head}
	renewed := protocol.NewOrigin{Origin: grown.Origin}
	if got, want := done.Inputs(old.Origin), []protocol.EdgeInput{renewed, replaced}; !reflect.DeepEqual(got, want) {
		t.Errorf("Inputs = %+v, want %+v", got, want)
	}
	if got, want := done.Inputs(grown.Origin), []protocol.EdgeInput{replaced}; !reflect.DeepEqual(got, want) {
		t.Errorf("Inputs under the same origin = %+v, want %+v", got, want)
	}
}

// TestReissueOfWhatHasToWait: what was made again depends on an op of somebody
// else that has seen the other content, which is not here yet. What is written
// meanwhile must not stand before it under the same origin.
func TestReissueOfWhatHasToWait(t *testing.T) {
	t.Parallel()
	p, core, other := syncfixture.NewPeer(t, "edge-1"), syncfixture.NewPeer(t, "core-1"), syncfixture.NewPeer(t, "edge-2")
	p.Talk("s", 1)
	old := p.Feed()
	before := p.Disk.Clone()
	p.Must("s", syncfixture.Say("lost with the disk"))
	core.MustIngest(p.Frame(old, 1, 9))
	other.MustIngest(core.Frame(old, 1, 9))
	other.Must("s", syncfixture.Say("an answer to it"))
	core.MustIngest(other.Frame(other.Feed(), 1, 9))
	theirs := core.Frame(old, 3, 9)

	p.Disk = before
	p.Must("s", syncfixture.Say("other content"))
	p.MustIngest(core.Frame(other.Feed(), 1, 9))
	p.Must("s", syncfixture.Say("after the answer"))
	var done origins.Reissued
	p.MustUpdate(func(tx session.Tx) (err error) {
		done, err = origins.Reissue(tx, p.Rep, p.Moment(), p.ID, old, 2, syncfixture.Nowhere)
		return err
	})
	if done.Origin == done.Grown.Origin || done.Origin != p.Rep.Origin() {
		t.Fatalf("Reissue = %+v under %s, want a third origin to write under", done, p.Rep.Origin())
	}
	want := []protocol.EdgeInput{protocol.NewOrigin{Origin: done.Grown.Origin}, protocol.NewOrigin{Origin: done.Origin},
		protocol.Replaced{Feed: old, Head: p.Head(old)}}
	if got := done.Inputs(old.Origin); !reflect.DeepEqual(got, want) {
		t.Errorf("Inputs = %+v, want %+v", got, want)
	}
	p.Must("s", syncfixture.Say("while it waits"))
	p.MustIngest(theirs)
	core.MustIngest(p.Frame(done.Grown.Feed, 1, 9))
	core.MustIngest(p.Frame(p.Feed(), 1, 9))
	if got, want := p.Digest().Sum, core.Digest().Sum; got != want {
		t.Errorf("digests %x and %x", got, want)
	}
}

// TestReissueKeepsAFreshOrigin: an origin that wrote nothing in the space will do.
func TestReissueKeepsAFreshOrigin(t *testing.T) {
	t.Parallel()
	p := syncfixture.NewPeer(t, "edge-1")
	p.Talk("s", 1)
	old := p.Feed()
	p.MustUpdate(func(tx session.Tx) error {
		_, err := origins.Renew(tx, p.Rep, p.ID)
		return err
	})
	fresh := p.Rep.Origin()
	if fresh == old.Origin {
		t.Fatal("Renew kept the origin")
	}
	p.MustUpdate(func(tx session.Tx) error {
		done, err := origins.Reissue(tx, p.Rep, p.Moment(), p.ID, old, 1, syncfixture.Nowhere)
		if done.Grown.Origin != fresh {
			t.Errorf("Reissue under %s, want %s", done.Grown.Origin, fresh)
		}
		return err
	})
}

// TestFailedReissueKeepsTheOrigin: a damaged record stops a reissue of a former
// feed. What is written meanwhile goes under the origin that the machine knows.
func TestFailedReissueKeepsTheOrigin(t *testing.T) {
	t.Parallel()
	p := syncfixture.NewPeer(t, "edge-1")
	p.Talk("s", 3)
	old := p.Feed()
	p.MustUpdate(func(tx session.Tx) error {
		_, err := origins.Renew(tx, p.Rep, p.ID)
		return err
	})
	p.Must("s", syncfixture.Say("since then"))
	now := p.Rep.Origin()
	p.Rot(old, 2)
	err := p.Disk.Update(func(tx session.Tx) error {
		_, err := origins.Reissue(tx, p.Rep, p.Moment(), p.ID, old, 1, syncfixture.Nowhere)
		return err
	})
	p.Must("t", session.OpenSession{})
	if !errors.Is(err, session.ErrCorrupt) || p.Rep.Origin() != now {
		t.Errorf("Reissue: %v, then it writes under %s, want ErrCorrupt and %s", err, p.Rep.Origin(), now)
	}
}

// TestFailedCommitKeepsTheOrigin: the disk is full when a new origin is to be stored. What is written
// afterwards goes under the origin that the machine knows, however often that was tried.
func TestFailedCommitKeepsTheOrigin(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]func(*syncfixture.Peer, session.Tx, protocol.Feed) error{
		"renew": func(p *syncfixture.Peer, tx session.Tx, _ protocol.Feed) error {
			_, err := origins.Renew(tx, p.Rep, p.ID)
			return err
		},
		"renew twice": func(p *syncfixture.Peer, tx session.Tx, _ protocol.Feed) error {
			_, first := origins.Renew(tx, p.Rep, p.ID)
			_, second := origins.Renew(tx, p.Rep, p.ID)
			return errors.Join(first, second)
		},
		"reissue": func(p *syncfixture.Peer, tx session.Tx, f protocol.Feed) error {
			_, err := origins.Reissue(tx, p.Rep, p.Moment(), p.ID, f, 1, syncfixture.Nowhere)
			return err
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := syncfixture.NewPeer(t, "edge-1")
			p.Talk("s", 2)
			known, full := p.Feed(), errors.New("disk full")
			for range 2 {
				err := p.Disk.Update(func(tx session.Tx) error { return cmp.Or(change(p, tx, known), full) })
				if !errors.Is(err, full) {
					t.Fatal(err)
				}
			}
			p.Must("s", syncfixture.Say("after"))
			if p.Feed() != known || p.Head(known).Seq != 4 {
				t.Errorf("it writes under %s, and %s has %d ops, want 4 there", p.Rep.Origin(), known.Origin, p.Head(known).Seq)
			}
		})
	}
}

// TestReissueAfterARestore: the core holds more of our feed than we do. What was
// written before that was noticed moves with the origin, and if nothing was only
// the origin changes, also in a space of which nothing is left.
func TestReissueAfterARestore(t *testing.T) {
	t.Parallel()
	p := syncfixture.NewPeer(t, "edge-1")
	p.Talk("s", 1)
	old := p.Feed()
	reissue := func(f protocol.Feed, after vclock.Seq) (done origins.Reissued) {
		p.MustUpdate(func(tx session.Tx) (err error) {
			done, err = origins.Reissue(tx, p.Rep, p.Moment(), p.ID, f, after, syncfixture.Nowhere)
			return err
		})
		return done
	}
	p.Must("s", syncfixture.Say("before the core is heard"))
	done := reissue(old, 2)
	if len(done.Cut) != 1 || done.Cut[0].Seq != 2 || done.Grown.Seq != 1 || p.Rep.Origin() == old.Origin {
		t.Errorf("Reissue = %+v, want one op made again", done)
	}
	p.Must("s", syncfixture.Say("afterwards"))
	now := p.Feed()
	done = reissue(now, p.Head(now).Seq)
	if done.Grown.Seq != 0 || done.Origin == now.Origin || done.Origin != p.Rep.Origin() {
		t.Errorf("Reissue of nothing = %+v, want a new origin and no ops", done)
	}
	want := []protocol.EdgeInput{protocol.NewOrigin{Origin: done.Origin}}
	if got := done.Inputs(now.Origin); !reflect.DeepEqual(got, want) {
		t.Errorf("Inputs = %+v, want %+v", got, want)
	}
	lost := p.Rep.Origin()
	done = reissue(protocol.Feed{Space: "other", Origin: lost}, 0)
	if done.Origin == lost || done.Grown.Seq != 0 {
		t.Errorf("Reissue of a feed that is gone = %+v, want another origin than %s", done, lost)
	}
}
