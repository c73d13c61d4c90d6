package main

import (
	"context"
	"crypto/ed25519"
	"encoding/json"
	"errors"
	"fmt"
	"image"
	"image/png"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/go-jose/go-jose/v4"
	"github.com/golang-jwt/jwt/v5"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/core"
	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/provider"
	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/testing/browsertest"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/need"
	"github.com/causeway-sync/causeway/internal/testing/nodetest"
	"github.com/causeway-sync/causeway/internal/testing/porttest"
)

// loginService is a mock of an identity provider. It withholds its keys until up is set.
type loginService struct {
	config provider.Config
	key    ed25519.PrivateKey
	up     atomic.Bool
}

func startLoginService(t *testing.T) *loginService {
	t.Helper()
	s := &loginService{key: ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))}
	keys := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if !s.up.Load() {
			w.WriteHeader(http.StatusBadGateway)
		} else if err := json.NewEncoder(w).Encode(jose.JSONWebKeySet{Keys: []jose.JSONWebKey{{Key: s.key.Public()}}}); err != nil {
			t.Error(err)
		}
	}))
	t.Cleanup(keys.Close)
	s.config = provider.Config{Issuer: "https://login.example", Keys: keys.URL, Audience: "causeway", Scopes: map[string]string{"staff": "write:shop"}}
	return s
}

// token returns a token of about 11 KiB, as a person in 200 groups has.
func (s *loginService) token(t *testing.T, subject string, groups ...string) string {
	t.Helper()
	now := time.Now().Unix()
	groups = append(groups, slices.Repeat([]string{"59d6d1ca-47bb-4e7e-a40b-8be3bc5a0ba8"}, 200)...)
	text, err := jwt.NewWithClaims(jwt.SigningMethodEdDSA, jwt.MapClaims{"iss": s.config.Issuer, "aud": s.config.Audience, "sub": subject,
		"groups": groups, "iat": now, "exp": now + 3600}).SignedString(s.key)
	if err != nil {
		t.Fatal(err)
	}
	return text
}

// TestConsoleWithOtherPrograms: staff sign in by an identity provider, take over from a running agent, and get files.
//
//test:norace tests pages, with the same nodes as other tests
func TestConsoleWithOtherPrograms(t *testing.T) {
	t.Parallel()
	need.Full(t)
	browsertest.Path(t)
	login, cfg := startLoginService(t), core.DefaultConfig()
	cfg.Node, cfg.Data, cfg.API, cfg.NATS, cfg.Tokens.Require = "core-1", t.TempDir(), porttest.Address(t), "127.0.0.1:0", "always"
	cfg.Tokens.Issuers, cfg.Clock.Chrony = []provider.Config{login.config}, "off"
	own, err := credentials.Found(cfg.Data, "acme", "core-1", credentials.Settings{ClusterName: "acme"})
	if err != nil {
		t.Fatal(err)
	}
	startCore(t, cfg)
	node := "http://" + cfg.API
	e2etest.AwaitReady(t, node)
	backend, err := client.New(node)
	if err != nil {
		t.Fatal(err)
	}
	admin := tokenOf(t, own, "admin", func(c *token.Claims) { c.Actors = []string{"agent"} })
	backend.Token = func(context.Context) (string, error) { return admin, nil }

	o := openConsole(t, node+"/console/#token="+login.token(t, "auth0|sue", "staff"))
	o.sees("has no keys of the identity provider")
	login.up.Store(true)
	e2etest.Await(t, "the node has the provider's keys", func() bool {
		status, _ := e2etest.Do(t, "GET", node+"/v1/identity", nil, nil, "Authorization", "Bearer "+login.token(t, "auth0|sue"))
		return status == http.StatusOK
	})
	takesOverFromAgent(o, backend)
	showsFiles(o, backend)

	// A person without a mapped group has a valid token that allows nothing.
	o.Eval(fmt.Sprintf("location.hash = 'token=%s'", login.token(t, "auth0|guest")))
	o.sees("auth0|guest", "Your token shows no page")
	o.is(`document.querySelectorAll("#nav a").length`, "0")

	login.config.Audience = "payroll"
	o.Eval(fmt.Sprintf("location.hash = 'token=%s'", login.token(t, "auth0|sue", "staff")))
	o.sees("This token is not valid here.", `aud is "payroll"`)
}

// opensConversation creates a session in the space shop, and opens its page.
func (o operator) opensConversation(backend *client.Client, id string) *client.Session {
	o.t.Helper()
	chat := backend.Session("shop", id)
	if _, err := chat.Open(o.t.Context(), client.Opening{Labels: map[string]string{"desk": id}}); err != nil {
		o.t.Fatal(err)
	}
	o.Eval(fmt.Sprintf("location.hash = 'session/shop/%s'", id))
	o.sees("desk "+id, "Take over")
	return chat
}

// takesOverFromAgent stops an agent in the middle of an answer. After the hand-back, the agent answers only the open question.
func takesOverFromAgent(o operator, backend *client.Client) {
	t := o.t
	chat := o.opensConversation(backend, "parcels")
	ask := func(text string) {
		if _, err := chat.Append(t.Context(), client.Draft{Role: "user", Text: text}); err != nil {
			t.Fatal(err)
		}
	}
	var stopped atomic.Bool
	answer := func(ctx context.Context, turn *client.Turn) error {
		question := client.TextOf(turn.Question.Content)
		if question != "Where is my parcel?" {
			_, err := fmt.Fprint(turn, "The agent answers: ", question)
			return err
		}
		defer stopped.Store(true)
		for {
			if _, err := fmt.Fprint(turn, "searching "); err != nil {
				return err
			}
			select {
			case <-ctx.Done():
				return ctx.Err()
			case <-time.After(100 * time.Millisecond):
			}
		}
	}
	nodetest.Run(t, func(ctx context.Context) error {
		err := backend.Serve(ctx, "shop", client.ServeOptions{Name: "agent", Label: "desk=parcels", Log: nodetest.Log(t, "agent")}, answer)
		if errors.Is(err, context.Canceled) {
			return nil
		}
		return err
	})

	ask("Where is my parcel?")
	o.sees("agent · is writing", "searching")
	o.presses("Take over")
	o.sees("auth0|sue took over")
	e2etest.Await(t, "the takeover stops the agent", stopped.Load)
	o.seesNo("searching")
	o.writes("It is on shelf 3.")
	o.sees("auth0|sue (human)")
	ask("When do you close?")
	o.sees("When do you close?")
	o.presses("Hand back")
	o.sees("The agent answers: When do you close?")
	o.seesNo("is writing")
	o.seesNo("without knowing")
	o.is(`[...document.querySelectorAll(".talk .words")].map((words) => words.textContent).join("|")`,
		"Where is my parcel?|It is on shelf 3.|When do you close?|The agent answers: When do you close?")
}

// grayPhoto returns a PNG that is 1,200 pixels wide.
func grayPhoto(t *testing.T) string {
	t.Helper()
	var photo strings.Builder
	if err := png.Encode(&photo, image.NewGray(image.Rect(0, 0, 1200, 900))); err != nil {
		t.Fatal(err)
	}
	return photo.String()
}

// showsFiles checks that a photo is shown, and that each other file is fetched only when a person saves it.
func showsFiles(o operator, backend *client.Client) {
	t := o.t
	chat := o.opensConversation(backend, "returns")
	photo := grayPhoto(t)
	const receipt = "%PDF-1.7 a receipt"
	// The first two files are pictures by their sender's word, but no browser shows them.
	var parts []json.RawMessage
	for _, f := range []struct{ name, media, content string }{
		{"plan.svg", "image/svg+xml", `<svg xmlns="http://www.w3.org/2000/svg"/>`},
		{"torn.png", "image/png", photo[:20]},
		{strings.Repeat("receipt", 12) + ".pdf", "application/pdf", receipt},
		{"kettle.png", "image/png", photo},
	} {
		file, err := chat.PutFile(t.Context(), strings.NewReader(f.content))
		if err != nil {
			t.Fatal(err)
		}
		file.Type = f.media
		parts = append(parts, file.Part(f.name))
	}
	content, err := json.Marshal(parts)
	if err != nil {
		t.Fatal(err)
	}
	o.Size(390, 500)
	o.Eval(`performance.clearResourceTimings()`)
	if _, err := chat.Append(t.Context(), client.Draft{Role: "user", Content: content}); err != nil {
		t.Fatal(err)
	}
	o.Until(`[...document.querySelectorAll("main img")].map((img) => img.alt + " " + img.naturalWidth).join() === "kettle.png 1200"`)
	o.sees("Save plan.svg", "Save torn.png", "Save kettle.png")
	o.Until(`performance.getEntriesByType("resource").filter(({ name }) => name.includes("/files/")).length === 3`)
	o.is(`Math.round(document.body.scrollHeight - innerHeight - scrollY) <= 1 && scrollY > 0`, "true") // the end stays in view
	o.looksRight("files")

	o.Eval(`HTMLAnchorElement.prototype.click = function () { document.body.dataset.saved = this.download; };
		const address = URL.createObjectURL;
		URL.createObjectURL = (blob) => address(window.saved = blob); 0`)
	o.presses("Save " + strings.Repeat("receipt", 12) + ".pdf")
	o.Until(`document.body.dataset.saved?.endsWith("receipt.pdf")`)
	o.is(`saved.text()`, receipt)
}
