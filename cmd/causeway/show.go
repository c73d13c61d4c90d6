package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"text/tabwriter"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/said"
	"github.com/causeway-sync/causeway/internal/tool/exporter"
	"github.com/causeway-sync/causeway/vclock"
)

// table prints rows in columns.
type table struct{ w *tabwriter.Writer }

func newTable(out io.Writer, columns ...string) table {
	t := table{tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)}
	t.row(columns...)
	return t
}

func (t table) row(cells ...string) {
	for i := range cells {
		cells[i] = plain(cells[i])
	}
	fmt.Fprintln(t.w, strings.Join(cells, "\t"))
}

func (t table) flush() error { return t.w.Flush() }

// print shows a session for people.
func (s *shownSession) print(out io.Writer) error {
	d, messages, answers := &s.Session, visible(s.Messages), said.Answers(s.Messages)
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintf(w, "session\t%s in %s\n", plain(d.ID), plain(d.Space))
	fmt.Fprintf(w, "state\t%s, order %s, %s\n", d.State, d.Order, plural(len(messages), "message"))
	fmt.Fprintf(w, "created\t%s, updated %s\n", printTime(d.CreatedAt), printTime(d.UpdatedAt))
	if d.ExpiresAt != nil {
		fmt.Fprintf(w, "expires\t%s\n", printTime(*d.ExpiresAt))
	}
	for _, k := range slices.Sorted(maps.Keys(d.Labels)) {
		fmt.Fprintf(w, "label\t%s\n", plain(k+"="+d.Labels[k]))
	}
	if d.Owner != nil {
		fmt.Fprintf(w, "person\tat %s, wrote last %s\n", plain(d.Owner.Node), printTime(d.Owner.At))
	}
	if c := string(d.Context); c != "" && c != "{}" {
		fmt.Fprintf(w, "context\t%s\n", plain(c))
	}
	if len(d.Texts) > 0 {
		fmt.Fprintf(w, "texts\t%s\n", plain(strings.Join(d.Texts, ", ")))
	}
	for _, c := range d.Conflicts {
		fmt.Fprintf(w, "conflict\t%s\n", plain(describeConflict(&c)))
	}
	fmt.Fprintf(w, "version\t%s\n", d.Version)
	if err := w.Flush(); err != nil {
		return err
	}
	if len(messages) > 0 {
		fmt.Fprintln(out)
	}
	for i := range messages {
		if err := printMessage(out, &messages[i], answers[messages[i].ID]); err != nil {
			return err
		}
	}
	for i := range s.Approvals {
		if err := printApproval(out, &s.Approvals[i]); err != nil {
			return err
		}
	}
	return nil
}

func describeConflict(c *session.Conflict) string {
	others := make([]string, len(c.Others))
	for i := range c.Others {
		others[i] = describeVariant(&c.Others[i])
	}
	where := strings.TrimSpace(c.Kind + " " + c.Path + " " + c.Part)
	return where + ": " + describeVariant(&c.Shown) + " shown, beside " + strings.Join(others, ", ")
}

func describeVariant(v *session.Variant) string {
	value := string(v.Value)
	if v.Deleted {
		value = "(removed)"
	}
	if len(v.With) > 0 {
		value += " (with " + strings.Join(v.With, ", ") + ")"
	}
	return value + " by " + v.Origin
}

// visible returns the messages that a person sees.
func visible(list []session.Message) []session.Message {
	return slices.DeleteFunc(slices.Clone(list), func(m session.Message) bool { return said.Hidden(m.ID) })
}

// printMessage shows a message in a line or more: time, author, content. answer may be nil.
func printMessage(out io.Writer, m *session.Message, answer *said.Answer) error {
	s := said.Of(m)
	var marks []string
	if m.EditedAt != nil {
		marks = append(marks, "edited")
	}
	if m.Redacted {
		marks = append(marks, "redacted")
	}
	if m.Overtaken {
		marks = append(marks, "overtaken: its author did not know that the person had moved on")
	}
	text := s.Text()
	if len(marks) > 0 {
		text = strings.TrimSpace(text + " [" + strings.Join(marks, "; ") + "]")
	}
	_, err := fmt.Fprintf(out, "%s  %s  %s\n", printTime(m.At), plain(byline(m, s, answer)+":"), paragraphs(text))
	return err
}

// byline says who wrote a message. It stands before the content, so that the content cannot imitate it.
func byline(m *session.Message, s said.Message, answer *said.Answer) string {
	switch {
	case s.Human:
		return fmt.Sprintf("%s (human at %s)", strings.TrimSpace(m.Role+" "+s.Author), vclock.Origin(m.Origin).Node())
	case answer != nil && answer.Fallback:
		return fmt.Sprintf("%s (%s at %s, fallback)", m.Role, cmp.Or(answer.Model, "a model"), answer.Node)
	case answer != nil:
		return fmt.Sprintf("%s (%s at %s)", m.Role, cmp.Or(answer.Model, "a model"), answer.Node)
	}
	return strings.TrimSpace(m.Role + " " + m.Name)
}

func sessionTail(ctx context.Context, args []string, std streams) error {
	var node nodeFlags
	fs := newFlags("session tail")
	node.bindSpace(fs)
	n := fs.Int("n", 20, "show the last N messages, at most 1000")
	follow := fs.Bool("follow", false, "keep printing new messages until interrupted")
	fs.BoolVar(follow, "f", false, "same as --follow")
	asJSON := fs.Bool("json", false, "print one JSON object per message")
	rest, err := parseArgs(fs, args, 1, 1)
	if err != nil {
		return err
	}
	if *n < 1 || *n > 1000 {
		return usagef("session tail: -n: got %d, want 1 to 1000", *n)
	}
	c, err := node.client()
	if err != nil {
		return err
	}
	t := tail{Session: c.Session(node.space, rest[0]), client: c, out: std.out, asJSON: *asJSON, shown: map[string]bool{}}
	since, err := t.last(ctx, *n)
	if err != nil || !*follow {
		return err
	}
	if err := t.more(ctx, since); ctx.Err() == nil {
		return err
	}
	return nil // interrupted, as it should be
}

// tail follows one session.
type tail struct {
	*client.Session
	client *client.Client
	out    io.Writer
	asJSON bool
	shown  map[string]bool // messages of the first page, which changes may repeat
}

// last shows the last n messages. The version it gives is older than the
// page, so that nothing falls between them.
func (t *tail) last(ctx context.Context, n int) (since string, err error) {
	doc, err := t.MarkedDocument(ctx)
	if err != nil {
		return "", err
	}
	msgs, err := t.lastMessages(ctx, n)
	if err != nil {
		return "", err
	}
	answers := said.Answers(msgs)
	for i := range msgs {
		t.shown[msgs[i].ID] = true
		if err := t.show(&msgs[i], answers[msgs[i].ID]); err != nil {
			return "", err
		}
	}
	return doc.Version, nil
}

// lastMessages reads back until it has n messages that will be printed.
func (t *tail) lastMessages(ctx context.Context, n int) (list []session.Message, _ error) {
	if t.asJSON {
		return t.Tail(ctx, n)
	}
	for query := (url.Values{"tail": {"true"}, "missing": {"mark"}}); n > 0; {
		query.Set("limit", strconv.Itoa(n))
		page, err := exporter.ReadMessages(ctx, t.client, t.Space, t.ID, query)
		if err != nil {
			return nil, err
		}
		list = append(page.Messages, list...)
		if page.Next == "" {
			break
		}
		n -= len(visible(page.Messages))
		query.Set("before", page.Next)
	}
	return list, nil
}

// answerOf looks up where a new message of the OpenAI endpoint came from. Its closing message was stored with it, but
// is a later change.
func (t *tail) answerOf(ctx context.Context, m *session.Message) (*said.Answer, error) {
	if t.asJSON || m.Role != modelapi.Assistant || said.Hidden(m.ID) || !modelapi.ViaEndpoint(m.Metadata) {
		return nil, nil
	}
	page, err := exporter.ReadMessages(ctx, t.client, t.Space, t.ID, url.Values{"after": {m.ID}, "missing": {"mark"}})
	if exporter.IsGone(err) { // a later change tells of the removal
		return nil, nil
	}
	return said.Answers(page.Messages)[m.ID], err
}

// more shows the messages that come.
func (t *tail) more(ctx context.Context, since string) error {
	for c, err := range t.Follow(ctx, since) {
		if err != nil {
			return err
		}
		if c.Message == nil || (c.Type == "message" && t.shown[c.Message.ID]) {
			continue
		}
		answer, err := t.answerOf(ctx, c.Message)
		if err != nil {
			return err
		}
		if err := t.show(c.Message, answer); err != nil {
			return err
		}
	}
	return nil
}

func (t *tail) show(m *session.Message, answer *said.Answer) error {
	if t.asJSON {
		return printJSON(t.out, m)
	}
	if said.Hidden(m.ID) {
		return nil
	}
	return printMessage(t.out, m, answer)
}
