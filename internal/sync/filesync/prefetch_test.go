package filesync

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/format/large"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/testing/syncfixture"
	"github.com/causeway-sync/causeway/protocol"
)

// fileSite is an edge with a Prefetch, and the files of its core, in virtual time. A part takes 10 ms.
type fileSite struct {
	*syncfixture.Host
	p       *Prefetch
	history time.Duration
	cache   int64
	behind  bool
	wake    protocol.Instant
	pending []func() // answers and commits

	core, parts map[protocol.File][]byte
	used        map[protocol.File]uint64 // the whole files at the edge
	evicted     map[protocol.File]bool
	fetched     []string // the sessions of the files that came, in order
	asks        int
}

func newFileSite(t *testing.T) *fileSite {
	s := &fileSite{Host: syncfixture.NewHost(t, "edge-1"), cache: 1 << 40, core: map[protocol.File][]byte{}, parts: map[protocol.File][]byte{},
		used: map[protocol.File]uint64{}, evicted: map[protocol.File]bool{}}
	s.restart()
	return s
}

func (s *fileSite) restart() {
	s.p, s.pending = &Prefetch{Host: s, Fetches: true, History: s.history}, nil
	s.p.Reach("core-1")
}

func (s *fileSite) run(d time.Duration) {
	for end := s.Time.Later(d); s.Time < end; {
		due := s.pending
		s.Time, s.WallTime, s.pending = s.Time.Later(10*time.Millisecond), s.WallTime+10, nil
		for _, call := range due {
			call()
		}
		if s.Time >= s.wake {
			s.p.Wake()
		}
	}
}

func (s *fileSite) Now() protocol.Instant               { return s.Time }
func (s *fileSite) Wall() uint64                        { return s.WallTime }
func (s *fileSite) Wake(after time.Duration)            { s.wake = s.Time.Later(after) }
func (s *fileSite) Indexed() bool                       { return true }
func (s *fileSite) Carries(string) bool                 { return true }
func (s *fileSite) Behind(string) bool                  { return s.behind }
func (s *fileSite) Holds(f protocol.File) bool          { return s.used[f] > 0 }
func (s *fileSite) Evicted(f protocol.File) bool        { return s.evicted[f] }
func (s *fileSite) Failed(err error)                    { s.T.Error(err) }
func (s *fileSite) Held(f protocol.File) (int64, error) { return int64(len(s.parts[f])), nil }

func (s *fileSite) Update(do func(session.Tx) error, then func(error)) {
	s.pending = append(s.pending, func() {
		err := s.Disk.Update(do)
		s.pending = append(s.pending, func() { then(err) })
	})
}

func (s *fileSite) Read(f protocol.File, at int64, most int) ([]byte, error) {
	if !s.Holds(f) {
		return nil, errors.New("not at the edge")
	}
	return s.parts[f][at:][:most], nil
}

func (s *fileSite) Room() (free, used int64) {
	for f := range s.used {
		used += int64(len(s.parts[f]))
	}
	return s.cache - used, used
}

func (s *fileSite) MakeRoom(need int64, before uint64, then func(int64)) {
	older := slices.SortedFunc(maps.Keys(s.used), func(a, b protocol.File) int { return cmp.Compare(s.used[a], s.used[b]) })
	older = slices.DeleteFunc(older, func(f protocol.File) bool { return s.used[f] >= before })
	var total int64
	for _, f := range older {
		total += int64(len(s.parts[f]))
	}
	for i := 0; need > 0 && need <= total; i++ {
		f := older[i]
		need, s.evicted[f] = need-int64(len(s.parts[f])), true
		delete(s.used, f)
		delete(s.parts, f)
		s.p.FileMoved(f)
	}
	then(total)
}

func (s *fileSite) Fetch(_ string, fetch Download, written uint64, then func(error)) {
	fetch.Host = s
	fetch.Do(func(err error) {
		if err == nil {
			s.used[fetch.File], s.evicted[fetch.File], s.fetched = written, false, append(s.fetched, fetch.File.Session)
		}
		then(err)
	})
}

func (s *fileSite) Ask(ask protocol.FileAsk, then func(*protocol.FilePart, error)) {
	s.asks++
	s.pending = append(s.pending, func() {
		content := s.core[ask.File]
		if content == nil {
			then(nil, errors.New("not at the core"))
			return
		}
		rest := content[ask.At:]
		then(&protocol.FilePart{File: ask.File, Size: uint64(len(content)), At: ask.At, Data: rest[:min(ask.Most, len(rest))]}, nil)
	})
}

func (s *fileSite) Add(part protocol.FilePart) (int64, bool, error) {
	s.parts[part.File] = append(s.parts[part.File], part.Data...)
	return int64(len(s.parts[part.File])), len(s.parts[part.File]) == int(part.Size), nil
}

// pack puts JSON into a file at the core, and returns the reference.
func (s *fileSite) pack(id, json string) []byte {
	packer, text := large.Packer{}, []byte(json)
	packer.Fit(400, large.Part{JSON: &text})
	for name, parts := range packer.Files {
		s.core[protocol.File{Space: syncfixture.Space, Session: id, ID: name}] = bytes.Join(parts, nil)
	}
	return text
}

func (s *fileSite) value(id string, size int) []byte {
	return s.pack(id, `"`+strings.Repeat("x", size-2)+`"`)
}

// photo stores a file at the core, and returns a content that shows it.
func (s *fileSite) photo(id string, size int) []byte {
	f := protocol.File{Space: syncfixture.Space, Session: id, ID: fmt.Sprintf("sha256-%064d", size)}
	s.core[f] = make([]byte, size)
	return fmt.Appendf(nil, `[{"type":"file","file":{"file_id":%q}}]`, f.ID)
}

func (s *fileSite) change(id string, what session.Action) {
	s.Do(syncfixture.Space, id, what)
	s.p.Changed(syncfixture.Space, id)
}

// begin opens a session with the message m.
func (s *fileSite) begin(id string, content []byte) {
	s.Open(syncfixture.Space, id)
	s.change(id, appendOf("m", content))
}

func appendOf(id string, content []byte) session.Append {
	return session.Append{Messages: []session.Draft{{ID: id, Role: "user", Content: content}}}
}

func (s *fileSite) want(toCome, left int, fetched string) {
	s.T.Helper()
	if r, got := s.p.Report(), strings.Join(s.fetched, " "); r.Count != toCome || r.LeftAtCore != left || r.Checking || got != fetched {
		s.T.Fatalf("fetched %q with the report %+v, want %q, %d to come and %d left", got, r, fetched, toCome, left)
	}
}

// The commits fall into every phase of reading and deleting a notice, and nobody calls Changed.
func TestPrefetchCountsAFileFromItsCommitOn(t *testing.T) {
	t.Parallel()
	s := newFileSite(t)
	s.behind = true
	s.Open(syncfixture.Space, "a")
	for i := range 60 {
		s.Do(syncfixture.Space, "a", appendOf("", s.value("a", 1000+i)))
		s.run(10 * time.Millisecond)
		s.want(i+1, 0, "")
	}
}

func TestPrefetchTakesMessagesFirstAndThenTheNewestFile(t *testing.T) {
	t.Parallel()
	s := newFileSite(t)
	s.behind = true
	s.begin("a", s.value("a", 10_000))
	s.begin("b", s.photo("b", 10_000))
	s.begin("digest", fmt.Appendf(nil, `"the image is sha256-%064d"`, 1))
	s.run(time.Minute)
	s.restart()
	s.want(2, 0, "")
	s.behind = false
	s.run(time.Second)
	s.want(0, 0, "b a")
}

func TestPrefetchFindsAttachmentsInsideALargeValue(t *testing.T) {
	t.Parallel()
	s := newFileSite(t)
	mention := fmt.Sprintf(`{"type":"text","text":"sha256-%064d"},`, 1)
	s.begin("a", s.pack("a", "["+strings.Repeat(mention, 20)+string(s.photo("a", 5000)[1:])))
	for len(s.fetched) < 2 && s.Time < protocol.Instant(time.Second) {
		s.want(1, 0, strings.Join(s.fetched, " "))
		s.run(10 * time.Millisecond)
	}
	s.want(0, 0, "a a")
}

func TestPrefetchIsCheckingUntilItHasReadAllSessions(t *testing.T) {
	t.Parallel()
	s := newFileSite(t)
	s.behind = true
	for i := range 3 * lookBatch {
		s.begin(fmt.Sprint(i), s.value(fmt.Sprint(i), 1000))
	}
	for range 2 { // with notices, and after a restart without them
		if r := s.p.Report(); !r.Checking {
			t.Fatalf("%d files are to come, and the report claims to be whole", r.Count)
		}
		s.run(time.Second)
		s.want(3*lookBatch, 0, "")
		s.restart()
	}
}

func TestPrefetchGoesAroundLostFiles(t *testing.T) {
	t.Parallel()
	s := newFileSite(t)
	for _, id := range []string{"good", "late", "redacted", "edited", "erased"} {
		s.begin(id, s.value(id, 1000))
	}
	s.change("replaced", session.OpenSession{Context: fmt.Appendf(nil, `{"a":%s}`, s.value("replaced", 1000))})
	maps.DeleteFunc(s.core, func(f protocol.File, _ []byte) bool { return f.Session != "good" })
	s.run(time.Second)
	s.want(5, 0, "good")
	if s.run(10 * time.Minute); s.asks > 5*50 {
		t.Errorf("%d questions for five lost files in ten minutes", s.asks)
	}
	s.change("redacted", session.RedactMessage{ID: "m"})
	s.change("edited", session.EditMessage{ID: "m", Content: []byte(`"short"`)})
	s.change("erased", session.EraseSession{})
	s.change("replaced", session.PatchContext{Patch: []byte(`{"a":1}`)})
	s.want(1, 0, "good")
	s.value("late", 1000)
	s.run(prefetchRetry + time.Second)
	s.want(0, 0, "good late")
	s.MustUpdate(func(tx session.Tx) error {
		for e, err := range tx.Scan([]byte(session.FileEntryPrefix), nil, false) {
			if _, id, _ := session.ParseFileKey(e.Key); err != nil || !slices.Contains(s.fetched, id) {
				t.Errorf("the index still has %q, %v", e.Key, err)
			}
		}
		return nil
	})
}

func TestPrefetchKeepsTheNewestFilesWithinTheCache(t *testing.T) {
	t.Parallel()
	s := newFileSite(t)
	s.cache = 25_000
	for _, id := range []string{"a", "b", "c"} {
		s.begin(id, s.value(id, 10_000))
	}
	s.run(time.Minute)
	s.want(0, 1, "c b")
	s.begin("d", s.photo("d", 10_000))
	s.begin("huge", s.photo("huge", 30_000))
	for range 3 { // b has given way to d, and neither time nor a restart brings it back
		s.run(time.Minute)
		s.want(0, 3, "c b d")
		s.restart()
	}
	s.cache = 100_000
	s.run(time.Minute)
	s.want(0, 0, "c b d huge b a")
}

func TestPrefetchLeavesOldFilesUntilTheirSessionGoesOn(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		history, idle time.Duration
		left          int
		first, all    string
	}{
		{time.Hour, 2 * time.Hour, 2, "context", "context value photo"},
		{0, 2 * recentFor, 1, "context value", "context value photo"},
	} {
		s := newFileSite(t)
		s.begin("photo", s.photo("photo", 1000))
		s.begin("value", s.value("value", 1000))
		s.change("context", session.OpenSession{Context: fmt.Appendf(nil, `{"a":%s}`, s.value("context", 1000))})
		s.history, s.WallTime = c.history, s.WallTime+uint64(c.idle.Milliseconds())
		s.restart()
		s.run(time.Second)
		s.want(0, c.left, c.first)
		s.change("photo", appendOf("", []byte(`"again"`)))
		s.change("value", appendOf("", []byte(`"again"`)))
		s.run(time.Second)
		s.want(0, 0, c.all)
	}
}

func TestPrefetchLetsOtherFilesPassASlowOne(t *testing.T) {
	t.Parallel()
	s := newFileSite(t)
	s.begin("small", s.value("small", 1000))
	s.begin("slow", s.photo("slow", 1<<20))
	s.run(30 * time.Millisecond)
	s.Time = s.Time.Later(prefetchTurn)
	s.run(time.Second)
	s.want(0, 0, "small slow")
}
