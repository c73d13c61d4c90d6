package redisapi

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/internal/sync/writes"
	"github.com/causeway-sync/causeway/internal/testing/need"
)

// sight is what commands go by in what is held of a session.
func (h *held) sight() string {
	parts := map[string]string{}
	for name, p := range h.parts {
		if p.kind() == kindNone && !p.List && !p.Apart && p.Until == 0 { // empty is as good as absent
			continue
		}
		var fields []string
		for r := range p.Hash.from(0) {
			fields = append(fields, fmt.Sprintf("%d %q %s %s %v %q", r.order, r.name, r.value, r.filed, r.added, r.text()))
		}
		parts[name] = fmt.Sprintf("%q %s %v %q %v %v %v %v %v",
			p.Key, p.String, p.Added, sum(p.String, p.Added), fields, slices.Collect(p.Set.from(0)), p.List, p.Apart, p.Until)
	}
	return fmt.Sprintf("%s %s %v %v %d %v %v %+v", h.id, h.version, h.there, h.expires, h.messages, h.others, h.idle, parts)
}

// What is remembered of a session is what the session shows, whatever was written.
func TestViewsAreWhatSessionsShow(t *testing.T) {
	t.Parallel()
	seed := need.Seed(t)
	rng := rand.New(rand.NewPCG(seed, 1))
	m := newMemory(t)
	var known viewCache
	keys := []string{"a", "agents:session:b", "agents:session:b:messages", "message_store:c", "c", "odd key\x00"}
	values := []string{"7", "tröt", "\xff\x00", "", "x y"}
	lines := []string{
		"set K V", "set K V ex 100", "set K V keepttl", "append K V", "incr K", "incrby K 5", "getdel K", "del K", "expire K 100",
		"persist K", "hset K f V g V", "hset K V2 V", "hincrby K f 3", "hdel K f", "hdel K g V2", "sadd K V V", "sadd K a b V", "srem K V",
		"rpush K V V", "lpush K V", "lpop K", "lset K 0 V", "setnx K V",
	}
	broken := errorString("taken back")
	for range 3000 {
		key := keys[rng.IntN(len(keys))]
		var args [][]byte
		for word := range strings.FieldsSeq(lines[rng.IntN(len(lines))]) {
			switch word {
			case "K":
				word = key
			case "V":
				word = values[rng.IntN(len(values))]
			case "V2":
				word = fmt.Sprint("f", rng.IntN(3))
			}
			args = append(args, []byte(word))
		}
		err := m.Together(t.Context(), "default", "", func(w writes.Writing) error {
			run := &txn{Reader: w, w: w, space: "default", now: time.Now(), views: &known, origin: m.Origin(), cursors: &cursors{}, memory: &meter{}}
			_, refused := commands[string(args[0])].do(run, args[1:])
			for _, again := range []*txn{run, {Reader: w, space: "default", now: run.now, views: &known, origin: m.Origin()}} {
				name := placeOf(key).session
				got, err := again.hold(name)
				if err != nil {
					return err
				}
				want, err := again.look(name, got.id, got.version)
				if err != nil {
					return err
				}
				if got.sight() != want.sight() {
					t.Fatalf("after %q (%v):\n got %s\nwant %s", args, refused, got.sight(), want.sight())
				}
				if got.there {
					again.memory = &meter{}
					x, err := again.index(got, placeOf(key))
					if err != nil {
						return err
					}
					shown, _, err := views.Messages(again, "default", got.id, session.Query{})
					n := 0
					for i := range shown {
						n += boolean(!shown[i].Redacted)
					}
					if err != nil || n != x.len() {
						t.Fatalf("after %q: %d messages, %v, want %d", args, x.len(), err, n)
					}
				}
			}
			if rng.IntN(10) == 0 {
				return broken // the next write gets the same numbers
			}
			return nil
		})
		if err != nil && err != broken {
			t.Fatal(err)
		}
	}
}

type errorString string

func (e errorString) Error() string { return string(e) }
