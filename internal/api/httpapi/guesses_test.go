package httpapi_test

import (
	"bytes"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/api/httpapi"
	"github.com/causeway-sync/causeway/internal/api/httpapi/httpapitest"
	"github.com/causeway-sync/causeway/internal/api/httpapi/parse"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/purge"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// step is a request about the session "s". PIN in its path or body stands for the secret, and FIRST for the first message's id.
type step struct{ method, path, body string }

var (
	redacting = step{"DELETE", at("s", "messages/FIRST"), ""}
	clearing  = step{"POST", at("s", "clear"), ""}
	erasing   = step{"DELETE", at("s", ""), ""}
	replacing = step{"POST", sessionsURL[:strings.LastIndex(sessionsURL, "/")] + "/batch",
		`{"writes":[{"session":"s","type":"clear"},{"session":"s","type":"append","body":{"role":"user","content":"new"}}]}`}

	sayingPIN = step{"POST", at("s", "messages"), `{"role":"user","content":"PIN"}`}
)

// secretWrites has each kind of write that can hold a secret, and the removals that take it.
var secretWrites = map[string]struct{ writes, removals []step }{
	"message": {[]step{sayingPIN}, []step{redacting, clearing, replacing, erasing}},
	"batch": {[]step{{"POST", at("s", "messages"), `{"messages":[{"role":"user","content":"PIN"},{"role":"assistant","content":"ok"}]}`}},
		[]step{redacting, clearing, replacing, erasing}},
	"edit": {[]step{{"POST", at("s", "messages"), hello}, {"PATCH", at("s", "messages/FIRST"), `{"content":"PIN","metadata":{"a":"PIN"}}`}},
		[]step{redacting, clearing, replacing, erasing}},
	"tool call": {[]step{{"POST", at("s", "messages"),
		`{"role":"assistant","tool_calls":[{"id":"c","function":{"name":"f","arguments":"PIN"}}]}`}}, []step{redacting, clearing, erasing}},
	"import": {[]step{{"POST", at("s", "import"), `{"messages":[{"message":{"id":"m","role":"user","content":"PIN"},"record":{}}]}`}},
		[]step{redacting, clearing, erasing}},
	"claim":   {[]step{{"POST", at("s", "tools/c/claim"), `{"by":"till","tool":"f","arguments":{"pin":"PIN"}}`}}, []step{clearing, erasing}},
	"context": {[]step{{"PATCH", at("s", "context"), `{"pin":"PIN"}`}}, []step{clearing, erasing}},
	"set":     {[]step{{"POST", at("s", "context/ops"), `{"ops":[{"op":"insert","path":"/a","value":"PIN"}]}`}}, []step{clearing, erasing}},
	"text":    {[]step{{"POST", at("s", "texts/t/edits"), `{"edits":[{"pos":0,"ins":"PIN"}]}`}}, []step{clearing, erasing}},
	"label":   {[]step{{"PATCH", at("s", "labels"), `{"pin":"PIN"}`}}, []step{erasing}},
}

// TestRemovalLeavesNothingToCheckAGuess writes two secrets under the same clock and origin, each with several series of salts.
// Bytes that all runs of one secret leave, and no run of the other, follow from the secret alone.
func TestRemovalLeavesNothingToCheckAGuess(t *testing.T) {
	t.Parallel()
	for name, c := range secretWrites {
		for i, removal := range c.removals {
			for _, keyed := range []bool{false, true} {
				t.Run(fmt.Sprintf("%s/removal %d/keyed %v", name, i, keyed), func(t *testing.T) {
					for _, run := range telltaleBytes(t, c.writes, removal, keyed) {
						t.Errorf("after %v, %q is left only of one secret", removal, run)
					}
				})
			}
		}
	}
}

// TestSecretThatStaysIsFound is the opposite: the comparison finds a secret that nobody has removed.
func TestSecretThatStaysIsFound(t *testing.T) {
	t.Parallel()
	if found := telltaleBytes(t, []step{sayingPIN}, step{}, false); len(found) == 0 {
		t.Error("got no trace of a secret that is stored")
	}
}

// telltaleBytes returns the runs of 8 bytes that depend on the secret and not on the salts.
func telltaleBytes(t *testing.T, writes []step, removal step, keyed bool) []string {
	const seeds, width = 4, 8
	count := map[string]int{}
	for secret, weight := range map[string]int{"4711": 1, "9035": -seeds} {
		for seed := range uint64(seeds) {
			left, runs := leftBehind(t, writes, removal, keyed, secret, seed), map[string]bool{}
			for i := width; i <= len(left); i++ {
				runs[string(left[i-width:i])] = true
			}
			for run := range runs {
				count[run] += weight
			}
		}
	}
	maps.DeleteFunc(count, func(_ string, n int) bool { return n != seeds })
	return slices.Sorted(maps.Keys(count))
}

// leftBehind writes a secret and removes it. It returns all records of the store, and all that the API shows.
func leftBehind(t *testing.T, writes []step, removal step, keyed bool, secret string, seed uint64) []byte {
	random := rand.NewChaCha8([32]byte{byte(seed)})
	var salts []session.Salt
	f := &fixture{svc: &httpapitest.Service{Salt: func() (salt session.Salt) {
		random.Read(salt[:]) // never fails
		salts = append(salts, salt)
		return salt
	}}}
	f.h = httpapi.Handler(f.svc, nil)
	fill := func(s string) string {
		if strings.Contains(s, "FIRST") {
			page := decode[struct{ Messages []session.Message }](t, f.must(t, "GET", at("s", "messages"), ""))
			s = strings.ReplaceAll(s, "FIRST", page.Messages[0].ID)
		}
		return strings.ReplaceAll(s, "PIN", secret)
	}
	f.must(t, "POST", sessionsURL, `{"id":"s"}`)
	var digest session.Digest
	var salt int // the index of the salt of the secret's op
	for i, w := range writes {
		path, body := fill(w.path), fill(w.body)
		var headers []string
		if keyed {
			headers = []string{"Idempotency-Key", fmt.Sprint("key-", i)}
		}
		digest, salt = parse.RequestDigest(request(w.method, path, body), []byte(body)), len(salts)
		f.must(t, w.method, path, body, headers...)
	}
	if removal.method != "" {
		f.must(t, removal.method, fill(removal.path), removal.body)
	}
	stored := sweptStore(t, f.svc)
	if removal.method != "" && bytes.Contains(stored, salts[salt][:]) {
		t.Errorf("after %v, the store has the salt of the secret's op", removal)
	}
	if keyed && removal != erasing { // it tells a retry from another request; see docs/secure/erasure.md
		stored = bytes.ReplaceAll(stored, digest[:], nil)
	}
	return append(stored, allReads(f)...)
}

// sweptStore empties what was removed, as a node does in the background, and returns all keys and values. The packs of
// emptied ops are compressed, so it returns the record of each op in their place.
func sweptStore(t *testing.T, svc *httpapitest.Service) (stored []byte) {
	err := svc.Update(func(tx session.Tx) error {
		held, err := replica.Vector(tx, "default")
		if err != nil {
			return err
		}
		gone := replica.Gone{Space: "default", Session: "s"}
		if _, err := purge.Scrub(tx, gone, held); err != nil {
			return err
		}
		if m, err := session.HeadAt(tx, "default", "s"); err != nil {
			return err
		} else if m.Erased {
			if _, err := purge.Step(tx, gone); err != nil {
				return err
			}
		}
		for e, err := range tx.Scan(nil, nil, false) {
			if err != nil {
				return err
			}
			if !bytes.HasPrefix(e.Key, []byte("h/")) {
				stored = slices.Concat(stored, e.Key, e.Value)
			}
		}
		for seq := range held.At(httpapitest.Origin) {
			rec, _, err := session.RecordAt(tx, "default", vclock.Dot{Origin: httpapitest.Origin, Seq: seq + 1})
			if err != nil {
				return err
			}
			stored = slices.Concat(stored, rec.Hash[:], rec.Chain[:], rec.Bytes)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return stored
}

// allReads returns the headers and bodies of the reads of the session and its space, refusals included.
func allReads(f *fixture) (shown []byte) {
	paths := []string{sessionsURL + "?preview=true", "/v1/spaces/default/changes", "/v1/spaces/default/digest", "/v1/spaces/default/erasures"}
	for _, rest := range []string{
		"", "messages", "messages?view=tree", "messages?view=model", "changes", "copy", "digest", "tools", "texts/t", "late", "status",
	} {
		paths = append(paths, at("s", rest))
	}
	for _, path := range paths {
		w := f.do(request("GET", path, ""))
		shown = fmt.Appendf(shown, "%v%s", w.Header(), w.Body)
	}
	return shown
}
