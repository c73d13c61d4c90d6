package readcache_test

import (
	"errors"
	"fmt"
	"reflect"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/author"
	"github.com/causeway-sync/causeway/internal/session/redislist"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/internal/store/kv"
	"github.com/causeway-sync/causeway/internal/store/memstore"
	"github.com/causeway-sync/causeway/internal/store/readcache"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

const (
	space = "shop"
	start = 1_000_000 // of the clocks, in milliseconds

	unreadBytes = 16 << 10
)

// disk is a store with a read cache.
type disk interface {
	Update(func(session.Tx) error) error
	CachedView(func(*readcache.View) error) error
}

// memDisk is the simulator's store with the real cache.
type memDisk struct {
	*memstore.Mem
	cache *readcache.Cache
}

func newMemDisk(cacheBytes int) memDisk {
	d := memDisk{memstore.New(), readcache.New(unreadBytes)}
	d.cache.Resize(cacheBytes)
	return d
}

func (d memDisk) Update(do func(session.Tx) error) error {
	var b *kv.Batch
	before := d.Commits()
	err := d.Mem.Update(func(tx session.Tx) error {
		b = kv.NewBatch(checkedReader{d.cache.Reader(tx, before), tx}, 0)
		err := do(b)
		for w := range b.All() {
			if err == nil && w.Deleted {
				err = tx.Delete([]byte(w.Key))
			} else if err == nil {
				err = tx.Put([]byte(w.Key), w.Value)
			}
		}
		return err
	})
	if err == nil {
		d.cache.Commit(d.Commits(), b)
	}
	return err
}

func (d memDisk) CachedView(read func(*readcache.View) error) error {
	return d.View(func(r session.Reader) error { return d.cache.View(r, d.Commits(), read) })
}

// snapshot returns a disk that keeps the present records, and shares the cache.
func (d memDisk) snapshot() memDisk { return memDisk{d.Clone(), d.cache} }

// checkedReader panics if a transaction gets another value from the cache than the store has. An error could pass for a refusal.
type checkedReader struct {
	session.Reader
	store session.Reader
}

func (r checkedReader) Get(key []byte) ([]byte, error) {
	got, err := r.Reader.Get(key)
	if want, _ := r.store.Get(key); !reflect.DeepEqual(got, want) {
		panic(fmt.Sprintf("%q is %q, want %q", key, got, want))
	}
	return got, err
}

// site is a node with a clock of its own.
type site struct {
	disk
	t       *testing.T
	replica *replica.Replica
	now     replica.Now
	unsaid  []string // the rest of the exchange that the site has begun
}

func newSite(t *testing.T, name string, d disk) *site {
	s := &site{disk: d, t: t, now: replica.Now{Wall: start}}
	s.replica = look(s, func(r session.Reader) (*replica.Replica, error) { return replica.Open(r, vclock.Origin(name+"~1")) })
	return s
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// look reads without the cache.
func look[T any](s *site, read func(session.Reader) (T, error)) (result T) {
	s.t.Helper()
	must(s.t, s.CachedView(func(v *readcache.View) (err error) {
		result, err = read(v.Store())
		return err
	}))
	return result
}

func (s *site) commit(do func(session.Tx) error) {
	s.t.Helper()
	must(s.t, s.Update(do))
}

// session returns the latest session of the one name that the tests use.
func (s *site) session() string {
	return look(s, func(r session.Reader) (string, error) { return session.Locate(r, space, "s") })
}

func (s *site) held() vclock.Vector {
	return look(s, func(r session.Reader) (vclock.Vector, error) { return replica.Vector(r, space) })
}

// try returns the ops of an action, or none if the session refuses it.
func (s *site) try(do session.Action) []session.Op {
	s.t.Helper()
	return s.tryWith(author.Run, do)
}

func (s *site) tryWith(run author.Func, do session.Action) []session.Op {
	s.t.Helper()
	var w session.Written
	cmd := session.Command{Space: space, Session: s.session(), Do: do}
	err := s.Update(func(tx session.Tx) (err error) {
		w, err = s.replica.WriteWith(run, tx, s.now, cmd)
		return err
	})
	if errors.Is(err, session.ErrCorrupt) {
		s.t.Fatalf("%T: %v", do, err)
	} else if err != nil {
		return nil
	}
	return w.Ops
}

// frames returns up to so many ops that a version lacks.
func (s *site) frames(after vclock.Vector, ops int) []*protocol.Frame {
	return look(s, func(r session.Reader) ([]*protocol.Frame, error) {
		frames, _, _, err := replica.Missing(r, space, after, replica.Budget{Ops: ops, Bytes: 1 << 20})
		return frames, err
	})
}

// pull takes up to so many ops of another site, and reports whether there were any.
func (s *site) pull(from *site, ops int) bool {
	frames := from.frames(s.held(), ops)
	for _, f := range frames {
		s.commit(func(tx session.Tx) error {
			_, err := s.replica.Ingest(tx, s.now, f)
			return err
		})
	}
	return len(frames) > 0
}

// purge removes the records of erased sessions, and reports whether there were any.
func (s *site) purge() bool {
	gone := look(s, func(r session.Reader) ([]replica.Gone, error) { return replica.Unpurged(r, 10, nil) })
	for _, g := range gone {
		for more := true; more; {
			s.commit(func(tx session.Tx) (err error) {
				more, err = replica.Purge(tx, g, 100)
				return err
			})
		}
	}
	return len(gone) > 0
}

// messagesIn returns the messages of a session, or none if the session is not open.
func messagesIn(r session.Reader, id string) ([]session.Message, error) {
	list, _, err := views.Messages(r, space, id, session.Query{})
	if errors.Is(err, session.ErrNoSession) || errors.Is(err, session.ErrSessionErased) || errors.Is(err, session.ErrSessionExpired) {
		return nil, nil
	}
	return list, err
}

// draftOf reads a line of testdata/exchanges.txt: a message as it is posted, or "push" and an element of a Redis list.
func draftOf(line string) (d session.Draft) {
	if element, ok := strings.CutPrefix(line, "push "); ok {
		return redislist.Draft([]byte(element), redislist.Position{})
	}
	texts := map[string]*string{"id": &d.ID, "role": &d.Role, "name": &d.Name, "tool_call_id": &d.ToolCallID}
	values := map[string]*[]byte{"content": &d.Content, "tool_calls": &d.ToolCalls, "metadata": &d.Metadata}
	var more modelapi.Object
	for name, value := range modelapi.Members([]byte(line)) {
		switch {
		case texts[name] != nil:
			*texts[name] = strings.Trim(string(value), `"`)
		case values[name] != nil:
			*values[name] = value
		default:
			more.Raw(name, value)
		}
	}
	d.More = more.JSON()
	if string(d.More) == "{}" {
		d.More = nil
	}
	if d.Role == "" {
		d.Role = modelapi.RoleOf(modelapi.Stored{ID: d.ID, Content: d.Content, More: d.More})
	}
	return d
}
