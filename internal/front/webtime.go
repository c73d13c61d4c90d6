package front

import (
	"crypto/x509"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/authn"
	"github.com/causeway-sync/causeway/internal/auth/trust"
)

// refetchWeb is the least time before an edge replaces a fetched certificate because of its date. While the clocks of edge
// and core differ, the next one looks no better.
const refetchWeb = time.Hour

// WebDate returns the date for a web certificate that this core node makes.
func (a *Access) WebDate() time.Time { return webDate(a.tokens) }

// webDate prefers the node's clock, because a certificate that is dated too early still works, and one that is dated too
// late does not. Only a clock that is far behind gives way to the time for tokens.
func webDate(tokens *authn.Tokens) time.Time {
	shown, behind := tokens.Behind()
	if behind > trust.WebLife/2 {
		return shown.Add(behind)
	}
	return shown
}

// date returns the time by which the node's certificate is made and judged.
func (w *webCertificate) date() time.Time {
	switch {
	case w.tokens == nil:
		return w.node.Wall()
	case w.own.Issuer.Key == nil:
		return w.tokens.Now() // which follows the core's
	}
	return webDate(w.tokens)
}

// aged reports whether a certificate is to be replaced because of its date.
func (w *webCertificate) aged(c *x509.Certificate) bool {
	if at := w.fetched.Load(); at != nil && time.Since(*at) < refetchWeb {
		return false
	}
	return w.date().Sub(c.NotBefore).Abs() > renewWeb
}
