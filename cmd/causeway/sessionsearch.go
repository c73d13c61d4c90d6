package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/search"
)

func bindSearch(fs *flag.FlagSet, q *client.SearchQuery) {
	moment := func(into *time.Time) func(string) error {
		return func(text string) error {
			if into.UnmarshalText([]byte(text)) != nil {
				return errors.New("want a time like 2030-01-31T12:00:00Z")
			}
			return nil
		}
	}
	fs.StringVar(&q.Match, "match", search.MatchAll, "`all|any` whether a session must contain all of the words, or any of them")
	fs.StringVar(&q.Order, "order", search.ByRecent, "`recent|relevance` order of the hits; relevance returns at most the best 100")
	fs.StringVar(&q.Label, "label", "", "`KEY=VALUE` only sessions with this label")
	fs.StringVar(&q.Session, "session", "", "`ID` only messages of this session")
	fs.Func("role", "`ROLE` only messages with this role; may be repeated", func(role string) error {
		q.Roles = append(q.Roles, role)
		return nil
	})
	fs.Func("from", "`TIME` only messages at or after this time, such as 2030-01-31T12:00:00Z", moment(&q.From))
	fs.Func("until", "`TIME` only messages at or before this time", moment(&q.Until))
	fs.IntVar(&q.Around, "around", 0, "also show N messages before and after each hit, at most 5")
}

func sessionSearch(ctx context.Context, args []string, std streams) error {
	var node nodeFlags
	var q client.SearchQuery
	fs := newFlags("session search")
	node.bindSpace(fs)
	bindSearch(fs, &q)
	limit := fs.Int("limit", 50, "maximum number of hits; 0 shows all")
	asJSON := fs.Bool("json", false, "print one JSON object per hit")
	words, err := parseArgs(fs, args, 1, -1)
	if err != nil {
		return err
	}
	if *limit < 0 {
		return usagef("session search: --limit: got %d, want 0 or more", *limit)
	}
	c, err := node.client()
	if err != nil {
		return err
	}
	q.Query = strings.Join(words, " ")
	var told []string
	for count := 0; ; {
		if q.Limit = search.MaxHits; *limit > 0 {
			q.Limit = min(q.Limit, *limit-count)
		}
		page, err := c.Search(ctx, node.space, q)
		if err != nil {
			return err
		}
		for i := range page.Hits {
			if err := printHit(std.out, &page.Hits[i], *asJSON); err != nil {
				return err
			}
		}
		told = tellOmitted(std.err, page, told)
		count, q.After = count+len(page.Hits), page.Next
		switch {
		case q.Order == search.ByRelevance && count == q.Limit:
			fmt.Fprintln(std.err, "there may be more hits; --order recent --limit 0 shows all")
		case page.Next != "" && *limit > 0 && count >= *limit:
			fmt.Fprintln(std.err, "there may be more hits; --limit 0 shows all")
		case page.Next != "":
			continue
		case count == 0:
			fmt.Fprintln(std.err, "no hits")
		}
		return nil
	}
}

// tellOmitted prints why a page is incomplete, except for the reasons in told. It returns the reasons told so far.
func tellOmitted(w io.Writer, page client.SearchPage, told []string) []string {
	meanings := map[string]string{
		"budget":         "there is too much text for one search; add --label or --from",
		"history_away":   "old messages are at the core; search at a core node",
		"file_away":      "some long messages are not at this node; search at a core node",
		"large":          "very long messages or sessions were searched only in part",
		"behind":         "a part of the space is still on its way from the core",
		"record_damaged": "a session is damaged at this node; search again later",
	}
	for _, why := range page.Omitted {
		if continues := why == "budget" && page.Next != ""; !continues && !slices.Contains(told, why) {
			fmt.Fprintf(w, "incomplete (%s): %s\n", plain(why), cmp.Or(meanings[why], "some text was not searched"))
			told = append(told, why)
		}
	}
	return told
}

// printHit prints a heading, and a line for each message. The line of the hit begins with ">".
func printHit(w io.Writer, hit *client.SearchHit, asJSON bool) error {
	if asJSON {
		return printJSON(w, hit)
	}
	var b strings.Builder
	line := func(mark, role, text string) { fmt.Fprintf(&b, "%s %s: %s\n", mark, plain(role), plain(text)) }
	fmt.Fprintf(&b, "%s  %s  %s\n", plain(hit.Session), plain(cmp.Or(hit.Message, "-")), printTime(hit.At))
	for _, m := range hit.Before {
		line(" ", m.Role, m.Text)
	}
	line(">", hit.Role, hit.Snippet)
	for _, m := range hit.After {
		line(" ", m.Role, m.Text)
	}
	_, err := io.WriteString(w, b.String())
	return err
}
