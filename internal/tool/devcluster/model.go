package devcluster

import (
	"bytes"
	"cmp"
	"context"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"

	"github.com/causeway-sync/causeway/internal/front"
	"github.com/causeway-sync/causeway/internal/modelserver"
	"github.com/causeway-sync/causeway/internal/modelserver/scripted"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/run/process"
)

const (
	// ModelName is the name under which clients ask for the model.
	ModelName = "assistant"

	openAIPath = "/v1/spaces/default/openai"

	maxRelayedBytes = 256 << 20 // of a request to a real cloud model
)

// Model names a real Chat Completions server. The zero Model stands for a scripted model.
type Model struct {
	URL  string // the base URL
	Name string // the model's name at that server
	Key  string // a reference to the API key, such as env:OPENAI_API_KEY
}

// serverAt returns the settings of a node that reaches the model at a base URL.
func (m Model) serverAt(base string) modelserver.Server {
	return modelserver.Server{URL: base, API: modelserver.Chat, Model: cmp.Or(m.Name, ModelName), Key: m.Key, Spaces: []string{"*"}}
}

// models returns the models of a node that reaches the cloud at an address. A model without a URL is scripted, but a
// scripted one never comes before a real one.
func (o Options) models(cloudAddr string) modelserver.Config {
	cloud, site := o.CloudModel.serverAt("http://"+cloudAddr), o.SiteModel.serverAt(o.SiteModel.URL)
	if o.CloudModel.URL == "" && o.SiteModel.URL != "" {
		return modelserver.Config{ModelName: {site}}
	}
	if o.CloudModel.URL == "" {
		cloud.Model, cloud.Media = "scripted-cloud", "links"
	}
	if o.SiteModel.URL == "" {
		site.URL, site.Model, site.Pinned = o.controlURL()+"/scripted/site", "scripted-site", true
	}
	site.AnswerAnew = true
	return modelserver.Config{ModelName: {cloud, site}}
}

// openCloud serves the cloud model on loopback, so that a link can lead to it as to a core node.
func (cl *cluster) openCloud(ctx context.Context, log *slog.Logger) error {
	var model http.Handler = scripted.Model{}
	if cl.opts.CloudModel.URL != "" {
		base, err := url.Parse(cl.opts.CloudModel.URL)
		if err != nil {
			return err
		}
		model = relayTo(base, log)
	}
	l, err := front.Listen(ctx, "cloud model", net.JoinHostPort(loopback, "0"))
	if err != nil {
		return err
	}
	srv := &http.Server{Handler: onlyLocalHosts(model)} // a timeout would close connections during a silent cut
	cl.cloud = l.Addr().String()
	cl.parts = append(cl.parts, lifecycle.Part{Name: "cloud model", Run: func(ctx context.Context) error { return front.Serve(ctx, srv, l) }})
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
