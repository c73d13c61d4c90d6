package main

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/search"
	"github.com/causeway-sync/causeway/internal/tool/bench/httpraw"
)

const (
	searchedMessages = 20 // of a session
	rareWord         = "47110930"
)

// searchedText returns a message of about 200 bytes. Each tenth session is in Japanese. The oldest one has the rare word.
func searchedText(session, message int) string {
	switch {
	case session == 0 && message == 0:
		return "Where is order " + rareWord + "?"
	case session%10 == 9:
		return fmt.Sprint(strings.Repeat(japaneseProse, 4), " ", session, "-", message)
	}
	return fmt.Sprint(words(190), " ", session, "-", message)
}

// measureSearch measures searches at an encrypted edge of two sizes, beside SQLite, and what search records cost.
func measureSearch(ctx context.Context, b *bench) error {
	key, dir := filepath.Join(b.dir, "search.key"), filepath.Join(b.dir, "searched")
	if err := os.WriteFile(key, []byte(rand.Text()+rand.Text()), 0o600); err != nil {
		return err
	}
	edge, err := b.edge(ctx, dir, "", "--store-key", key)
	defer edge.stop()
	if err != nil {
		return err
	}
	if err := b.tenfold("sessions", b.size(manySessions)/10, func(from, to int) ([]sample, error) {
		if err := fillForSearch(edge.host(), from, to); err != nil {
			return nil, err
		}
		return b.searches(ctx, system{server: edge}, dir, from, to)
	}); err != nil {
		return err
	}
	return b.withSearchOff(ctx, key)
}

func fillForSearch(host string, from, to int) error {
	return errors.Join(callEach(host, from, to, func(n int) call {
		return call{method: "POST", body: fmt.Sprintf(`{"id":"c%d","labels":{"user":"u%d"}}`, n, n/5)}
	}), callEach(host, from, to, func(n int) call {
		var messages []string
		for i := range searchedMessages {
			messages = append(messages, fmt.Sprintf(`{"role":"user","content":%q}`, searchedText(n, i)))
		}
		return call{method: "POST", path: fmt.Sprintf("/c%d/messages?brief=true", n), body: `{"messages":[` + strings.Join(messages, ",") + "]}"}
	}))
}

// searches has the records of the new sessions made, and then measures processor times.
func (b *bench) searches(ctx context.Context, edge system, dir string, from, to int) ([]sample, error) {
	whole := search.Query{Query: rareWord}
	before, err1 := edge.rest(ctx)
	size, err2 := bytesBelow(dir)
	_, err3 := searchAll(edge.server, whole)
	after, err4 := edge.awaitRecords(ctx, 0)
	grown, err5 := bytesBelow(dir)
	reference, err6 := sqliteSearch(ctx, to)
	if err := errors.Join(err1, err2, err3, err4, err5, err6); err != nil {
		return nil, err
	}
	figures := []sample{duration("a first search, and making the records of the new sessions", after.server-before.server),
		duration("a rare word, SQLite's FTS5", reference)}
	if from > 0 { // the records of the small store fit into its journal
		b.add(row{what: "disk of the records", measured: fmt.Sprint((grown-size)/int64((to-from)*searchedMessages), " B a message")})
	}
	for i, q := range []search.Query{whole, {Query: rareWord, Label: "user=u0"}} {
		var times []time.Duration
		for range 3 * b.rounds {
			took, err := searchAll(edge.server, q)
			if err != nil {
				return nil, err
			}
			times = append(times, took)
		}
		figures = append(figures, duration([]string{"a rare word", "a rare word within a label"}[i], median(times)))
	}
	return figures, nil
}

// searchAll returns the processor time for all pages of a query, which must have one hit.
func searchAll(edge *process, q search.Query) (time.Duration, error) {
	c, err := httpraw.Dial(edge.host())
	if err != nil {
		return 0, err
	}
	defer c.Conn.Close()
	before, err := edge.processor()
	hits := 0
	for more := true; more && err == nil; more = q.After != "" {
		var answer search.Answer
		body, failed := json.Marshal(q)
		status, lost := c.Do(c.Request("POST", "/v1/spaces/default/search", body))
		if err = errors.Join(failed, lost, json.Unmarshal(c.Body, &answer)); status != http.StatusOK {
			err = errors.Join(err, fmt.Errorf("search: status %d: %s", status, c.Body))
		}
		hits, q.After = hits+len(answer.Hits), answer.Next
	}
	after, failed := edge.processor()
	if hits != 1 {
		err = errors.Join(err, fmt.Errorf("%d hits, want 1", hits))
	}
	return after - before, errors.Join(err, failed)
}

const sqliteProgram = `
import sqlite3, sys, time
db = sqlite3.connect(":memory:")
db.execute("CREATE VIRTUAL TABLE m USING fts5(text, tokenize=trigram)")
with db:
    db.executemany("INSERT INTO m VALUES (?)", ((line.decode(),) for line in sys.stdin.buffer))
began = time.process_time()
assert len(db.execute("SELECT text FROM m WHERE m MATCH ?", sys.argv[1:]).fetchall()) == 1
print(f"{time.process_time() - began:.6f}s")`

// sqliteSearch returns the processor time in which SQLite finds the rare word among the same messages, in memory.
func sqliteSearch(ctx context.Context, sessions int) (time.Duration, error) {
	var lines strings.Builder
	for n := range sessions * searchedMessages {
		fmt.Fprintln(&lines, searchedText(n/searchedMessages, n%searchedMessages))
	}
	c := exec.CommandContext(ctx, "python3", "-c", sqliteProgram, rareWord)
	c.Stdin = strings.NewReader(lines.String())
	out, err := output(c)
	if err != nil {
		return 0, err
	}
	return time.ParseDuration(out)
}

// withSearchOff measures appends and turns beside an edge without search records.
func (b *bench) withSearchOff(ctx context.Context, key string) (err error) {
	s := &stage{bench: b, dir: filepath.Join(b.dir, "search-off")}
	defer func() { err = errors.Join(err, s.clear()) }()
	on, err1 := s.startEdgeWith(ctx, "--store-key", key)
	off, err2 := s.startEdgeWith(ctx, "--store-key", key, "--search", "off")
	if err := errors.Join(err1, err2); err != nil {
		return err
	}
	for i, do := range []step{takeShortTurn, appending(1)} {
		name := []string{"turn", "append"}[i]
		with, without := s.trial(on, name, do), s.trial(off, name, do)
		if err := s.alternate(ctx, with, without); err != nil {
			return err
		}
		w, r := with.result().cost.server, without.result().cost.server
		b.add(row{"processor time of one " + name, w.String(), "search off " + r.String(), ratio(w.Seconds(), r.Seconds())})
	}
	return nil
}
