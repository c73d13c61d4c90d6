package main

import (
	"context"
	"errors"
	"fmt"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/modelserver/scripted"
	"github.com/causeway-sync/causeway/internal/tool/bench/httpraw"
)

const (
	herConversations = 1000
	herMemories      = 10
	memoryTurns      = 500
)

// measureMemories compares the turns of a person with memories and many conversations with those in sessions that name nobody.
func measureMemories(ctx context.Context, b *bench) error {
	model := httptest.NewServer(&scripted.Model{})
	defer model.Close()
	file := filepath.Join(b.dir, "remembering.yaml")
	if err := os.WriteFile(file, fmt.Appendf(nil, `models: {chat: [{url: %q, api: chat, model: scripted, spaces: ["*"]}]}`, model.URL), 0o600); err != nil {
		return err
	}
	edge, err := b.edge(ctx, filepath.Join(b.dir, "remembering"), "", "--config", file)
	defer edge.stop()
	if err != nil {
		return err
	}
	n := b.size(herConversations)
	each := func(to int, path, body string) error {
		return callEach(edge.host(), 0, to, func(i int) call {
			return call{"POST", strings.ReplaceAll(path, "#", strconv.Itoa(i)), strings.ReplaceAll(body, "#", strconv.Itoa(i))}
		})
	}
	history := string(batchBody(askedHistory, 200))
	if err := errors.Join(each(n, "", `{"id":"hers#","labels":{"user":"ann"}}`), each(n, "", `{"id":"plain#"}`),
		each(n, "/hers#/messages", `{"id":"m","role":"user","content":"Please note for my later visits that I am allergic to substance number #."}`),
		each(n, "/hers#/messages?brief=true", history), each(n, "/plain#/messages?brief=true", history),
		each(herMemories, "/hers#/memories", `{"message":"m"}`)); err != nil {
		return err
	}
	c, err := httpraw.Dial(edge.host())
	if err != nil {
		return err
	}
	defer c.Conn.Close()
	for _, way := range []struct{ what, path, body string }{
		{"append with the model view", sessionsPath + "/#/messages?brief=true&view=model&for=openai", `{"role":"user","content":"And now?"}`},
		{"turn through the endpoint", responsesPath, `{"model":"chat","max_output_tokens":16,"conversation":"#","input":"And now?"}`},
	} {
		took := map[string][]time.Duration{}
		for i := range 2 * b.size(memoryTurns) {
			kind := []string{"hers", "plain"}[i%2]
			id := fmt.Sprint(kind, i/2%n)
			began := time.Now()
			status, err := c.Do(c.Request("POST", strings.ReplaceAll(way.path, "#", id), []byte(strings.ReplaceAll(way.body, "#", id))))
			if err != nil || status/100 != 2 {
				return errors.Join(err, fmt.Errorf("%s: status %d: %s", way.what, status, c.Body))
			}
			took[kind] = append(took[kind], time.Since(began))
		}
		b.compare(fmt.Sprintf("%d memories, %d conversations", herMemories, n), []sample{duration(way.what, median(took["hers"]))},
			"without", []sample{duration(way.what, median(took["plain"]))})
	}
	return nil
}
