package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/session/excerpt"
	"github.com/causeway-sync/causeway/internal/tool/exporter"
)

func runExport(ctx context.Context, args []string, std streams) error {
	var node nodeFlags
	fs := newFlags("export")
	node.bindSpace(fs)
	out := fs.String("out", "", "`FILE` file to write, compressed if its name ends in .gz (default: standard output)")
	var gaps gapFlags
	gaps.bind(fs, "do not wait for sessions and files that the node lacks, and succeed without them")
	asJSON := fs.Bool("json", false, "print the summary as JSON")
	var o exporter.Options
	fs.StringVar(&o.Label, "label", "", "`KEY=VALUE` export only the sessions with this label, and no other asker's turns")
	fs.StringVar(&o.Session, "session", "", "`ID` export only this session")
	all := fs.Bool("all-spaces", false, "export from all spaces")
	fs.Func("from", "`DATE` only messages from this day on (UTC), such as 2030-01-31, or from a time like 2030-01-31T12:00:00Z",
		dateFlag(&o.Dates.From, 0))
	fs.Func("until", "`DATE` only messages up to the end of this day, or up to this time", dateFlag(&o.Dates.Until, 24*time.Hour-1))
	fs.StringVar(&o.Format, "format", exporter.FormatCauseway,
		"`causeway|openai|csv|rows` whole sessions; what was said, in OpenAI's chat format; or a row for each message, as CSV or JSON lines")
	err := parseFlags(fs, args)
	switch {
	case err != nil:
		return err
	case o.Format != exporter.FormatCauseway && o.Format != exporter.FormatOpenAI && !excerpt.IsRowFormat(o.Format):
		return usagef("export: --format: got %q, want causeway, openai, csv or rows", o.Format)
	case o.Label != "" && (o.Session != "" || labels{}.set(o.Label) != nil):
		return usagef("export: want either --label KEY=VALUE or --session NAME, or neither")
	case *all && (o.Session != "" || given(fs, "space")):
		return usagef("export: --all-spaces goes without --space and --session")
	case !o.Dates.Until.IsZero() && o.Dates.Until.Before(o.Dates.From):
		return usagef("export: --until is before --from")
	}
	if o.Client, err = node.client(); err != nil {
		return err
	}
	if o.Once, err = node.client(); err != nil {
		return err
	}
	o.Once.Tries = 1
	o.NoWait = gaps.partial
	o.OnWait = func() {
		fmt.Fprintln(std.err, "a part of the space is still on its way from the core or another region: waiting for it (--partial does not)")
	}
	if !*all {
		o.Space = node.space
		pointOutSpace(ctx, o.Once, o.Space, std.err)
	}
	spaceImplied := !*all && !given(fs, "space")
	if spaceImplied && o.Label != "" {
		if err := checkOnlySpace(ctx, o.Client, "export", o.Space, o.Label); err != nil {
			return err
		}
	}
	if spaceImplied && o.Label == "" && o.Session == "" {
		o.CheckEmpty = func(ctx context.Context) error { return checkEmptyDefault(ctx, o.Client, o.Space) }
	}
	var result *exporter.Result
	summary, begun := std.err, time.Now()
	if *out == "" {
		result, err = exporter.ToWriter(ctx, o, std.out)
	} else {
		summary = std.out
		result, err = exporter.ToFile(ctx, o, *out)
	}
	if err != nil {
		return err
	}
	if err := reportExport(summary, std.err, &o, result, time.Since(begun), *asJSON); err != nil {
		return err
	}
	if !result.IsWhole() && !gaps.accepted() {
		return errors.New("the export is not whole; --partial accepts that")
	}
	return nil
}

// dateFlag reads a time, or a day in UTC. A day stands for its beginning plus inDay.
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

// checkEmptyDefault is for an export that names no space, and has found nothing. It fails if the node has other spaces.
func checkEmptyDefault(ctx context.Context, api *client.Client, space string) error {
	spaces, err := spacesOf(ctx, api)
	others := slices.DeleteFunc(spaces, func(name string) bool { return name == space })
	if err != nil || len(others) == 0 {
		return err
	}
	return usagef("export: the space %s has nothing to export, but the node has %s%s\n%s", space,
		plural(len(others), "other space"), someOf(others, len(others)), nameSpaces)
}

// reportExport names what was left out, and prints the summary.
func reportExport(summary, warnings io.Writer, o *exporter.Options, r *exporter.Result, took time.Duration, asJSON bool) error {
	if err := warnOfExportSelection(warnings, r); err != nil {
		return err
	}
	for _, id := range r.AwaySessions {
		fmt.Fprintf(warnings, "session %s is not in the output: the node could not fetch its older messages or large values from the core\n", id)
	}
	for _, f := range r.MissingFiles {
		fmt.Fprintf(warnings, "session %s is in the output without file %s: the node could not get the file\n", f.Session, f.ID)
	}
	if r.SkippedFiles > 0 {
		fmt.Fprintf(warnings, "the output lacks %s: only --out writes files, in a directory beside the output\n", plural(r.SkippedFiles, "attachment"))
	}
	s := importSummary{Conversations: r.Conversations, Turns: r.Turns, Seconds: took.Seconds(), MissingFiles: int64(len(r.MissingFiles))}
	s.TurnsPerS = float64(s.Turns) / max(s.Seconds, 1e-9)
	s.LeftOut = o.LeftOut()
	if r.Unfit > 0 {
		s.LeftOut = append(s.LeftOut, plural(r.Unfit, "session")+" without a conversation")
	}
	if asJSON {
		return printJSON(summary, s)
	}
	if len(s.LeftOut) > 0 {
		fmt.Fprintf(warnings, "the format %s leaves out: %s; the format causeway has them\n", o.Format, strings.Join(s.LeftOut, ", "))
	}
	_, err := fmt.Fprintf(summary, "exported %d conversations, %d turns in %.1f s: %.0f turns/s\n",
		s.Conversations, s.Turns, s.Seconds, s.TurnsPerS)
	return err
}

// warnOfExportSelection names what the list of sessions may lack, and what an export by a label has left out on purpose.
func warnOfExportSelection(warnings io.Writer, r *exporter.Result) error {
	if r.Behind {
		fmt.Fprintln(warnings, "sessions or messages may not be in the output: the node has not got all of the space from the core or another region")
	}
	if r.Shared > 0 {
		fmt.Fprintf(warnings, "the output has only the person's turns of %s\n", plural(r.Shared, "shared session"))
	}
	if r.Expired > 0 {
		fmt.Fprintf(warnings, "the output lacks %s with the label, which only an erasure reaches\n", plural(r.Expired, "expired session"))
	}
	for _, name := range r.Withheld {
		fmt.Fprintf(warnings, "the output lacks the session %s, which has other people's words too: review it by hand\n", name)
	}
	var away []string
	for _, site := range r.Away {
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
	return errors.Join(printNotes(warnings, "AWAY", away), printNotes(warnings, "NOT COVERED", r.NotCovered))
}
