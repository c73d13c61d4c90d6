package client

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net/http"
	"sync/atomic"
	"time"
)

// request sends r. It does so once more if only the machine's clock has kept the connection from being made.
func (c *Client) request(r *http.Request) (*http.Response, error) {
	resp, err := c.http.Do(r)
	if !c.dates.learn(err) || r.Body != nil && r.GetBody == nil {
		return resp, err
	}
	if r = r.Clone(r.Context()); r.Body != nil {
		if r.Body, err = r.GetBody(); err != nil {
			return nil, err
		}
	}
	return c.http.Do(r)
}

// certificateClock is the time by which certificates are checked: that of the machine, or the later date at which an
// authority of [Client.Trust] has made a certificate. So a machine whose clock is behind can connect.
type certificateClock struct {
	roots *x509.CertPool
	floor atomic.Int64 // seconds since 1970
}

func (c *certificateClock) now() time.Time {
	return time.Unix(max(time.Now().Unix(), c.floor.Load()), 0)
}

// learn reports whether err has refused a certificate of the authorities as not yet valid, and then moves on to its date.
// c may be nil.
func (c *certificateClock) learn(err error) bool {
	refused, ok := errors.AsType[*tls.CertificateVerificationError](err)
	if c == nil || !ok || len(refused.UnverifiedCertificates) == 0 {
		return false
	}
	leaf := refused.UnverifiedCertificates[0]
	opts := x509.VerifyOptions{Roots: c.roots, Intermediates: x509.NewCertPool(), CurrentTime: leaf.NotAfter}
	for _, other := range refused.UnverifiedCertificates[1:] {
		opts.Intermediates.AddCert(other)
	}
	chains, err := leaf.Verify(opts) // at the leaf's end, since the root may be younger than the leaf's beginning
	if err != nil {
		return false
	}
	var from int64
	for _, signed := range chains[0] {
		from = max(from, signed.NotBefore.Unix())
	}
	c.floor.Store(from)
	return from > time.Now().Unix()
}
