package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/format/rawjson"
	"github.com/causeway-sync/causeway/internal/service"
)

// erasing is one call of causeway erase.
type erasing struct {
	writeFlags
	api *client.Client
	std streams
	// notDurable is set if the erasure in some space has not reached the level of --durability.
	notDurable error
	what       struct {
		Label string `json:"label"`
		Most  *int   `json:"max_sessions,omitempty"`
	}
}

func runErase(ctx context.Context, args []string, std streams) (err error) {
	e := erasing{std: std}
	var care careFlags
	fs := newFlags("erase")
	e.bind(fs)
	care.bind(fs)
	fs.Func("label", "`KEY=VALUE` erase all sessions with this label, including those that arrive later", func(s string) error {
		e.what.Label = s
		return labels{}.set(s)
	})
	fs.Func("max-sessions", "`N` with --label: erase nothing if more than N sessions have the label", func(s string) error {
		most, err := strconv.ParseUint(s, 10, 31)
		e.what.Most = new(int(most))
		return err
	})
	all := fs.Bool("all-spaces", false, "with --label: erase in all spaces and regions, including spaces whose first data arrives later")
	rest, err := parseArgs(fs, args, 0, 1)
	switch {
	case err != nil:
		return err
	case (e.what.Label == "") == (len(rest) == 0):
		return usagef("erase: want either a session or --label")
	case *all && (e.what.Label == "" || given(fs, "space")):
		return usagef("erase: --all-spaces goes with --label, and without --space")
	case e.what.Most != nil && e.what.Label == "":
		return usagef("erase: --max-sessions goes with --label")
	}
	if e.api, err = e.client(); err != nil {
		return err
	}
	if e.what.Label != "" && !*all && !given(fs, "space") {
		if err := checkOnlySpace(ctx, e.api, "erase", e.space, e.what.Label); err != nil {
			return err
		}
	}
	show, erase := e.previewIn(ctx, e.space, url.Values{"label": {e.what.Label}}), func() error { return e.inSpace(ctx, e.space) }
	if *all {
		show, erase = e.previewEverywhere(ctx, care.dryRun), func() error { return e.everywhere(ctx) }
	} else if len(rest) == 1 {
		show, erase = e.previewIn(ctx, e.space, url.Values{"session": rest}), func() error { return e.session(ctx, rest[0]) }
	}
	if !*all {
		pointOutSpace(ctx, e.api, e.space, std.err)
	}
	if proceed, err := care.proceed(ctx, std, show); !proceed {
		return err
	}
	err = erase()
	return errors.Join(err, e.notDurable)
}

// pointOutSpace warns of a space of which the node has no data. That is no error: its first data may be on the way.
func pointOutSpace(ctx context.Context, api *client.Client, space string, out io.Writer) {
	spaces, err := spacesOf(ctx, api)
	if err != nil || slices.Contains(spaces, space) { // the command's own call reports a fault
		return
	}
	fmt.Fprintf(out, "warning: the node has no space %s", plain(space))
	if meant := misspelt(space, spaces); meant != "" {
		fmt.Fprintf(out, "; did you mean %s?", meant)
	}
	fmt.Fprintln(out)
}

func spacesOf(ctx context.Context, api *client.Client) ([]string, error) {
	var page struct{ Spaces []string }
	err := apiGet(ctx, api, "/v1/spaces", &page)
	return page.Spaces, err
}

// seen notes the count that a person is shown, so that the request erases no more than that.
func (e *erasing) seen(sessions int) {
	if e.what.Most == nil || sessions < *e.what.Most {
		e.what.Most = &sessions
	}
}

func (e *erasing) previewIn(ctx context.Context, space string, what url.Values) preview {
	return func(out io.Writer) (bool, error) {
		p, err := e.count(ctx, out, space, what)
		if p.Waits == "" {
			e.seen(p.Sessions)
		}
		return true, err
	}
}

func (e *erasing) count(ctx context.Context, out io.Writer, space string, what url.Values) (p service.ErasurePreview, _ error) {
	err := apiGet(ctx, e.api, client.Path(space, "", "/erasures/preview?"+what.Encode()), &p)
	switch {
	case err != nil:
		return p, err
	case e.asJSON:
		return p, printJSON(out, p)
	}
	fmt.Fprintf(out, "%s: this erases %s for good%s", space, plural(p.Sessions, "session"), someOf(p.Names, p.Sessions))
	if p.Copies > 0 {
		fmt.Fprintf(out, ", at %s", plural(p.Copies, "node"))
	}
	fmt.Fprint(out, service.OnlyTurns(p.Shared))
	if p.Waits != "" {
		fmt.Fprintf(out, ". The count may be wrong: %s", plain(p.Waits))
	}
	_, err = fmt.Fprintln(out)
	return p, err
}

// previewEverywhere counts in all spaces. A dry run fails if the count is incomplete. A person who is asked can still go on,
// because the request also reaches a region that does not answer now.
func (e *erasing) previewEverywhere(ctx context.Context, dryRun bool) preview {
	return func(out io.Writer) (bool, error) {
		uncounted, err := e.countEverywhere(ctx, out)
		if err == nil && !e.asJSON {
			err = printNotes(out, "NOT COUNTED", uncounted)
		}
		if err == nil && dryRun && len(uncounted) > 0 {
			err = fmt.Errorf("the count is not for all spaces. It lacks %s", strings.Join(uncounted, "; "))
		}
		return true, err
	}
}

// countEverywhere prints the count for all spaces, and returns what the count lacks.
func (e *erasing) countEverywhere(ctx context.Context, out io.Writer) (uncounted []string, _ error) {
	var count service.LabelReport
	err := e.ask(ctx, "/v1/erasures?dry_run=true", &count)
	if notForAllSpaces(err) {
		return []string{service.BeyondToken}, e.eachSpace(ctx, func(space string) error {
			_, err := e.count(ctx, out, space, url.Values{"label": {e.what.Label}})
			return err
		})
	}
	uncounted = count.NotCovered
	if count.OnlyHere {
		uncounted = append(uncounted, service.NotAtAnEdge)
	}
	if err != nil || e.asJSON {
		return uncounted, orPrint(err, out, count)
	}
	if len(count.NotCovered) == 0 {
		e.seen(count.Left)
	}
	count.DescribeCount()
	_, err = fmt.Fprintln(out, count.Summary)
	return uncounted, err
}

// notForAllSpaces reports whether the token is for some spaces only.
func notForAllSpaces(err error) bool {
	return client.IsCode(err, "scope_missing")
}

// orPrint returns the error, or else prints the value as JSON.
func orPrint(err error, out io.Writer, v any) error {
	if err != nil {
		return err
	}
	return printJSON(out, v)
}

func printNotes(out io.Writer, kind string, notes []string) error {
	for _, note := range notes {
		if _, err := fmt.Fprintf(out, "%s: %s\n", kind, plain(note)); err != nil {
			return err
		}
	}
	return nil
}

func (e *erasing) session(ctx context.Context, name string) error {
	call := client.Call{Method: http.MethodDelete, Path: client.Path(e.space, name, "")}
	return e.call(ctx, e.std.out, call, func(written) string { return "erased " + name })
}

// ask sends the label.
func (e *erasing) ask(ctx context.Context, path string, answer any) error {
	body := rawjson.MustMarshal(e.what)
	return e.send(ctx, e.api, client.Call{Method: http.MethodPost, Path: path, Body: body}, answer)
}

func (e *erasing) inSpace(ctx context.Context, space string) error {
	var done struct {
		service.ErasedInSpace
		OtherSpaces []string `json:"other_spaces"`
	}
	if err := e.ask(ctx, client.Path(space, "", "/erasures"), &done); err != nil {
		return err
	}
	err := e.show(&done.ErasedInSpace)
	if len(done.OtherSpaces) > 0 {
		fmt.Fprintf(e.std.err, "These spaces still have the label: %s\n", plain(strings.Join(done.OtherSpaces, ", ")))
	}
	if !e.asJSON {
		fmt.Fprintf(e.std.err, "The count is that of this node. The request goes to all nodes of %s, and covers sessions that arrive later\n", space)
	}
	return err
}

func (e *erasing) show(done *service.ErasedInSpace) error {
	if e.notDurable == nil {
		e.notDurable = e.checkLevel(done.Degraded, done.Fallback)
	}
	if e.asJSON {
		return printJSON(e.std.out, done)
	}
	how := string(done.Durability)
	if done.Degraded {
		how += "; the core could not be reached in time"
	}
	if done.Waits != "" {
		_, err := fmt.Fprintf(e.std.out, "%s: request %s, sessions to erase: %d (%s)%s. They are erased later, because %s\n",
			done.Space, done.ID, done.Sessions, how, service.OnlyTurns(int(done.Shared)), plain(done.Waits))
		return err
	}
	_, err := fmt.Fprintf(e.std.out, "%s: request %s, sessions erased: %d (%s)%s\n", done.Space, done.ID, done.Sessions, how,
		service.OnlyTurns(int(done.Shared)))
	return err
}

func (e *erasing) everywhere(ctx context.Context) error {
	var done service.ErasedEverywhere
	err := e.ask(ctx, "/v1/erasures", &done)
	if notForAllSpaces(err) && e.what.Most == nil {
		err = e.eachSpace(ctx, func(space string) error { return e.inSpace(ctx, space) })
		return errors.Join(err, e.failIfUncovered([]string{service.BeyondToken}))
	}
	for i := 0; i < len(done.Spaces) && err == nil; i++ {
		err = e.show(&done.Spaces[i])
	}
	if err != nil {
		return err
	}
	fmt.Fprintf(e.std.err, "The request %s goes to all nodes. For the proof: causeway erasures --all-spaces --label …\n", done.ID)
	return e.failIfUncovered(done.NotCovered)
}

// failIfUncovered prints what an erasure in all spaces has not reached, and returns an error if there is any.
func (e *erasing) failIfUncovered(notCovered []string) error {
	if err := printNotes(e.std.err, "NOT COVERED", notCovered); err != nil || len(notCovered) == 0 {
		return err
	}
	return errors.New("the erasure does not cover all spaces")
}

// eachSpace goes through the spaces of the node. It goes on after a space that refuses, and returns the errors of all.
func (e *erasing) eachSpace(ctx context.Context, do func(space string) error) error {
	spaces, err := spacesOf(ctx, e.api)
	if err == nil && len(spaces) == 0 {
		return errors.New("the node has no space that the token may read")
	}
	for _, space := range spaces {
		if failed := do(space); failed != nil {
			err = errors.Join(err, fmt.Errorf("space %s: %w", space, failed))
		}
	}
	return err
}
