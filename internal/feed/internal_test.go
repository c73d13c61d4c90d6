package feed

import (
	"encoding/json"
	"errors"
	"net/http"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
)

// The hashes are those of the tests of Kafka's own clients. Released versions chose partitions by them too.
func TestPartitionsStayAsReleased(t *testing.T) {
	t.Parallel()
	for key, hash := range map[string]int32{
		"21": -973932308, "foobar": -790332482, "a-little-bit-long-string": -985981536, "a-little-bit-longer-string": -1486304829,
		"lkjh234lh9fiuh90y23oiuhsafujhadof229phr9h19h89h8": -58897971, "abc": 479470107, "": 275646681,
	} {
		p, r := partitioner.ForTopic("turns"), record(Change{Session: key})
		if !p.RequiresConsistency(r) {
			t.Errorf("key %q would move to another partition while its own has no leader", key)
		}
		for _, n := range []int{1, 3, 12, 1000003} {
			if got, want := p.Partition(r, n), int(hash&0x7fffffff)%n; got != want {
				t.Errorf("key %q goes to partition %d of %d, want %d", key, got, n, want)
			}
		}
	}
}

func TestChangeID(t *testing.T) {
	t.Parallel()
	const raw = `{"type":"message","session":"s","op":"till~abc.1","version":"v1","at":"2026-01-02T03:04:05.006Z","n":1e400,"text":"<é>"}`
	read := func(space, old, with string) Change {
		c, err := readChange(space, []byte(strings.Replace(raw, old, with, 1)))
		if err != nil {
			t.Fatal(err)
		}
		return c
	}
	first := read("a", "", "")
	// From: printf '1:a10:till~abc.124:2026-01-02T03:04:05.006Z' | sha256sum
	if want := `{"id":"2ed66f9a8586544a714cc79eae6f24dc","space":"a",` + raw[1:]; string(first.JSON) != want {
		t.Errorf("the change is %s, want %s", first.JSON, want)
	}
	if read("a", "v1", "v2").ID != first.ID {
		t.Error("the id depends on the order in which a node lists changes")
	}
	for what, other := range map[string]Change{
		"space": read("b", "", ""), "op": read("a", "abc.1", "abc.2"), "cluster": read("a", "~abc", "~xyz"), "clone of the disk": read("a", "05.006", "05.007"),
	} {
		if other.ID == first.ID {
			t.Errorf("a change of another %s has the same id", what)
		}
	}
	for field := range reflect.TypeFor[session.Change]().Fields() {
		if name, _, _ := strings.Cut(field.Tag.Get("json"), ","); name == "id" || name == "space" {
			t.Errorf("the API's changes have the field %s, which a feed would add a second time", name)
		}
	}
}

func TestBatchesGrowAgain(t *testing.T) {
	t.Parallel()
	page := make([]Change, 200)
	for i := range page {
		page[i].JSON = make(json.RawMessage, 10<<10)
	}
	var b batches
	if n := len(b.next(page)); n != 90 {
		t.Fatalf("the first batch has %d changes of 10 KiB, want 90", n)
	}
	b.halve(page[:1])
	if n := len(b.next(page)); n != 1 {
		t.Fatalf("a batch has %d changes that each exceed the limit, want 1", n)
	}
	for range 20 * growAfter {
		b.taken()
	}
	if n := len(b.next(page)); n != 90 {
		t.Errorf("after many successes a batch has %d changes, want 90", n)
	}
}

func TestPauses(t *testing.T) {
	t.Parallel()
	var r retries
	busy := answered(&http.Response{StatusCode: http.StatusTooManyRequests, Header: http.Header{"Retry-After": {"120"}}}, nil)
	if step, pause := r.after(busy, 5); step != repeat || pause != 2*time.Minute {
		t.Errorf("after Retry-After: 120 the step is %d and the pause %v", step, pause)
	}
	for range 1000 {
		if step, pause := r.after(failureOf(errors.New("away")), 5); step != repeat || pause < firstPause || pause > longestPause {
			t.Fatalf("after a passing failure the step is %d and the pause %v", step, pause)
		}
	}
}
