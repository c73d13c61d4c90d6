package main

import (
	"bytes"
	"encoding/json"
	"path/filepath"
	"strings"
	"testing"
	"time"
	"unicode/utf8"
)

func TestPagesQuoteTheTable(t *testing.T) {
	t.Parallel()
	blockOf := func(page, name string) string {
		_, block, _, err := cutPage(filepath.Join("../../..", page), name)
		if err != nil {
			t.Fatal(err)
		}
		return block
	}
	var tables strings.Builder
	tables.WriteString(blockOf(tablePage, "machine"))
	for _, p := range parts() {
		tables.WriteString(blockOf(tablePage, p.name))
	}
	summary, err := headline(tables.String())
	if err != nil {
		t.Fatal(err)
	}
	for page, want := range headlinePages(summary) {
		if got := blockOf(page, ""); got != want {
			t.Errorf("%s says\n%s\nbut the table of %s gives\n%s", page, got, tablePage, want)
		}
	}
}

func TestMessagesAreJSONOfOneSize(t *testing.T) {
	t.Parallel()
	for n := range len(proseJSON) { // the text is cut at every place
		session := talk{name: strings.Repeat("s", n), tools: true}
		for range 4 {
			if m := session.next(); len(m) != payloadBytes || !json.Valid(m) {
				t.Fatalf("%d bytes: %s", len(m), m)
			}
		}
	}
}

func TestMessagesOfACorpusAreJSONOfOneSize(t *testing.T) {
	t.Parallel()
	english := newCorpus(strings.Repeat("A \"quote\", a \\, a #mark and\na Straße. ", 100))
	for _, text := range []*corpus{english, english.inChinese()} {
		session := talk{name: "s", text: text}
		for range 50 { // the text starts over several times
			m := session.next()
			if len(m) != payloadBytes || !json.Valid(m) || !utf8.Valid(m) || bytes.Count(m, []byte{markSign}) != 1 {
				t.Fatalf("%d bytes: %s", len(m), m)
			}
		}
	}
}

func TestMissingPeerIsNamed(t *testing.T) {
	t.Parallel()
	s := &stage{bench: &bench{couchdb: filepath.Join(t.TempDir(), "absent")}}
	err := syncPart(t.Context(), s)
	if err == nil || !strings.Contains(err.Error(), "needs CouchDB") {
		t.Errorf("the part sync without CouchDB: %v; want an error that names it", err)
	}
}

func TestWrongPagesAreRefused(t *testing.T) {
	t.Parallel()
	session, other := talk{name: "s1"}, talk{name: "s11", length: 1}
	stale, latest := session.next(), session.next()
	if err := session.check(pageMessages, latest); err != nil {
		t.Error(err)
	}
	for what, err := range map[string]error{
		"stale":   session.check(pageMessages, stale),
		"foreign": session.check(pageMessages, other.next()),
		"empty":   session.check(pageMessages, nil),
		"short":   session.check(shortestPage-1, latest),
		"long":    session.check(pageMessages+1, latest),
	} {
		if err == nil {
			t.Errorf("a page that is %s was accepted", what)
		}
	}
}

func TestTimeCountsFromWhenAStepWasDue(t *testing.T) {
	t.Parallel()
	tr := trial{talks: newTalks("s", 6, false), step: func(_ talker, session *talk) error {
		session.next()
		return nil
	}}
	w, err := tr.drive(make([]talker, 2), func(done int) (time.Time, bool) { return time.Now().Add(-time.Hour), done < 6 })
	if err != nil || w.total != 12 || w.p50 < time.Hour {
		t.Errorf("%d steps, p50 %v, %v; want 12 steps of an hour", w.total, w.p50, err)
	}
	for _, session := range tr.talks {
		if session.length != 2 {
			t.Errorf("%s had %d steps, want 2", session.name, session.length)
		}
	}
}

func TestReportComparesRates(t *testing.T) {
	t.Parallel()
	r := report{sections: []section{{readTitle, []result{
		{name: plainEdge, rate: 2000, beside: []string{localRedis, localPostgres}},
		{name: localRedis, rate: 10000},
		{name: localPostgres, rate: 1000},
	}}}}
	const want = "| system | per second | ÷ Redis | ÷ PostgreSQL |\n|---|--:|--:|--:|\n" +
		"| edge | 2,000 | 0.20 | 2.00 |\n"
	if got := r.markdown(); !strings.Contains(got, want) {
		t.Errorf("no %q in\n%s", want, got)
	}
	if text, err := headline(r.markdown()); err == nil {
		t.Errorf("a table that lacks systems has the headline %q", text)
	}
}

func TestHeadlineReadsANewReport(t *testing.T) {
	t.Parallel()
	r := report{sections: []section{
		{speedTitle, []result{
			{name: productionEdge, rate: 1001, fastest: 1100, slowest: 900},
			{name: localRedis, rate: 1002},
			{name: localPostgres, rate: 1003},
			{name: equalPostgres, rate: 1004},
		}},
		costs(costTitle, []*contender{
			{name: productionEdge, busy: tally{usage: usage{15, 5}}, indexed: tally{usage: usage{18, 7}}},
			{name: equalPostgres, busy: tally{usage: usage{9, 1}}},
		}, func(c *contender) []costRow { return []costRow{{"", c.busy, 0}, {withRecords, c.indexed, 0}} }),
		{aloneTitle, []result{
			{name: farName(localPostgres), p50: 104 * time.Millisecond},
			{name: productionEdge, p50: 105 * time.Millisecond},
		}},
	}}
	for i, title := range []string{crowdTitle, shortChatTitle, longChatTitle} {
		sec := section{title: title}
		for j, name := range []string{storingEdge, liteLLM, reverseProxy} {
			n := time.Duration(10*i + j + 1)
			sec.results = append(sec.results, result{name: name, cost: usage{server: n * time.Microsecond},
				more: []cell{{firstColumn, roundMillis(n * time.Millisecond)}}})
		}
		r.sections = append(r.sections, sec)
	}
	for _, title := range []string{uploadTitle, syncedTurnTitle, idleLinkTitle, diskTitle} {
		sec := section{title: title}
		for name, figure := range map[string]string{oneCore: "1,200 B", couchPeer: "600 B", natsPeer: "700 B"} {
			res := result{name: name}
			for _, row := range syncHeadline() {
				res.more = append(res.more, cell{row.column, figure})
			}
			sec.results = append(sec.results, res)
		}
		r.sections = append(r.sections, sec)
	}
	text, err := headline(r.markdown())
	for _, want := range []string{"| 1,200 B | **600 B** | 700 B |", "| 1 µs | 2 µs | 3 µs |", "| 11 ms | 12 ms | 13 ms |", "| 21 µs | 22 µs | 23 µs |",
		"1,001", "differ by 20 %", "1,002", "1,003", "1,004", "2.00 times", "2.50 times", "104 ms", "105 ms"} {
		if err != nil || !strings.Contains(text, want) {
			t.Errorf("the headline lacks %q: %s, %v", want, text, err)
		}
	}
}

func TestBadFlagsAreRefused(t *testing.T) {
	t.Parallel()
	for _, args := range []string{"-only turns", "-only alone,fleet", "-only fleet -write", "-rounds 0", "turn"} {
		if _, err := parseFlags(strings.Fields(args)); err == nil {
			t.Errorf("%q was accepted", args)
		}
	}
}
