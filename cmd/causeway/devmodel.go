package main

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"

	"github.com/causeway-sync/causeway/internal/auth/secret"
	"github.com/causeway-sync/causeway/internal/front"
	"github.com/causeway-sync/causeway/internal/modelserver"
	"github.com/causeway-sync/causeway/internal/modelserver/scripted"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/run/process"
)

const (
	devModelName = "assistant"
	devOpenAI    = "/v1/spaces/default/openai"

	maxRelayedBytes = 256 << 20 // of a request to a real cloud model
)

// devModel has the flags that name a real model server.
type devModel struct{ url, name, key string }

// check takes the name of the model's flag, with which the other two begin.
func (m devModel) check(flag string) error {
	if m == (devModel{}) {
		return nil
	}
	return errors.Join(modelserver.CheckURL(flag+"-url", m.url), modelserver.CheckKey(secret.Ref{Key: flag + "-key", From: m.key}, false))
}

// at returns the settings of a node that reaches the model at a base URL.
func (m devModel) at(base string) modelserver.Server {
	return modelserver.Server{URL: base, API: modelserver.Chat, Model: cmp.Or(m.name, devModelName), Key: m.key, Spaces: []string{"*"}}
}

// models returns the models of a node that reaches the cloud at an address. A model without flags is scripted, but a
// scripted one never comes before a real one.
func (o devOptions) models(cloudAddr string) modelserver.Config {
	cloud, site := o.cloud.at("http://"+cloudAddr), o.site.at(o.site.url)
	if o.cloud.url == "" && o.site.url != "" {
		return modelserver.Config{devModelName: {site}}
	}
	if o.cloud.url == "" {
		cloud.Model, cloud.Media = "scripted-cloud", "links"
	}
	if o.site.url == "" {
		site.URL, site.Model, site.Pinned = o.controlURL()+"/scripted/site", "scripted-site", true
	}
	site.AnswerAnew = true
	return modelserver.Config{devModelName: {cloud, site}}
}

// openCloud serves the cloud model on loopback, so that a link can lead to it as to a core node.
func (d *devCluster) openCloud(ctx context.Context, log *slog.Logger) error {
	var model http.Handler = scripted.Model{}
	if d.opts.cloud.url != "" {
		base, err := url.Parse(d.opts.cloud.url)
		if err != nil {
			return err
		}
		model = relayTo(base, log)
	}
	l, err := front.Listen(ctx, "cloud model", net.JoinHostPort(devHost, "0"))
	if err != nil {
		return err
	}
	srv := &http.Server{Handler: onlyLocalHosts(model)} // a timeout would close connections during a silent cut
	d.cloud = l.Addr().String()
	d.parts = append(d.parts, lifecycle.Part{Name: "cloud model", Run: func(ctx context.Context) error { return front.Serve(ctx, srv, l) }})
	return nil
}

// relayTo passes requests on to a real server, under that server's host name and with its TLS. The relay has no key:
// each node sends the key itself.
func relayTo(base *url.URL, log *slog.Logger) http.Handler {
	proxy := &httputil.ReverseProxy{
		Transport: process.OutboundTransport(),
		Rewrite: func(r *httputil.ProxyRequest) {
			r.SetURL(base)
			r.Out.Header["Idempotency-Key"] = nil // is not sent; has net/http try again if the server had closed a reused connection
		},
		ErrorLog: slog.NewLogLogger(log.Handler(), slog.LevelDebug), // answers that break off, which the node reports
		ErrorHandler: func(w http.ResponseWriter, r *http.Request, err error) {
			if r.Context().Err() == nil {
				log.Warn("cannot reach --cloud-model-url", slog.Any("error", err))
			}
			w.WriteHeader(http.StatusBadGateway)
		},
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, maxRelayedBytes)) // whole, so that it can be sent again
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		r = r.Clone(r.Context())
		r.Body = io.NopCloser(bytes.NewReader(body))
		r.GetBody = func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(body)), nil }
		proxy.ServeHTTP(w, r)
	})
}

func (d *devCluster) greetModel(w io.Writer) {
	addr := d.opts.addr(1)
	if len(d.edges) > 0 {
		addr = d.edges[0].Addr()
	}
	servers := cmp.Or(d.opts.site.url, "scripted; --model-url names a real server")
	if d.opts.cloud.url != "" {
		servers = d.opts.cloud.url + "; during a cut: " + servers
	}
	fmt.Fprintf(w, "For OpenAI SDKs:\n  base URL http://%s%s\n  model    %s (%s)\n\n", addr, devOpenAI, devModelName, servers)
}
