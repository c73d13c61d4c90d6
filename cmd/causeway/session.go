package main

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/format/rawjson"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/approvals"
	"github.com/causeway-sync/causeway/internal/tool/exporter"
)

// writeFlags are the flags of commands that write.
type writeFlags struct {
	nodeFlags
	key, actor, durability string
	asJSON                 bool
}

func (w *writeFlags) bind(fs *flag.FlagSet) {
	w.bindSpace(fs)
	fs.StringVar(&w.key, "key", "", "`KEY` idempotency key: repeating the command with the same key writes only once")
	fs.StringVar(&w.actor, "actor", "", "`NAME` person or program to record as the writer")
	fs.StringVar(&w.durability, "durability", "",
		"`LEVEL` where the write must be stored for the command to succeed: local, core or remote (default: local)")
	fs.BoolVar(&w.asJSON, "json", false, "print the node's answer as JSON")
}

// written is what is shown of the answer to a write.
type written struct {
	ID         string `json:"id"`
	State      string `json:"state"`
	Durability string `json:"durability"`
	Degraded   bool   `json:"degraded"`
	Fallback   string `json:"fallback"`
}

// call makes the write and shows say(answer) or the answer itself.
func (w *writeFlags) call(ctx context.Context, out io.Writer, call client.Call, say func(written) string) error {
	c, err := w.client()
	if err != nil {
		return err
	}
	var raw json.RawMessage
	if err := w.send(ctx, c, call, &raw); err != nil {
		return err
	}
	var done written
	if err := json.Unmarshal(raw, &done); err != nil {
		return fmt.Errorf("answer: %w", err)
	}
	if w.asJSON {
		return errors.Join(printJSON(out, raw), w.checkLevel(done.Degraded, done.Fallback))
	}
	how := done.Durability
	if done.Degraded {
		how += "; the core could not be reached in time"
	}
	_, err = fmt.Fprintf(out, "%s (%s)\n", plain(say(done)), how)
	return errors.Join(err, w.checkLevel(done.Degraded, done.Fallback))
}

// send makes a write. A write that is stored is no error here: the caller shows it, and then calls checkLevel.
func (w *writeFlags) send(ctx context.Context, c *client.Client, call client.Call, answer any) error {
	w.key = cmp.Or(w.key, rand.Text())
	call.Key, call.Actor, call.Durability = w.key, w.actor, w.durability
	err := c.Do(ctx, call, answer)
	if _, stored := errors.AsType[*client.NotDurableError](err); stored {
		return nil
	}
	return err
}

// checkLevel fails if a write has not reached the level of --durability. The node's own rules fall back without an error.
func (w *writeFlags) checkLevel(degraded bool, fallback string) error {
	if !degraded || w.durability == "" {
		return nil
	}
	return fmt.Errorf("the write is stored, but has not reached the level %s (%s). "+
		"To wait again without writing twice, repeat the command with --key %s", w.durability, plain(fallback), w.key)
}

// labels collects --label key=value.
type labels map[string]string

func (l labels) set(s string) error {
	k, v, ok := strings.Cut(s, "=")
	if !ok || k == "" {
		return fmt.Errorf("got %q, want key=value", s)
	}
	l[k] = v
	return nil
}

func sessionCreate(ctx context.Context, args []string, std streams) error {
	var w writeFlags
	var o struct {
		ID      string          `json:"id,omitempty"`
		Order   string          `json:"order,omitempty"`
		TTL     string          `json:"ttl,omitempty"`
		Labels  labels          `json:"labels,omitempty"`
		Context json.RawMessage `json:"context,omitempty"`
	}
	o.Labels = labels{}
	var context string
	fs := newFlags("session create")
	w.bind(fs)
	fs.StringVar(&o.ID, "id", "", "`ID` id of the session, instead of the argument SESSION")
	fs.StringVar(&o.Order, "order", "", "`turns|chat` how messages that were written concurrently are ordered (default: turns)")
	fs.StringVar(&o.TTL, "ttl", "", "`DURATION` idle time after which the session expires, such as 30m (default: the node's session_ttl)")
	fs.StringVar(&context, "context", "", "`JSON` initial context of the session, as an object")
	fs.Func("label", "`KEY=VALUE` label of the session; may be repeated", o.Labels.set)
	rest, err := parseArgs(fs, args, 0, 1)
	if err != nil {
		return err
	}
	if len(rest) == 1 {
		if o.ID != "" {
			return usagef("session create: the id is given twice")
		}
		o.ID = rest[0]
	}
	if context != "" {
		if o.Context, err = jsonArg("--context", context); err != nil {
			return err
		}
	}
	body, err := rawjson.Marshal(o)
	if err != nil {
		return err
	}
	call := client.Call{Method: http.MethodPost, Path: client.Path(w.space, "", "/sessions"), Body: body}
	return w.call(ctx, std.out, call, func(d written) string { return "opened " + d.ID })
}

// jsonArg checks that an argument is JSON before it travels.
func jsonArg(name, text string) (json.RawMessage, error) {
	if !json.Valid([]byte(text)) {
		return nil, usagef("%s: got %q, want JSON", name, text)
	}
	return json.RawMessage(text), nil
}

// maxInput bounds a message read from standard input: it is the usual limit of a node.
const maxInput = 64 << 20

func sessionAppend(ctx context.Context, args []string, std streams) error {
	var w writeFlags
	var d client.Draft
	var role, content, parent string
	fs := newFlags("session append")
	w.bind(fs)
	fs.StringVar(&role, "role", "", "`ROLE` role of the message, instead of the argument ROLE")
	fs.StringVar(&content, "content", "", "`JSON` structured content of the message, instead of the argument TEXT")
	fs.StringVar(&d.ID, "id", "", "`ID` id of the message (default: generated by the node)")
	fs.StringVar(&d.Name, "name", "", "`NAME` name of the author or tool")
	fs.StringVar(&d.ToolCallID, "tool-call-id", "", "`ID` tool call that the message answers")
	fs.StringVar(&parent, "parent", "", "`ID` message that the new one follows (default: the last message)")
	rest, err := parseArgs(fs, args, 1, 3)
	if err != nil {
		return err
	}
	texts := rest[1:]
	d.Role = role
	if role == "" {
		if len(texts) == 0 {
			return usagef("session append: the role is missing")
		}
		d.Role, texts = texts[0], texts[1:]
	}
	if d.Content, err = contentOf(content, texts, std.in); err != nil {
		return err
	}
	if parent != "" {
		d.Parent = &parent
	}
	body, err := rawjson.Marshal(d)
	if err != nil {
		return err
	}
	call := client.Call{
		Method: http.MethodPost, Path: client.Path(w.space, rest[0], "/messages"), Body: body,
	}
	return w.call(ctx, std.out, call, func(a written) string { return "appended " + a.ID })
}

// contentOf takes the content from --content, the argument, or standard input.
func contentOf(content string, texts []string, in io.Reader) (json.RawMessage, error) {
	switch {
	case len(texts) > 1:
		return nil, usagef("session append: unexpected %q", texts[1])
	case content != "" && len(texts) == 1:
		return nil, usagef("session append: either --content or TEXT")
	case content != "":
		return jsonArg("--content", content)
	case len(texts) == 0:
		return nil, usagef("session append: the text is missing; - reads it from standard input")
	case texts[0] != "-":
		return rawjson.Marshal(texts[0])
	}
	b, err := io.ReadAll(io.LimitReader(in, maxInput+1))
	if err != nil {
		return nil, fmt.Errorf("read standard input: %w", err)
	}
	if len(b) > maxInput {
		return nil, fmt.Errorf("standard input: more than %d bytes", maxInput)
	}
	return rawjson.Marshal(strings.TrimSuffix(string(b), "\n"))
}

func sessionTransition(ctx context.Context, args []string, std streams) error {
	var w writeFlags
	fs := newFlags("session transition")
	w.bind(fs)
	rest, err := parseArgs(fs, args, 2, 2)
	if err != nil {
		return err
	}
	body := rawjson.MustMarshal(map[string]string{"to": rest[1]})
	call := client.Call{
		Method: http.MethodPost, Path: client.Path(w.space, rest[0], "/transitions"), Body: body,
	}
	return w.call(ctx, std.out, call, func(d written) string { return d.ID + " is " + d.State })
}

func sessionPatch(ctx context.Context, args []string, std streams) error {
	var w writeFlags
	fs := newFlags("session patch")
	w.bind(fs)
	ifMatch := fs.String("if-match", "", "`VERSION` fail if the session has changed since this version")
	rest, err := parseArgs(fs, args, 2, 2)
	if err != nil {
		return err
	}
	patch, err := jsonArg("patch", rest[1])
	if err != nil {
		return err
	}
	call := client.Call{
		Method: http.MethodPatch, Path: client.Path(w.space, rest[0], "/context"),
		Body: patch, IfMatch: *ifMatch,
	}
	return w.call(ctx, std.out, call, func(d written) string { return "changed " + d.ID })
}

func sessionDelete(ctx context.Context, args []string, std streams) error {
	e := erasing{std: std}
	var care careFlags
	fs := newFlags("session delete")
	e.bind(fs)
	care.bind(fs)
	rest, err := parseArgs(fs, args, 1, 1)
	if err == nil {
		e.api, err = e.client()
	}
	if err != nil {
		return err
	}
	if proceed, err := care.proceed(ctx, std, e.previewIn(ctx, e.space, url.Values{"session": rest})); !proceed {
		return err
	}
	return e.session(ctx, rest[0])
}

func sessionList(ctx context.Context, args []string, std streams) error {
	var node nodeFlags
	var filter client.SessionFilter
	fs := newFlags("session list")
	node.bindSpace(fs)
	fs.StringVar(&filter.State, "state", "", "`STATE` only sessions in this state, such as active or ended")
	fs.StringVar(&filter.Label, "label", "", "`KEY=VALUE` only sessions with this label")
	limit := fs.Int("limit", 50, "maximum number of sessions; 0 lists all")
	asJSON := fs.Bool("json", false, "print one JSON object per session")
	c, _, err := node.parse(fs, args, 0, 0)
	if err != nil {
		return err
	}
	table := newTable(std.out, "SESSION", "STATE", "MESSAGES", "UPDATED", "CONFLICTS")
	count := 0
	filter.CountClosing = !*asJSON
	for d, err := range c.Sessions(ctx, node.space, filter) {
		if err != nil {
			return err
		}
		switch {
		case *asJSON:
			err = printJSON(std.out, d)
		case filter.Label == "" && service.HoldsOwnState(d.ID, d.Labels):
			continue
		default:
			table.row(d.ID, d.State, fmt.Sprint(d.MessageCount-d.ClosingCount), printTime(d.UpdatedAt), fmt.Sprint(len(d.Conflicts)))
		}
		if err != nil {
			return err
		}
		count++
		if count == *limit {
			break
		}
	}
	if !*asJSON {
		if err := table.flush(); err != nil {
			return err
		}
	}
	var rest struct{ Behind bool }
	err = apiGet(ctx, c, client.Path(node.space, "", "/sessions?limit=1"), &rest)
	if rest.Behind {
		fmt.Fprintln(std.err, "a part of the space is still on its way from the core")
	}
	return err
}

// shownSession is what session get --json prints.
type shownSession struct {
	Session  session.Document  `json:"session"`
	Messages []session.Message `json:"messages"`

	Approvals []approvals.Approval `json:"approvals,omitempty"`
}

func sessionGet(ctx context.Context, args []string, std streams) error {
	var node nodeFlags
	fs := newFlags("session get")
	node.bindSpace(fs)
	asJSON := fs.Bool("json", false, "print the result as JSON")
	c, rest, err := node.parse(fs, args, 1, 1)
	if err != nil {
		return err
	}
	s := c.Session(node.space, rest[0])
	shown := shownSession{Messages: []session.Message{}}
	if shown.Session, err = s.MarkedDocument(ctx); err != nil {
		return err
	}
	for m, err := range s.Messages(ctx) {
		if err != nil {
			return err
		}
		shown.Messages = append(shown.Messages, m)
	}
	if shown.Approvals, err = exporter.ReadApprovals(ctx, s); err != nil {
		return err
	}
	if *asJSON {
		return printJSON(std.out, shown)
	}
	return shown.print(std.out)
}

func sessionPrefetch(ctx context.Context, args []string, std streams) error {
	var node nodeFlags
	fs := newFlags("session prefetch")
	node.bindSpace(fs)
	c, rest, err := node.parse(fs, args, 1, 1)
	if err != nil {
		return err
	}
	here, err := c.Session(node.space, rest[0]).Prefetch(ctx)
	if err != nil {
		return err
	}
	text := "is on its way, if it exists"
	if here {
		text = "is here"
	}
	_, err = fmt.Fprintf(std.out, "%s %s\n", plain(rest[0]), text)
	return err
}
