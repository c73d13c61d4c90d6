package main

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// Titles, rows and columns of the part "answers".
const (
	crowdTitle     = "Token of a streamed answer"
	shortChatTitle = "Chat turn with 10 messages"
	longChatTitle  = "Chat turn with 500 messages"

	reverseProxy = "`httputil.ReverseProxy`"
	storingEdge  = "edge, stored"
	liteLLM      = "LiteLLM"

	firstColumn = "first token, p50"
)

const (
	crowdAnswers = 100
	crowdRamp    = 2 * time.Second // within which the answers begin
	answersLimit = 5 * time.Minute // for one answer
)

// chatLoad is what one table measures. In a round, each chat takes one turn.
type chatLoad struct {
	title                  string
	chats, history, tokens int
	together               bool // the chats take their turns at the same time
}

// answersPart measures streamed answers through a reverse proxy, an edge and LiteLLM's proxy.
func answersPart(ctx context.Context, s *stage) error {
	if s.litellm == "" {
		return errors.New("the flag -litellm is missing")
	}
	version, err := versionsOf(ctx, []string{liteLLM, filepath.Join(filepath.Dir(s.litellm), "python"), "-c",
		"import importlib.metadata as m; print(m.version('litellm'))"})
	if err != nil {
		return err
	}
	model := &pacedModel{}
	model.tokens.Store(1)
	server := httptest.NewServer(model)
	s.stops = append(s.stops, server.Close)
	gateways, err := s.gateways(ctx, server.URL)
	if err != nil {
		return err
	}
	var averages []string
	for _, load := range []chatLoad{
		{title: crowdTitle, chats: s.size(crowdAnswers), history: 10, tokens: 200, together: true},
		{title: shortChatTitle, chats: 30, history: 10, tokens: 1},
		{title: longChatTitle, chats: 10, history: 500, tokens: 1},
	} {
		if err := s.measureChats(ctx, model, gateways, load); err != nil {
			return fmt.Errorf("%s: %w", load.title, err)
		}
		average, err := os.ReadFile("/proc/loadavg")
		if err != nil {
			return err
		}
		averages = append(averages, strings.Fields(string(average))[0])
	}
	s.note("%s. The machine's load average after each table: %s.", version, strings.Join(averages, ", "))
	return nil
}

// gateways starts the systems in front of a model server. The reverse proxy is the first.
func (s *stage) gateways(ctx context.Context, server string) ([]gateway, error) {
	proxy, err := s.startRole(ctx, proxyRole, server)
	if err != nil {
		return nil, err
	}
	file := filepath.Join(s.dir, "models.yaml")
	config := fmt.Appendf(nil, `models: {scripted: [{url: %q, api: chat, model: scripted, spaces: ["*"]}]}`, server)
	if err := os.WriteFile(file, config, 0o600); err != nil {
		return nil, err
	}
	cores, err := s.cores(ctx, s.dir, 1)
	if err != nil {
		return nil, err
	}
	edge, err := s.edge(ctx, filepath.Join(s.dir, "edge-1"), cores[0].nats, "--config", file)
	s.stops = append(s.stops, cores[0].stop, edge.stop)
	if err != nil {
		return nil, err
	}
	key := "sk-" + rand.Text() + rand.Text()
	peer, err := s.startLiteLLM(ctx, server, key)
	if peer != nil {
		s.stops = append(s.stops, func() {
			if err := peer.Kill(); err != nil {
				progress("end LiteLLM: %v", err)
			}
		})
	}
	if err != nil {
		return nil, err
	}
	client := &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: crowdAnswers}, Timeout: answersLimit}
	storing := system{name: storingEdge, server: edge, core: cores[0], synced: apiOf(edge).synced}
	return []gateway{
		{name: reverseProxy, server: proxy, client: client, url: proxy.url},
		{name: plainEdge, server: edge, client: client, url: edge.url + endpointPath},
		{system: storing, client: client, url: edge.url + endpointPath, stores: true},
		{name: liteLLM, server: peer, client: client, url: peer.url, key: key},
	}, nil
}

// chatTrial has the chats of one gateway, and the totals of their rounds.
type chatTrial struct {
	gateway
	chats  []*chat
	spent  usage
	firsts []time.Duration // times to the first token
}

// measureChats lets the gateways alternate in rounds, and shows what they have spent for one token.
func (s *stage) measureChats(ctx context.Context, model *pacedModel, gateways []gateway, load chatLoad) error {
	var trials []*chatTrial
	model.tokens.Store(1)
	for _, via := range gateways {
		t := &chatTrial{gateway: via}
		for range load.chats {
			c := newChat(via, rand.Text(), load.history)
			if _, err := c.turn(ctx, 1); err != nil { // stores the history, and is not measured
				return fmt.Errorf("%s: %w", t.name, err)
			}
			t.chats = append(t.chats, c)
		}
		trials = append(trials, t)
	}
	model.tokens.Store(int64(load.tokens))
	for range s.rounds {
		for _, t := range trials {
			if err := t.round(ctx, load); err != nil {
				return fmt.Errorf("%s: %w", t.name, err)
			}
		}
	}
	sec := section{title: load.title}
	tokens := time.Duration(s.rounds * load.chats * load.tokens)
	for _, t := range trials {
		if t.stores {
			if err := atOnce(len(t.chats), func(i int) error { return t.chats[i].checkStored(ctx) }); err != nil {
				return err
			}
		}
		sec.results = append(sec.results, result{name: t.name, cost: usage{t.spent.server / tokens, t.spent.core / tokens}, more: []cell{
			{"CPU ÷ proxy", ratio(t.spent.server.Seconds(), trials[0].spent.server.Seconds())},
			{firstColumn, roundMillis(quantile(t.firsts, 0.5))},
			{"p90", roundMillis(quantile(t.firsts, 0.9))},
		}})
	}
	s.show(sec)
	return nil
}

func (t *chatTrial) round(ctx context.Context, load chatLoad) error {
	before, err := t.rest(ctx)
	if err != nil {
		return err
	}
	firsts := make([]time.Duration, len(t.chats))
	turnAfter := func(pause time.Duration, i int) (err error) {
		time.Sleep(pause)
		firsts[i], err = t.chats[i].turn(ctx, load.tokens)
		return err
	}
	if load.together {
		gap := crowdRamp / time.Duration(len(t.chats))
		err = atOnce(len(t.chats), func(i int) error { return turnAfter(time.Duration(i)*gap, i) })
	} else {
		for i := 0; i < len(t.chats) && err == nil; i++ {
			err = turnAfter(afterAnswer, i)
		}
	}
	if err != nil {
		return err
	}
	after, err := t.rest(ctx)
	t.spent.server += after.server - before.server
	t.spent.core += after.core - before.core
	t.firsts = append(t.firsts, firsts...)
	return err
}
