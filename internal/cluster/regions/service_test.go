package regions

import (
	"context"
	"crypto/rand"
	"errors"
	"log/slog"
	"slices"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/cluster/ledger"
	"github.com/causeway-sync/causeway/internal/region"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/sync/erasure"
	"github.com/causeway-sync/causeway/internal/sync/regionlink"
	"github.com/causeway-sync/causeway/protocol"
)

const fileID = "sha256-2cf24dba5fb0a30e26e83b2ac5b9e29e1b161e5c1fa7425e73043362938b9824"

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// newService returns a service of region "eu" that does not run. Region "us" holds all spaces except "patients", which is
// pinned, and "moved", which it held before.
func newService(t *testing.T) *Service {
	data, log := t.TempDir(), slog.New(slog.DiscardHandler)
	own, err := credentials.Found(data, "test", "eu-1", credentials.Settings{Begins: "eu"})
	must(t, err)
	records, err := ledger.Open(ledger.Config{Data: data, Own: own, Changed: func() {}, Log: log})
	must(t, err)
	root, err := credentials.RootKey(data)
	must(t, err)
	placed, err := trust.SignMap(rand.Reader, root, &region.Map{Number: 1, Regions: []string{"eu", "us"}, Rules: []region.Rule{
		{Pattern: "*", Regions: []string{"eu", "us"}},
		{Pattern: "moved", Regions: []string{"eu"}, Former: []string{"us"}},
		{Pattern: "patients", Regions: []string{"eu"}, Pinned: true},
	}})
	must(t, err)
	must(t, records.TakeAbroad([]trust.Record{placed}))
	return New(Config{Own: own, Ledger: records, Log: log})
}

func fileIn(space string) protocol.File { return protocol.File{Space: space, Session: "s", ID: fileID} }

// storedFiles lists three files on two pages, and counts the requests for their contents.
type storedFiles struct {
	Files
	given int
}

func (*storedFiles) Page(after string) (protocol.FileList, error) {
	if after == "" {
		return protocol.FileList{Files: asNew([]protocol.File{fileIn("first"), fileIn("patients")}), Next: "more"}, nil
	}
	return protocol.FileList{Files: asNew([]protocol.File{fileIn("second")})}, nil
}

func (f *storedFiles) Answer([]byte, string, func(string, []byte) error) { f.given++ }

func TestFilesAreListedOnceAndThenOnlyNewOnes(t *testing.T) {
	t.Parallel()
	s := newService(t)
	s.cfg.Files = &storedFiles{}
	var at filesAsk
	next := func(when string, want ...string) {
		t.Helper()
		told, err := s.tellFiles("us", at)
		must(t, err)
		at = told.Next
		if !slices.EqualFunc(told.Files, want, func(f protocol.FileListed, space string) bool { return f.Space == space }) {
			t.Fatalf("%s: %+v, want files of %v", when, told.Files, want)
		}
	}
	next("the first page", "first")
	s.recent.add(fileIn("new"))
	s.recent.add(fileIn("patients"))
	next("the second page", "second")
	next("what came meanwhile", "new")
	next("nothing new")
	for when, change := range map[string]func(){
		"after a restart":   func() { s.run++ },
		"under another map": func() { at.Map++ },
		"after too many files": func() {
			for range recentKept + 1 {
				s.recent.add(fileIn("new"))
			}
		},
	} {
		change()
		next(when, "first")
		next(when, "second")
	}
}

func TestAnswersFollowThePlacement(t *testing.T) {
	t.Parallel()
	s, files := newService(t), &storedFiles{}
	s.cfg.Files = files
	s.cfg.Erasures = func(context.Context, erasure.Ask) (erasure.Told, error) { return erasure.Told{}, nil }
	for space, want := range map[string]struct{ file, erasures error }{
		"shop": {nil, nil}, "moved": {trust.ErrForbidden, nil}, "patients": {trust.ErrForbidden, trust.ErrForbidden},
	} {
		ask, err := protocol.AppendMessage(nil, protocol.FileAsk{File: fileIn(space), Most: 1})
		must(t, err)
		if err := s.answer("us", trust.Message{Subject: protocol.FileSubject(protocol.AllCores), Data: ask}); !errors.Is(err, want.file) {
			t.Errorf("a file of %s: %v, want %v", space, err, want.file)
		}
		if _, err := s.tellErasures("us", erasure.Ask{Space: space}); !errors.Is(err, want.erasures) {
			t.Errorf("erasures of %s: %v, want %v", space, err, want.erasures)
		}
	}
	if files.given != 1 {
		t.Errorf("%d files were given, want 1", files.given)
	}
	from := trust.Identity{Name: "us-1", Region: "us"}
	for what, err := range map[string]error{
		"a signal in a pinned space": s.Hear(from, trust.Message{Subject: protocol.SignalSubject("us-1", "patients", "s")}),
		"another node's inbox":       s.Hear(from, trust.Message{Subject: namesSubject, Reply: trust.Inbox("us-2") + ".1"}),
		"an unknown subject":         s.answer("us", trust.Message{Subject: "cw.region.unknown"}),
	} {
		if !errors.Is(err, trust.ErrForbidden) {
			t.Errorf("%s: %v, want it to be forbidden", what, err)
		}
	}
}

func TestRecordsAreListedAgainAfterARestart(t *testing.T) {
	t.Parallel()
	s := newService(t)
	all, err := s.tellNames(namesAsk{})
	must(t, err)
	if records, err := s.tellRecords(all.Names); err != nil || len(records) == 0 || len(records) != len(all.Names) {
		t.Fatalf("%d records for the names %v: %v", len(records), all.Names, err)
	}
	if more, err := s.tellNames(namesAsk{After: all.Next}); err != nil || len(more.Names) > 0 {
		t.Errorf("after the end of the list: %v, %v", more.Names, err)
	}
	if again, err := New(s.cfg).tellNames(namesAsk{After: all.Next}); err != nil || !slices.Equal(again.Names, all.Names) {
		t.Errorf("after a restart: %v, %v; want %v", again.Names, err, all.Names)
	}
}

func TestStatusReportsARegionThatIsBehind(t *testing.T) {
	t.Parallel()
	s := newService(t)
	for age, want := range map[time.Duration][]string{behindAfter - time.Second: nil, behindAfter: {"region_behind"}} {
		own := regionlink.Report{Lags: map[string]regionlink.Lag{"us": {Ops: 3, Age: age}}}
		s.view.Store(&view{standings: regionlink.Standings{{Region: "eu", Report: own}, {Region: "us"}}})
		var st service.Status
		s.Report(&st)
		if st.Regions[1].Behind.Ops != 3 || !slices.EqualFunc(st.Degraded, want, func(d service.Degradation, mode string) bool { return d.Name == mode }) {
			t.Errorf("a lag of %v: %+v, %+v; want the modes %v", age, st.Regions, st.Degraded, want)
		}
	}
}
