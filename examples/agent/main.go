// Command agent answers what users write in a session: word by word, with a tool
// call now and then. It shows how to write an agent that may be killed at any
// moment and whose nodes come and go. Nothing here is clever: the "model" is a
// function that knows two sentences.
//
//	go run ./examples/agent --session hello
//	go run ./examples/agent --name agent-2 --nodes http://127.0.0.1:7102
//
// With an agent at each site, [client.Client.Serve] gives each question to one of them.
//
// The conversation itself is the agent's memory. Each thing that it writes has an
// id made of the message that it answers, so doing it again changes nothing.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"log"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/session"
)

// agent is the agent of one site.
type agent struct {
	name    string
	errands string        // file with a line for each errand
	pace    time.Duration // from word to word
	started time.Time
}

func main() {
	nodes := flag.String("nodes", "http://127.0.0.1:7101,http://127.0.0.1:7102", "nodes, the preferred one first")
	space := flag.String("space", "default", "space")
	id := flag.String("session", "hello", "session; opened if there is none")
	name := flag.String("name", "agent-1", "name of this agent; no other may have it")
	errands := flag.String("errands", filepath.Join(os.TempDir(), "causeway-errands.txt"), "file that notes what was carried out")
	pace := flag.Duration("pace", 80*time.Millisecond, "time from word to word")
	token := flag.String("token-file", "", "file with the token to show, whose subject is the name; none where nodes ask for none")
	root := flag.String("root", "", "file with the certificate of the cluster's root, if nodes speak HTTPS with one by it")
	flag.Parse()
	c, err := client.New(strings.Split(*nodes, ",")...)
	if err != nil {
		log.Fatal(err)
	}
	if *token != "" {
		c.Token = func(context.Context) (string, error) {
			text, err := os.ReadFile(*token) // again each time: it is renewed by whoever writes it
			return strings.TrimSpace(string(text)), err
		}
	}
	if *root != "" {
		text, err := os.ReadFile(*root)
		if err == nil {
			err = c.Trust(text)
		}
		if err != nil {
			log.Fatal(err)
		}
	}
	a := agent{name: *name, errands: *errands, pace: *pace, started: time.Now()}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	log.Printf("%s answers in session %s, as soon as one of the nodes does: %s", *name, *id, *nodes)
	if err := a.run(ctx, c, *space, *id); ctx.Err() == nil {
		log.Fatal(err)
	}
}

// run gives a session the agent's label, and serves all sessions with that label.
// A call to a node returns when one has done it, however long that takes.
func (a *agent) run(ctx context.Context, c *client.Client, space, id string) error {
	s := c.Session(space, id)
	s.Actor = a.name
	if _, err := s.Open(ctx, client.Opening{}); err != nil {
		return err
	}
	if _, err := s.Label(ctx, map[string]string{"app": "go-agent"}); err != nil {
		return err
	}
	return c.Serve(ctx, space, client.ServeOptions{Name: a.name, Label: "app=go-agent"}, a.reply)
}

// after names what the agent writes because of a message.
func after(m *session.Message, what string) string { return "to:" + m.ID + ":" + what }

// reply runs the errand that the model asks for, and answers.
func (a *agent) reply(ctx context.Context, turn *client.Turn) (err error) {
	said := client.TextOf(turn.Question.Content)
	log.Printf("%s: %q", turn.Question.ID, said)
	result := ""
	if wantsParcel(said) {
		if result, err = a.fetch(ctx, turn.Session, &turn.Question); client.IsCode(err, "tool_claimed") {
			result = "a colleague has begun to look" // an agent that died; its errand must not run twice
		} else if err != nil {
			return err
		}
	} else if turn.Question.At.Before(a.started) {
		return nil // what people said to each other before the agent came needs no answer
	}
	for word := range strings.SplitAfterSeq(model(said, result), " ") {
		if _, err := fmt.Fprint(turn, word); err != nil {
			return err
		}
		select {
		case <-time.After(a.pace):
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return nil
}

func wantsParcel(said string) bool { return strings.Contains(strings.ToLower(said), "parcel") }

// model stands for a real one.
func model(said, result string) string {
	if result != "" {
		return "I have sent somebody for your parcel: " + result + ". It will be at the counter in a minute."
	}
	return fmt.Sprintf("You said %q. Ask me for your parcel, and I will have it fetched.", said)
}

// fetch calls the tool and writes down call and result, as models want to see them.
func (a *agent) fetch(ctx context.Context, s *client.Session, m *session.Message) (string, error) {
	id := after(m, "call")
	call := map[string]any{"id": id, "name": "fetch_parcel", "arguments": map[string]string{"for": m.ID}}
	calls, err := json.Marshal([]any{call})
	if err != nil {
		return "", err
	}
	if _, err := s.Append(ctx, client.Draft{ID: id, Role: "assistant", ToolCalls: calls}); err != nil {
		return "", err
	}
	tool, err := s.Claim(ctx, id) // from here on no other agent carries it out
	if err != nil {
		return "", err
	}
	if tool.Status != session.ToolDone {
		result, err := a.errand(s.ID+" "+id, tool.Again)
		if err != nil {
			return "", err
		}
		if tool, err = s.Complete(ctx, tool, result, false); err != nil {
			return "", err
		}
	}
	_, err = s.Append(ctx, client.Draft{ID: after(m, "result"), Role: "tool", ToolCallID: id, Content: tool.Result})
	return client.TextOf(tool.Result), err
}

// errand is the tool: it has a side effect that must take place once. again says
// that the agent was here before and may have been killed before or after it.
func (a *agent) errand(call string, again bool) (json.RawMessage, error) {
	done, err := os.ReadFile(a.errands)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	if !again || !strings.Contains(string(done), call+"\n") {
		f, err := os.OpenFile(a.errands, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
		if err != nil {
			return nil, err
		}
		_, err = fmt.Fprintln(f, call)
		if err := errors.Join(err, f.Sync(), f.Close()); err != nil {
			return nil, err
		}
	}
	return json.RawMessage(`"shelf 3"`), nil
}
