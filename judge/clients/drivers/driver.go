// Command drivers runs commands with the Go client. ../README.md has the protocol.
//
// It looks up AppendWithLabels and Refused at run time, so that it also compiles with released clients that lack them.
package main

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"os"
	"reflect"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/causeway-sync/causeway/client"
)

type options struct {
	Nodes                []string
	Token, Trust, Outbox string
	TokenFile            string `json:"token_file"`
	TokenFunction        bool   `json:"token_function"`
	Timeout              int    // seconds
}

type command struct {
	ID                         int
	Program, Op, Session, Text string
	Labels                     map[string]string
	Options                    options
}

type program struct {
	ctx     context.Context
	cancel  context.CancelFunc
	timeout time.Duration
	client  *client.Client
	outbox  *client.Outbox
	sender  sync.WaitGroup
	told    atomic.Int64

	mu    sync.Mutex
	heard []string
}

func (o options) tokenSource() func(context.Context) (string, error) {
	switch {
	case o.Token != "":
		return func(context.Context) (string, error) { return o.Token, nil }
	case o.TokenFunction:
		return func(context.Context) (string, error) {
			token, err := os.ReadFile(o.TokenFile)
			return string(token), err
		}
	}
	return client.TokenFile(o.TokenFile)
}

func (p *program) create(o options) (err error) {
	p.ctx, p.cancel = context.WithCancel(context.Background())
	p.timeout = time.Duration(cmp.Or(o.Timeout, 30)) * time.Second // the default of the other clients
	if p.client, err = client.New(o.Nodes...); err != nil {
		return err
	}
	p.client.Token = o.tokenSource()
	if o.Trust != "" {
		certificate, err := os.ReadFile(o.Trust)
		if err != nil {
			return err
		}
		if err := p.client.Trust(certificate); err != nil {
			return err
		}
	}
	if o.Outbox == "" {
		return nil
	}
	if p.outbox, err = client.OpenOutbox(p.client, o.Outbox); err != nil {
		return err
	}
	p.sender.Go(func() {
		err := p.outbox.Run(p.ctx, func(sent client.Sent) {
			if sent.Err != nil {
				p.told.Add(1)
			}
		})
		log.Print("the sender has ended: ", err)
	})
	return nil
}

func (p *program) run(c command) (any, error) {
	if c.Op == "create" {
		return nil, p.create(c.Options)
	}
	ctx, cancel := context.WithTimeout(p.ctx, p.timeout)
	defer cancel()
	session := p.client.Session("default", c.Session)
	draft := client.Draft{Role: "user", Text: c.Text}
	switch c.Op {
	case "open":
		return session.Open(ctx, client.Opening{Labels: c.Labels})
	case "append":
		return session.Append(ctx, draft)
	case "history":
		messages, err := session.History(ctx, 100)
		texts := []string{}
		for _, message := range messages {
			texts = append(texts, client.TextOf(message.Content))
		}
		return texts, err
	case "upload":
		return session.PutFile(ctx, strings.NewReader(c.Text))
	case "follow":
		return nil, p.follow(session)
	case "heard":
		p.mu.Lock()
		defer p.mu.Unlock()
		return slices.Clone(p.heard), nil
	case "queue":
		return p.queue(session, draft, c.Labels)
	case "waiting":
		return p.outbox.Len(), nil
	case "told":
		return p.told.Load(), nil
	case "refused":
		return p.refused()
	case "close":
		p.cancel()
		p.sender.Wait()
		return nil, nil
	}
	return nil, fmt.Errorf("unknown op %s", c.Op)
}

func (p *program) follow(session *client.Session) error {
	for change, err := range session.Follow(p.ctx, "") {
		if err != nil {
			return err
		}
		if change.Type == "message" {
			p.mu.Lock()
			p.heard = append(p.heard, client.TextOf(change.Message.Content))
			p.mu.Unlock()
		}
	}
	return nil
}

func (p *program) queue(session *client.Session, draft client.Draft, labels map[string]string) (string, error) {
	if labels == nil {
		return p.outbox.Append(session, draft)
	}
	outbox, ok := any(p.outbox).(interface {
		AppendWithLabels(*client.Session, client.Draft, map[string]string) (string, error)
	})
	if !ok {
		return "", errors.ErrUnsupported
	}
	return outbox.AppendWithLabels(session, draft, labels)
}

func (p *program) refused() (string, error) {
	method := reflect.ValueOf(p.outbox).MethodByName("Refused")
	if !method.IsValid() {
		return "", errors.ErrUnsupported
	}
	results := method.Call(nil)
	if err, failed := results[1].Interface().(error); failed {
		return "", err
	}
	text, err := json.Marshal(results[0].Interface())
	return string(text), err
}

func (p *program) answer(c command) {
	outcome := map[string]any{"id": c.ID}
	value, err := p.run(c)
	if problem, ok := errors.AsType[*client.Problem](err); ok {
		outcome["error"] = problem.Code
	} else if err != nil {
		outcome["error"] = err.Error()
	} else {
		outcome["value"] = value
	}
	if err := json.NewEncoder(os.Stdout).Encode(outcome); err != nil {
		log.Fatal(err)
	}
}

func main() {
	programs := map[string]*program{}
	lines := bufio.NewScanner(os.Stdin)
	for lines.Scan() {
		var c command
		if err := json.Unmarshal(lines.Bytes(), &c); err != nil {
			log.Fatal(err)
		}
		if c.Op == "create" {
			programs[c.Program] = &program{}
		}
		go programs[c.Program].answer(c)
	}
	if err := lines.Err(); err != nil {
		log.Fatal(err)
	}
}
