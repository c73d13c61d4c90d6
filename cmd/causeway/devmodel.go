package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"net/http"

	"github.com/causeway-sync/causeway/internal/auth/secret"
	"github.com/causeway-sync/causeway/internal/run/modelserver"
	"github.com/causeway-sync/causeway/internal/run/modelserver/scripted"
)

const devModelName = "assistant"

// devModel has the flags that name a real model server.
type devModel struct{ url, name, key string }

func (m devModel) check() error {
	if m == (devModel{}) {
		return nil
	}
	return errors.Join(modelserver.CheckURL("--model-url", m.url), modelserver.CheckKey(secret.Ref{Key: "--model-key", From: m.key}, false))
}

// models returns the models of a node: the server of the flags, or else two scripted ones that show the fallback.
func (o devOptions) models(node string) modelserver.Config {
	all := []string{"*"}
	if m := o.model; m.url != "" {
		return modelserver.Config{devModelName: {
			{URL: m.url, API: modelserver.Chat, Model: cmp.Or(m.name, devModelName), Key: m.key, Spaces: all},
		}}
	}
	base := "http://" + o.addr(0) + "/scripted/"
	return modelserver.Config{devModelName: {
		{URL: base + "cloud/" + node, API: modelserver.Chat, Model: "scripted-cloud", Spaces: all, Media: "links"},
		{URL: base + "site", API: modelserver.Chat, Model: "scripted-site", Spaces: all, Pinned: true, AnswerAnew: true},
	}}
}

// cloudModel is a scripted model that an edge reaches only while its link is up.
func (d *devCluster) cloudModel(w http.ResponseWriter, r *http.Request) {
	if l := d.network.link(r.PathValue("node")); l != nil && !*l.Up {
		writeProblem(w, http.StatusServiceUnavailable, "link_down", "the link of this edge is cut")
		return
	}
	scripted.Model{}.ServeHTTP(w, r)
}

func (d *devCluster) greetModel(w io.Writer) {
	addr := d.opts.addr(1)
	if len(d.edges) > 0 {
		addr = d.edges[0].Addr()
	}
	fmt.Fprintf(w, "For OpenAI SDKs:\n  base URL http://%s/v1/spaces/default/openai\n  model    %s (%s)\n\n",
		addr, devModelName, cmp.Or(d.opts.model.url, "scripted; --model-url names a real server"))
}
