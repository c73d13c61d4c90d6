package readcache_test

import (
	"errors"
	"fmt"
	"iter"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/redislist"
	"github.com/causeway-sync/causeway/internal/store/readcache"
)

// countingReader counts the lookups in a store, and the records that scans find.
type countingReader struct {
	session.Reader
	records int
}

func (c *countingReader) Get(key []byte) ([]byte, error) {
	c.records++
	return c.Reader.Get(key)
}

func (c *countingReader) Scan(prefix, from []byte, reverse bool) iter.Seq2[session.Entry, error] {
	c.records++
	return func(yield func(session.Entry, error) bool) {
		for e, err := range c.Reader.Scan(prefix, from, reverse) {
			if c.records++; !yield(e, err) {
				return
			}
		}
	}
}

// talk is a session with all exchanges that name no file.
type talk struct {
	*site
	disk memDisk
	ids  []string
}

func newTalk(t *testing.T) *talk {
	disk := newMemDisk(8 << 20)
	k := &talk{site: newSite(t, "a", disk), disk: disk}
	k.try(session.OpenSession{})
	for i, exchange := range slices.Repeat(strings.Split(strings.TrimSpace(exchanges), "\n\n"), 2) {
		if !strings.Contains(exchange, "$FILE") {
			k.say(strings.Split(strings.NewReplacer("$N", strconv.Itoa(i), "$CALL", fmt.Sprint("call_", i)).Replace(exchange), "\n")...)
		}
	}
	return k
}

func (k *talk) say(lines ...string) {
	for _, line := range lines {
		ops := k.try(session.Append{Messages: []session.Draft{draftOf(line)}})
		if ops == nil {
			k.t.Fatalf("refused: %s", line)
		}
		k.ids = append(k.ids, session.MessageID(&ops[0]))
	}
}

// read reads the whole session in a form, and returns how many records that took.
func (k *talk) read(form string) int {
	q := query{session: "s", ids: k.ids}
	switch form {
	case "plain":
	case "redis":
		q.list = &redislist.Reader{Shape: redislist.LangChain, Shared: true}
	case "model":
		q.Query = session.Query{Model: true, Repair: true}
	default:
		q.Query = session.Query{Model: true, Repair: true, For: form, Tokens: 100_000, Files: q.files}
	}
	var counted countingReader
	must(k.t, k.disk.CachedView(func(v *readcache.View) error {
		counted.Reader = v
		if a := q.ask(cachedReader{uncachedReader{&counted, q.files}, v}); a.Error != "" {
			return errors.New(a.Error)
		}
		return nil
	}))
	return counted.records
}

// A turn reads the head of the session and the new messages, however long the page is.
func TestWarmTurnReadsFewRecords(t *testing.T) {
	t.Parallel()
	k := newTalk(t)
	for _, form := range forms() {
		cold, again := k.read(form), k.read(form)
		k.say(`{"role":"assistant","content":"There."}`, `{"role":"user","content":"And then?"}`)
		if turn := k.read(form); cold < 100 || again != 1 || turn > 1+2*4 {
			t.Errorf("%s reads %d records at first, %d the next time, and %d after two messages", form, cold, again, turn)
		}
	}
}

// A text leaves the memory with the commit that takes it away, although nobody reads the session again.
func TestRemovedTextLeavesTheCache(t *testing.T) {
	t.Parallel()
	const long = 20_000
	k := newTalk(t)
	k.say(`{"role":"user","content":"` + strings.Repeat("x", long) + `"}`)
	for _, form := range forms() {
		k.read(form)
	}
	before := k.disk.cache.Stats().Bytes
	k.try(session.RedactMessage{ID: k.ids[len(k.ids)-1]})
	if freed := before - k.disk.cache.Stats().Bytes; freed < long*len(forms()) {
		t.Errorf("the redaction freed %d bytes", freed)
	}
	k.try(session.EraseSession{})
	if k.purge(); k.disk.cache.Stats().Bytes != 0 {
		t.Errorf("after the erasure: %+v", k.disk.cache.Stats())
	}
}
