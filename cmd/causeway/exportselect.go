package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"iter"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session/excerpt"
)

// A node that is new, or was away, is given so long to get the rest of the space from the core.
const (
	wholeEvery    = 250 * time.Millisecond
	wholePatience = 10 * time.Minute
)

// dateFlag reads a time, or a day in UTC. A day stands for the time that is so long after its beginning.
func dateFlag(into *time.Time, inDay time.Duration) func(string) error {
	return func(text string) error {
		day, err := time.Parse(time.DateOnly, text)
		if err == nil {
			*into = day.Add(inDay)
		} else if into.UnmarshalText([]byte(text)) != nil {
			return errors.New("want a day like 2030-01-31, or a time like 2030-01-31T12:00:00Z")
		}
		return nil
	}
}

// listPage reads a page of the sessions to export. The list of a space is enough for all sessions of one space.
func (ex *exporter) listPage(ctx context.Context, after string) (page service.ExportList, _ error) {
	path, query := "/v1/sessions", url.Values{"limit": {strconv.Itoa(service.MaxPage)}, "after": {after}}
	switch {
	case ex.label != "" && ex.space != "":
		query.Set("space", ex.space)
	case ex.space != "":
		path, query = client.Path(ex.space, "", "/sessions"), url.Values{"sort": {"name"}, "missing": {"mark"}, "after": {after}}
		query.Set("away", strconv.FormatBool(after == ""))
	}
	if ex.label != "" {
		query.Set("label", ex.label)
	}
	if !ex.dates.From.IsZero() {
		query.Set("from", ex.dates.From.Format(time.RFC3339Nano))
	}
	err := apiGet(ctx, ex.client, path+"?"+query.Encode(), &page)
	return page, err
}

// awaitWhole reads the first page of the list, and again until the node has all that the core has. The page says if that
// has not happened in time.
func (ex *exporter) awaitWhole(ctx context.Context, say io.Writer) (err error) {
	end := time.Now().Add(wholePatience)
	for told := false; ; told = true {
		ex.list, err = ex.listPage(ctx, "")
		if err != nil || !ex.list.Behind || ex.hurried.Load() || time.Now().After(end) {
			return err
		}
		if !told {
			fmt.Fprintln(say, "a part of the space is still on its way from the core or another region: waiting for it (--partial does not)")
		}
		if lifecycle.Sleep(ctx, wholeEvery) != nil {
			return context.Cause(ctx)
		}
	}
}

// selected yields the sessions to export, by space and name.
func (ex *exporter) selected(ctx context.Context) iter.Seq2[excerpt.Entry, error] {
	return func(yield func(excerpt.Entry, error) bool) {
		if ex.name != "" {
			entry := excerpt.Entry{Space: ex.space}
			err := apiGet(ctx, ex.client, client.Path(ex.space, ex.name, "?missing=mark"), &entry)
			yield(entry, err)
			return
		}
		for page := ex.list; ; {
			ex.expired += page.Expired
			ex.withheld = append(ex.withheld, page.Withheld...)
			for _, entry := range page.Sessions {
				if !yield(entry, nil) {
					return
				}
			}
			if page.Next == "" {
				return
			}
			var err error
			if page, err = ex.listPage(ctx, page.Next); err != nil {
				yield(excerpt.Entry{}, err)
				return
			}
		}
	}
}

// checkEmptyDefault is for an export that names no space, and has found nothing. It fails if the node has other spaces.
func (ex *exporter) checkEmptyDefault(ctx context.Context) error {
	spaces, err := spacesOf(ctx, ex.client)
	others := slices.DeleteFunc(spaces, func(name string) bool { return name == ex.space })
	if err != nil || len(others) == 0 {
		return err
	}
	return usagef("export: the space %s has nothing to export, but the node has %s%s\n%s", ex.space,
		plural(len(others), "other space"), someOf(others, len(others)), nameSpaces)
}

// reportSelection names what the list of sessions may lack, and what an export by a label has left out on purpose.
func (ex *exporter) reportSelection(warnings io.Writer) error {
	if ex.list.Behind {
		fmt.Fprintln(warnings, "sessions or messages may not be in the output: the node has not got all of the space from the core or another region")
	}
	if ex.shared > 0 {
		fmt.Fprintf(warnings, "the output has only the person's turns of %s\n", plural(ex.shared, "shared session"))
	}
	if ex.expired > 0 {
		fmt.Fprintf(warnings, "the output lacks %s with the label, which only an erasure reaches\n", plural(ex.expired, "expired session"))
	}
	for _, name := range ex.withheld {
		fmt.Fprintf(warnings, "the output lacks the session %s, which has other people's words too: review it by hand\n", name)
	}
	var away []string
	for _, site := range ex.list.Away {
		note := []string{site.Node}
		if site.Site != "" {
			note = append(note, "at "+site.Site)
		}
		note = append(note, "may hold more")
		if !site.Contact.IsZero() {
			note = append(note, "(last heard "+site.Contact.Format(time.RFC3339)+")")
		}
		away = append(away, strings.Join(note, " "))
	}
	return errors.Join(printNotes(warnings, "AWAY", away), printNotes(warnings, "NOT COVERED", ex.list.NotCovered))
}
