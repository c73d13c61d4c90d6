package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/rollout"
	"github.com/causeway-sync/causeway/internal/run/config"
)

func runRollout(ctx context.Context, args []string, std streams) error {
	return dispatch(ctx, []command{
		{"start", "have a new version go to a share of the edges, then to all", rolloutStart},
		{"apply", "start what a file describes, unless it is the newest version already", rolloutApply},
		{"status", "show how far versions went, and which edge uses what", rolloutStatus},
		{"back", "take the newest version back, everywhere", rolloutBack},
		{"pause", "keep the newest version at its share", rolloutPause},
		{"resume", "let the newest version go on", rolloutResume},
		{"get", "print the version that a node uses", rolloutGet},
	}, "causeway rollout", args, std)
}

// wanted is a rollout as people write it down.
type wanted struct {
	Rollout string   `yaml:"rollout" help:"name"`
	Space   string   `yaml:"space" help:"space that the edges carry"`
	File    string   `yaml:"file" help:"file with the new version, beside this one"`
	Content string   `yaml:"content" help:"the new version, instead of a file"`
	Steps   []string `yaml:"steps" help:"SHARE:HOLD, percent of the edges and for how long, like 10:10m"`
	Bad     int      `yaml:"bad" help:"percent of the edges that may refuse it"`
	Heard   int      `yaml:"heard" help:"percent of the attached edges that must say that it is good"`
	Silent  bool     `yaml:"silent" help:"applications say nothing: only time counts"`
}

func usualRollout() wanted {
	p := rollout.DefaultPlan()
	w := wanted{Space: "default", Bad: p.Bad, Heard: p.Heard}
	for _, s := range p.Steps {
		w.Steps = append(w.Steps, fmt.Sprintf("%d:%s", s.Share, s.Hold))
	}
	return w
}

func (w *wanted) bind(fs *flag.FlagSet) {
	fs.Func("steps", "SHARE:HOLD with commas: percent of the edges, and for how long (default "+strings.Join(w.Steps, ",")+")",
		func(s string) error { w.Steps = listed(s); return nil })
	fs.IntVar(&w.Bad, "bad", w.Bad, "percent of the edges that may refuse the version; with more it goes back")
	fs.IntVar(&w.Heard, "heard", w.Heard, "percent of the attached edges that must say that it is good before the next step")
	fs.BoolVar(&w.Silent, "silent", false, "applications do not say whether the version is good: only time counts")
}

// plan reads the steps.
func (w *wanted) plan() (rollout.Plan, error) {
	p := rollout.Plan{Bad: w.Bad, Heard: w.Heard, Silent: w.Silent}
	for _, step := range w.Steps {
		share, hold, _ := strings.Cut(step, ":")
		n, err := strconv.Atoi(strings.TrimSuffix(share, "%"))
		if err != nil {
			return p, usagef("step %q: want SHARE:HOLD, like 10:10m", step)
		}
		p.Steps = append(p.Steps, rollout.Step{Share: n, Hold: strings.TrimSpace(hold)})
	}
	if err := p.Check(); err != nil {
		return p, usageError{err}
	}
	return p, nil
}

// start asks a node to start the rollout, and shows how it stands.
func (w *wanted) start(ctx context.Context, node *nodeFlags, again bool, std streams) error {
	plan, err := w.plan()
	if err != nil {
		return err
	}
	c, err := node.client()
	if err != nil {
		return err
	}
	content, err := w.content(ctx, c)
	if err != nil {
		return err
	}
	body, err := encodeJSON(map[string]any{"content": content, "steps": plan.Steps, "bad": plan.Bad, "heard": plan.Heard,
		"silent": plan.Silent, "again": again})
	if err != nil {
		return err
	}
	return showRollout(ctx, c, client.Call{Method: http.MethodPut, Path: rolloutPath(w.Space, w.Rollout, ""), Body: body}, std)
}

func rolloutPath(space, name, rest string) string {
	return client.Path(space, "", "/rollouts/"+url.PathEscape(name)+rest)
}

// maxText is how big a version may be that is written as text; others are files of the session.
const maxText = 64 << 10

// content gives the new version: text, JSON, or a part that names a file, which is stored first.
func (w *wanted) content(ctx context.Context, c *client.Client) (any, error) {
	if w.File == "" {
		return w.Content, nil
	}
	b, err := os.ReadFile(w.File)
	if err != nil {
		return nil, fmt.Errorf("read the new version: %w", err)
	}
	if len(b) <= maxText && utf8.Valid(b) && !bytes.ContainsRune(b, 0) {
		if strings.HasSuffix(w.File, ".json") && json.Valid(b) {
			return json.RawMessage(b), nil
		}
		return string(b), nil
	}
	s := c.Session(w.Space, rollout.Prefix+w.Rollout)
	open, err := encodeJSON(map[string]string{"id": s.ID, "order": "chat"})
	if err != nil {
		return nil, err
	}
	err = c.Do(ctx, client.Call{Method: http.MethodPost, Path: client.Path(w.Space, "", "/sessions"), Body: open}, nil)
	if problem, ok := errors.AsType[*client.Problem](err); err != nil && (!ok || problem.Code != "session_exists") {
		return nil, err
	}
	f, err := s.PutFile(ctx, bytes.NewReader(b))
	if err != nil {
		return nil, fmt.Errorf("store %s: %w", w.File, err)
	}
	return []json.RawMessage{f.Part(filepath.Base(w.File))}, nil
}

func rolloutStart(ctx context.Context, args []string, std streams) error {
	var node nodeFlags
	w := usualRollout()
	fs := newFlags("rollout start", "[flags] ROLLOUT FILE", std)
	node.bindSpace(fs)
	w.bind(fs)
	again := fs.Bool("again", false, "start although it is the newest version already")
	rest, err := parseArgs(fs, args, 2, 2)
	if err != nil {
		return err
	}
	w.Rollout, w.File, w.Space = rest[0], rest[1], node.space
	return w.start(ctx, &node, *again, std)
}

func rolloutApply(ctx context.Context, args []string, std streams) error {
	var node nodeFlags
	fs := newFlags("rollout apply", "[flags] FILE…", std)
	node.bind(fs)
	files, err := parseArgs(fs, args, 1, -1)
	if err != nil {
		return err
	}
	for _, file := range files {
		w := usualRollout()
		if err := config.Load(file, &w); err != nil {
			return usageError{err}
		}
		if w.Rollout == "" || (w.File == "") == (w.Content == "") {
			return usagef("%s: want rollout, and either file or content", file)
		}
		if w.File != "" && !filepath.IsAbs(w.File) {
			w.File = filepath.Join(filepath.Dir(file), w.File)
		}
		if err := w.start(ctx, &node, false, std); err != nil {
			return fmt.Errorf("%s: %w", file, err)
		}
	}
	return nil
}

// steer changes what becomes of the newest version.
func steer(ctx context.Context, name, form string, args []string, std streams, change func(rest []string) map[string]any) error {
	var node nodeFlags
	fs := newFlags("rollout "+name, "[flags] "+form, std)
	node.bindSpace(fs)
	count := len(strings.Fields(form))
	rest, err := parseArgs(fs, args, count, count)
	if err != nil {
		return err
	}
	c, err := node.client()
	if err != nil {
		return err
	}
	body, err := encodeJSON(change(rest[1:]))
	if err != nil {
		return err
	}
	return showRollout(ctx, c, client.Call{Method: http.MethodPatch, Path: rolloutPath(node.space, rest[0], ""), Body: body}, std)
}

func rolloutBack(ctx context.Context, args []string, std streams) error {
	return steer(ctx, "back", "ROLLOUT WHY", args, std, func(rest []string) map[string]any { return map[string]any{"back": rest[0]} })
}

func rolloutPause(ctx context.Context, args []string, std streams) error {
	return steer(ctx, "pause", "ROLLOUT", args, std, func([]string) map[string]any { return map[string]any{"paused": true} })
}

func rolloutResume(ctx context.Context, args []string, std streams) error {
	return steer(ctx, "resume", "ROLLOUT", args, std, func([]string) map[string]any { return map[string]any{"paused": false} })
}

func rolloutGet(ctx context.Context, args []string, std streams) error {
	var node nodeFlags
	fs := newFlags("rollout get", "[flags] ROLLOUT", std)
	node.bindSpace(fs)
	rest, err := parseArgs(fs, args, 1, 1)
	if err != nil {
		return err
	}
	c, err := node.client()
	if err != nil {
		return err
	}
	var got struct{ Content json.RawMessage }
	if err := c.Do(ctx, client.Call{Method: http.MethodGet, Path: rolloutPath(node.space, rest[0], "/version")}, &got); err != nil {
		return err
	}
	var text string
	if json.Unmarshal(got.Content, &text) == nil {
		_, err = fmt.Fprint(std.out, text)
		return err
	}
	var parts []struct {
		File struct {
			ID string `json:"file_id"`
		}
	}
	if json.Unmarshal(got.Content, &parts) != nil || len(parts) != 1 || parts[0].File.ID == "" {
		return printJSON(std.out, got.Content)
	}
	file, err := c.Session(node.space, rollout.Prefix+rest[0]).OpenFile(ctx, parts[0].File.ID)
	if err != nil {
		return err
	}
	_, err = io.Copy(std.out, file)
	return errors.Join(err, file.Close())
}
