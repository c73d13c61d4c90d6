// Command agent answers what users write in a session: word by word, with a tool
// call now and then. It shows how to write an agent that may be killed at any
// moment and whose nodes come and go. Nothing here is clever: the "model" is a
// function that knows two sentences.
//
//	go run ./examples/agent --session hello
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

// agent is one agent in one session.
type agent struct {
	*client.Session
	errands string        // file with a line for each errand
	pace    time.Duration // from word to word
	seen    map[string]bool
}

func main() {
	nodes := flag.String("nodes", "http://127.0.0.1:7102,http://127.0.0.1:7101", "nodes, the preferred one first")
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
	a := agent{Session: c.Session(*space, *id), errands: *errands, pace: *pace, seen: map[string]bool{}}
	a.Actor = *name
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	log.Printf("%s answers in session %s, as soon as one of the nodes does: %s", *name, *id, *nodes)
	if err := a.run(ctx); ctx.Err() == nil {
		log.Fatal(err)
	}
}

// run answers what was written while nobody was here, and then what comes. A call
// to a node returns when one has done it, however long that takes.
func (a *agent) run(ctx context.Context) error {
	doc, err := a.Open(ctx, client.Opening{})
	if err != nil {
		return err
	}
	var old []session.Message
	for m, err := range a.Messages(ctx) {
		if err != nil {
			return err
		}
		old = append(old, m)
		a.seen[m.ID] = true
	}
	for _, m := range old {
		if m.Role == "user" && !a.seen[after(&m, "answer")] {
			if err := a.reply(ctx, &m); err != nil {
				return err
			}
		}
	}
	for change, err := range a.Follow(ctx, doc.Version) {
		if err != nil {
			return err
		}
		m := change.Message
		if change.Type != "message" || m.Role != "user" || a.seen[m.ID] {
			continue
		}
		a.seen[m.ID] = true // put at two nodes, it comes twice
		if err := a.reply(ctx, m); err != nil {
			return err
		}
	}
	return nil
}

// after names what the agent writes because of a message.
func after(m *session.Message, what string) string { return "to:" + m.ID + ":" + what }

// reply runs the errand that the model asks for, and answers.
func (a *agent) reply(ctx context.Context, m *session.Message) error {
	said := client.TextOf(m.Content)
	log.Printf("%s: %q", m.ID, said)
	result := ""
	if wantsParcel(said) {
		a.typing(ctx, client.Signal{TTL: "10s"})
		var err error
		if result, err = a.fetch(ctx, m); client.IsCode(err, "tool_claimed") {
			log.Print(err) // another agent is at it, and will answer
			return nil
		} else if err != nil {
			return err
		}
	}
	a.typing(ctx, client.Signal{Ended: true})
	answer := a.Answer(ctx, client.Draft{ID: after(m, "answer"), Role: "assistant"})
	for _, word := range strings.SplitAfter(model(said, result), " ") {
		fmt.Fprint(answer, word)
		select {
		case <-time.After(a.pace):
		case <-ctx.Done():
		}
	}
	_, err := answer.Done(ctx)
	return err
}

// typing tells that somebody is at it, or no longer.
func (a *agent) typing(ctx context.Context, s client.Signal) {
	s.Kind = "typing"
	s.Data, _ = json.Marshal(a.Actor) // text always encodes
	_ = a.Signal(ctx, s)              // it may be lost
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
func (a *agent) fetch(ctx context.Context, m *session.Message) (string, error) {
	id := after(m, "call")
	call := map[string]any{"id": id, "name": "fetch_parcel", "arguments": map[string]string{"for": m.ID}}
	calls, err := json.Marshal([]any{call})
	if err != nil {
		return "", err
	}
	if _, err := a.Append(ctx, client.Draft{ID: id, Role: "assistant", ToolCalls: calls}); err != nil {
		return "", err
	}
	tool, err := a.Claim(ctx, id) // from here on no other agent carries it out
	if err != nil {
		return "", err
	}
	if tool.Status != session.ToolDone {
		result, err := a.errand(id, tool.Again)
		if err != nil {
			return "", err
		}
		if tool, err = a.Complete(ctx, tool, result, false); err != nil {
			return "", err
		}
	}
	_, err = a.Append(ctx, client.Draft{ID: after(m, "result"), Role: "tool", ToolCallID: id, Content: tool.Result})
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
