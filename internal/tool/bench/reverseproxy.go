package main

import (
	"context"
	"net/http"
	"net/http/httputil"
	"net/url"
)

// proxyRole as the first argument makes this program the reference for streamed answers.
const proxyRole = "reverse-proxy"

// serveProxy passes requests on to a server, and decodes nothing.
func serveProxy(ctx context.Context, server, addr string) error {
	target, err := url.Parse(server)
	if err != nil {
		return err
	}
	proxy := &httputil.ReverseProxy{
		Rewrite:   func(r *httputil.ProxyRequest) { r.SetURL(target) },
		Transport: &http.Transport{MaxIdleConnsPerHost: crowdAnswers},
	}
	return serveUntil(ctx, addr, func(w http.ResponseWriter, r *http.Request) {
		// Otherwise the first token can close the request's body before the proxy has seen the end of that body.
		if err := http.NewResponseController(w).EnableFullDuplex(); err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}
		proxy.ServeHTTP(w, r)
	})
}
