package search

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
)

// alphabets are what the texts of a test are made of. The small ones give overlapping matches, and the last has any bytes.
var alphabets = [][]string{
	{"a", " "},
	{"a", "b", ".", " ", "京"},
	strings.Split("e t a o i n s 0 1 é ß й ο 京 水 壶 ガ ข ้ 한 👍 , \" { - #", " "),
	{"the ", "kettle", "s ", " ", "Lid", "'", "4711", ", ", "水壶", "坏了", "чайник", "\n"},
	strings.Split("\x00 \x01 \x7f \x80 \xbf \xc3 \xe4 \xff \n a A", " "),
}

func randomText(random *rand.Rand, alphabet []string, pieces int) string {
	var text strings.Builder
	for range pieces {
		text.WriteString(alphabet[random.IntN(len(alphabet))])
	}
	return text.String()
}

func chunkOf(texts ...string) *chunk {
	c := &chunk{first: 1, last: uint64(max(1, len(texts)))}
	for i, text := range texts {
		role := []byte{'r', byte('0' + len(text)%10)}
		c.entries = append(c.entries, entry{slot: uint64(i + 1), at: 1e12 - int64(len(text)), role: role, text: []byte(text), length: len(text)})
	}
	return c
}

// checkRecord compares what the record of a chunk gives with the chunk's plain texts.
func checkRecord(t *testing.T, words *wordReader, want *chunk, terms [][]byte) {
	t.Helper()
	var got chunk
	if err := got.decode(want.first, want.last, want.record()); err != nil {
		t.Fatal(err)
	}
	if err := got.count(words, terms); err != nil {
		t.Fatal(err)
	}
	if err := got.unpack(words); err != nil || len(got.entries) != len(want.entries) {
		t.Fatalf("%d of %d entries, %v", len(got.entries), len(want.entries), err)
	}
	for i, e := range want.entries {
		e.counts = countTerms(e.text, terms)
		if !reflect.DeepEqual(got.entries[i], e) {
			t.Fatalf("terms %q: got %.200q with %v, want %.200q with %v", terms, got.entries[i].text, got.entries[i].counts, e.text, e.counts)
		}
	}
}

func TestPackedTextsCountAsPlainOnes(t *testing.T) {
	t.Parallel()
	var words wordReader
	for seed := range uint64(500) {
		random, alphabet := rand.New(rand.NewPCG(seed, 1)), alphabets[int(seed)%len(alphabets)]
		texts := make([]string, 1+random.IntN(20))
		for i := range texts {
			texts[i] = randomText(random, alphabet, random.IntN(1<<random.IntN(11)))
		}
		var terms [][]byte
		for all := strings.Join(texts, "") + "?"; len(terms) < 16; { // some span two texts, or begin within a character
			from := random.IntN(len(all))
			terms = append(terms, []byte(all[from:min(len(all), from+1+random.IntN(1<<random.IntN(9)))]), []byte(randomText(random, alphabet, 1+random.IntN(4))))
		}
		checkRecord(t, &words, chunkOf(texts...), terms)
	}
}

func TestPackedTextsAtTheirLimits(t *testing.T) {
	t.Parallel()
	var many strings.Builder
	for n := range numberedWords + 300 {
		fmt.Fprintf(&many, " w%d", n)
	}
	terms := [][]byte{[]byte("aa"), []byte("a."), []byte("w4"), fmt.Appendf(nil, "w%d w%d", numberedWords-1, numberedWords)}
	for _, texts := range [][]string{
		{}, {""}, {many.String(), many.String()}, {strings.Repeat("a", maxFoldedBytes)}, {strings.Repeat("a.", maxFoldedBytes/2)},
	} {
		checkRecord(t, &wordReader{}, chunkOf(texts...), terms)
	}
}

// The store's checksums stop damage first. Still no bytes may crash a search.
func TestAnyRecordIsReadOrRefused(t *testing.T) {
	t.Parallel()
	random, refused := rand.New(rand.NewPCG(1, 1)), 0
	sound := chunkOf(randomText(random, alphabets[2], 3000), "a kettle", randomText(random, alphabets[3], 200)).record()
	for at := range sound {
		changed := bytes.Clone(sound)
		changed[at] ^= byte(1 + random.IntN(255))
		for _, record := range [][]byte{changed, sound[:at]} {
			var c chunk
			var words wordReader
			if c.decode(1, 3, record) != nil || c.count(&words, [][]byte{[]byte("e"), []byte("a k")}) != nil || c.unpack(&words) != nil {
				refused++
			}
		}
	}
	if refused < len(sound) {
		t.Errorf("only %d of %d records are refused", refused, 2*len(sound))
	}
}

func TestTextsAreFoundAmongOtherBytes(t *testing.T) {
	t.Parallel()
	long := randomText(rand.New(rand.NewPCG(1, 1)), alphabets[2], 3000)
	first, second := chunkOf("my secret", long), chunkOf("tea")
	second.before = []part{{1, 100}}
	disk := slices.Concat([]byte(Layout), first.record(), []byte("\x08"+Layout), second.record(), first.record()[:100])
	if got := string(TextsIn(disk)); got != "my secret\n"+long+"\ntea\n" {
		t.Errorf("got %.100q", got)
	}
}

func TestRecordTakesLessThanHalfOfItsText(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(1, 1))
	ranks, letters := rand.NewZipf(random, 1.2, 2, 4000), strings.Split("eeetttaaooiinnsshrdlucmwfgypbvk", "")
	for name, word := range map[string]func(rank uint64) string{
		"spaced": func(rank uint64) string {
			return " " + randomText(rand.New(rand.NewPCG(rank, 2)), letters, 3+int(rank%5))
		},
		"unspaced": func(rank uint64) string { return string('一' + rune(rank)) },
	} {
		texts := make([]string, 50)
		for i := range texts {
			for len(texts[i]) < 500 {
				texts[i] += word(ranks.Uint64())
			}
		}
		if got := len(chunkOf(texts...).record()) / len(texts); got >= 250 {
			t.Errorf("%s: a text of 500 bytes takes %d", name, got)
		}
	}
}

// Two sites take the same writes, and only one has records. All their pages are equal, with scores and snippets.
func TestPackedRecordsChangeNoPage(t *testing.T) {
	t.Parallel()
	for seed := range uint64(8) {
		s, plain, random, alphabet := newSite(t), newSite(t), rand.New(rand.NewPCG(seed, 1)), alphabets[seed%4]
		do := func(id string, a session.Action) { s.do(id, a); plain.do(id, a) }
		for _, id := range []string{"a", "b", "c"} {
			do(id, session.OpenSession{})
			for range 8 {
				text := randomText(random, alphabet, 1+random.IntN(400))
				do(id, session.Append{Messages: []session.Draft{{Role: []string{"user", "assistant"}[random.IntN(2)], Content: quoted(text)}}})
				s.index(Stale{Session: id})
			}
		}
		for range 20 {
			q := Query{
				Query: []string{"", `"`}[random.IntN(2)] + "a"[:random.IntN(2)] + randomText(random, alphabet, 1+random.IntN(4)),
				Match: []string{MatchAll, MatchAny}[random.IntN(2)], Order: []string{ByRecent, ByRelevance}[random.IntN(2)],
				ExceptRoles: []string{"user"}[:random.IntN(2)], Limit: 1 + random.IntN(12),
			}
			for more := q.Check() == nil; more; more = q.After != "" {
				got, want := s.search(q), plain.search(q)
				q.After = got.Next
				if !reflect.DeepEqual(got.Hits, want.Hits) || got.Next != want.Next || !slices.Equal(got.Omitted, want.Omitted) || got.Stale != nil {
					t.Fatalf("seed %d, %+v: got %+v, want %+v", seed, q, got, want)
				}
			}
		}
	}
}
