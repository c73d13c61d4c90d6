// Command loop is a small agent with a real model: it answers the last
// message of a session and runs the tools that the model calls, each once, however
// often it is killed and started again. The conversation is all its memory.
//
//	go run ./examples/loop --session hello --url https://api.openai.com/v1/chat/completions --key "$OPENAI_API_KEY" --model NAME
//
// forms.go has what differs between the APIs of models.
package main

import (
	"context"
	"errors"
	"flag"
	"log"
	"os"
	"path/filepath"
	"slices"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/session"
)

func main() {
	node := flag.String("node", "http://127.0.0.1:7102", "a node")
	id := flag.String("session", "hello", "session")
	var m model
	flag.StringVar(&m.api, "api", "openai", "openai, responses, anthropic, gemini or interactions")
	flag.StringVar(&m.url, "url", "", "where the model takes requests")
	flag.StringVar(&m.name, "model", "", "name of the model")
	flag.StringVar(&m.key, "key", "", "key of the API")
	flag.Parse()
	if m.url == "" {
		log.Fatal("--url is missing: where the model takes requests")
	}
	c, err := client.New(*node)
	if err != nil {
		log.Fatal(err)
	}
	c.Tries = 8 // some seconds; then the error says that no node answers
	s := c.Session("default", *id)
	s.Actor = "loop-1" // a second agent needs another name
	if err := answer(context.Background(), s, m, filepath.Join(os.TempDir(), "causeway-errands.txt")); err != nil {
		log.Fatal(err)
	}
}

// answer goes on until the model has said something and calls no tool.
func answer(ctx context.Context, s *client.Session, m model, errands string) error {
	query := client.ModelQuery{API: m.api, Tokens: 100_000, Step: 50_000}
	page, err := s.ModelView(ctx, query)
	for err == nil && (page.LastRole != "assistant" || len(page.Open) > 0) {
		for _, call := range page.Open {
			tool, err := s.Claim(ctx, call.ID) // from here on no other agent runs it
			if err != nil {
				return err
			}
			if tool.Status == session.ToolDone {
				continue
			}
			result, err := fetch(errands, call.ID, tool.Again)
			if err != nil {
				return err
			}
			if _, err := s.Complete(ctx, tool, result, false); err != nil {
				return err
			}
		}
		if len(page.Open) > 0 {
			page, err = s.ModelView(ctx, query) // with the results
			continue
		}
		if slices.ContainsFunc(page.Held, func(call session.OpenCall) bool { return call.Status == "waiting" }) {
			return errors.New("a tool call waits for its approval; run again after the decision")
		}
		said, err := m.ask(ctx, page)
		if err != nil {
			return err
		}
		if page, err = s.AppendAnswerForModel(ctx, said, query); err != nil {
			return err
		}
	}
	return err
}
