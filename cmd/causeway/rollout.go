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
	"github.com/causeway-sync/causeway/internal/format/rawjson"
	"github.com/causeway-sync/causeway/internal/modelserver"
	"github.com/causeway-sync/causeway/internal/rollout"
	"github.com/causeway-sync/causeway/internal/run/config"
)

// wanted is a rollout as people write it down.
type wanted struct {
	Rollout string   `yaml:"rollout"` // name
	Space   string   `yaml:"space"`   // space that the edges carry
	File    string   `yaml:"file"`    // file with the new version, beside this one
	Content string   `yaml:"content"` // the new version, instead of a file
	Steps   []string `yaml:"steps"`   // SHARE:HOLD, percent of the edges and for how long, like 10:10m
	Bad     int      `yaml:"bad"`     // percent of the edges that may refuse it
	Heard   int      `yaml:"heard"`   // percent of the step's edges that must say that it is good
	Silent  bool     `yaml:"silent"`  // applications say nothing: only time counts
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
	fs.Func("steps", "`PERCENT:DURATION,...` share of the edges in each step, and how long the step lasts",
		func(s string) error { w.Steps = listed(s); return nil })
	fs.Lookup("steps").DefValue = strings.Join(w.Steps, ",")
	fs.IntVar(&w.Bad, "bad", w.Bad, "`PERCENT` roll back if more than this share of the edges reject the version")
	fs.IntVar(&w.Heard, "heard", w.Heard, "`PERCENT` share of a step's edges, connected or not, that must report the version as good before the next step")
	fs.BoolVar(&w.Silent, "silent", false, "advance by time alone, for applications that do not report on versions")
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
	body, err := rawjson.Marshal(map[string]any{"content": content, "steps": plan.Steps, "bad": plan.Bad, "heard": plan.Heard,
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
		return w.Content, w.check(w.Content)
	}
	b, err := os.ReadFile(w.File)
	if err != nil {
		return nil, fmt.Errorf("read the new version: %w", err)
	}
	if err := w.check(string(b)); err != nil {
		return nil, err
	}
	if len(b) <= maxText && utf8.Valid(b) && !bytes.ContainsRune(b, 0) {
		if strings.HasSuffix(w.File, ".json") && json.Valid(b) {
			return json.RawMessage(b), nil
		}
		return string(b), nil
	}
	s := c.Session(w.Space, rollout.Prefix+w.Rollout)
	open := rawjson.MustMarshal(map[string]string{"id": s.ID, "order": "chat"})
	err = c.Do(ctx, client.Call{Method: http.MethodPost, Path: client.Path(w.Space, "", "/sessions"), Body: open}, nil)
	if err != nil && !client.IsCode(err, "session_exists") {
		return nil, err
	}
	f, err := s.PutFile(ctx, bytes.NewReader(b))
	if err != nil {
		return nil, fmt.Errorf("store %s: %w", w.File, err)
	}
	return []json.RawMessage{f.Part(filepath.Base(w.File))}, nil
}

// check refuses model settings that no edge would take. So a key in them never leaves this machine.
func (w *wanted) check(text string) error {
	if w.Rollout != rollout.Models {
		return nil
	}
	if _, err := modelserver.ParseValues(text); err != nil {
		return usageError{err}
	}
	return nil
}

func rolloutStart(ctx context.Context, args []string, std streams) error {
	var node nodeFlags
	w := usualRollout()
	fs := newFlags("rollout start")
	node.bindSpace(fs)
	w.bind(fs)
	again := fs.Bool("again", false, "start a rollout even if the file equals the newest version")
	rest, err := parseArgs(fs, args, 2, 2)
	if err != nil {
		return err
	}
	w.Rollout, w.File, w.Space = rest[0], rest[1], node.space
	return w.start(ctx, &node, *again, std)
}

func rolloutApply(ctx context.Context, args []string, std streams) error {
	var node nodeFlags
	fs := newFlags("rollout apply")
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

// steer changes what becomes of the newest version. The command takes count arguments.
func steer(ctx context.Context, name string, count int, args []string, std streams, change func(rest []string) map[string]any) error {
	var node nodeFlags
	fs := newFlags("rollout " + name)
	node.bindSpace(fs)
	c, rest, err := node.parse(fs, args, count, count)
	if err != nil {
		return err
	}
	body := rawjson.MustMarshal(change(rest[1:]))
	return showRollout(ctx, c, client.Call{Method: http.MethodPatch, Path: rolloutPath(node.space, rest[0], ""), Body: body}, std)
}

func rolloutBack(ctx context.Context, args []string, std streams) error {
	return steer(ctx, "back", 2, args, std, func(rest []string) map[string]any { return map[string]any{"back": rest[0]} })
}

func rolloutPause(ctx context.Context, args []string, std streams) error {
	return steer(ctx, "pause", 1, args, std, func([]string) map[string]any { return map[string]any{"paused": true} })
}

func rolloutResume(ctx context.Context, args []string, std streams) error {
	return steer(ctx, "resume", 1, args, std, func([]string) map[string]any { return map[string]any{"paused": false} })
}

func rolloutGet(ctx context.Context, args []string, std streams) error {
	var node nodeFlags
	fs := newFlags("rollout get")
	node.bindSpace(fs)
	c, rest, err := node.parse(fs, args, 1, 1)
	if err != nil {
		return err
	}
	var got struct{ Content json.RawMessage }
	if err := apiGet(ctx, c, rolloutPath(node.space, rest[0], "/version"), &got); err != nil {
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
