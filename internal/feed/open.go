package feed

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"log/slog"
	"net/url"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/secret"
	"github.com/causeway-sync/causeway/internal/format/textfile"
)

// sendTimeout bounds one request to a sink.
const sendTimeout = 30 * time.Second

// Options are the settings of a sink beside its address. Each is a flag of causeway feed, by whose name errors call it.
// Secrets are references, as package secret reads them.
type Options struct {
	CA   string // file with the authorities to trust in place of the system's
	Cert string // file with the client certificate
	Key  string // reference to the key of that certificate

	// For webhooks only.
	SigningSecrets []string // references; each secret signs every request
	Headers        []string // "Name: value"
	SecretHeaders  []string // "Name: reference"

	Log *slog.Logger // gets warnings about secrets; may be nil
}

const addressForms = "want http://…, https://…, nats://HOST:PORT/SUBJECT or kafka://HOST:PORT/TOPIC"

// errNoURL replaces the parser's error, which would show the address and any password in it.
var errNoURL = errors.New("the address is no URL: " + addressForms)

// Open returns the sink at an address: a webhook, a NATS subject or a Kafka topic. It checks the options
// and reads the secrets, but does not connect.
func Open(ctx context.Context, address string, o Options) (Sink, error) {
	u, err := url.Parse(address)
	if err != nil {
		return nil, errNoURL
	}
	secrets := secrets{&secret.Reader{Log: o.Log}}
	secure, err := o.tls(ctx, secrets)
	if err != nil {
		return nil, err
	}
	switch {
	case (u.Scheme == "http" || u.Scheme == "https") && u.Host != "":
		return openWebhook(ctx, u, o, secure, secrets)
	case len(o.SigningSecrets)+len(o.Headers)+len(o.SecretHeaders) > 0:
		return nil, errors.New("--signing-secret, --header and --secret-header need a webhook: an address with http:// or https://")
	case u.Scheme == "nats" && u.Host != "" && strings.Trim(u.Path, "/") != "":
		return openStream(ctx, u, secure, secrets)
	case u.Scheme == "kafka":
		return openTopic(ctx, u, secure, secrets)
	}
	return nil, fmt.Errorf("address %.200q: %s", shown(u), addressForms)
}

// shown returns an address without the parts that usually hold secrets.
func shown(u *url.URL) string {
	return (&url.URL{Scheme: u.Scheme, Host: u.Host, Path: u.Path}).String()
}

type secrets struct{ reader *secret.Reader }

// read returns a secret without the line break at its end. key names the option in errors.
func (s secrets) read(ctx context.Context, key, reference string) (string, error) {
	ref := secret.Ref{Key: key, From: reference}
	if err := secret.Check(false, ref); err != nil {
		return "", err
	}
	text, err := s.reader.Read(ctx, ref)
	return strings.TrimRight(string(text), "\r\n"), err
}

// tls returns the TLS configuration that the options ask for, or nil if they ask for none.
func (o Options) tls(ctx context.Context, secrets secrets) (*tls.Config, error) {
	if o.CA == "" && o.Cert == "" && o.Key == "" {
		return nil, nil
	}
	c := &tls.Config{MinVersion: tls.VersionTLS12}
	if o.CA != "" {
		text, err := os.ReadFile(o.CA)
		if err == nil {
			text, err = textfile.Decode(text)
		}
		if err != nil {
			return nil, fmt.Errorf("--tls-ca: %w", err)
		}
		c.RootCAs = x509.NewCertPool()
		if !c.RootCAs.AppendCertsFromPEM(text) {
			return nil, fmt.Errorf("--tls-ca: %s holds no certificate in PEM", o.CA)
		}
	}
	if o.Cert == "" && o.Key == "" {
		return c, nil
	}
	if o.Cert == "" || o.Key == "" {
		return nil, errors.New("a client certificate needs both --tls-cert and --tls-key")
	}
	// The files are read for each connection, so a renewed certificate needs no restart.
	c.GetClientCertificate = func(hello *tls.CertificateRequestInfo) (*tls.Certificate, error) {
		return o.certificate(hello.Context(), secrets)
	}
	_, err := o.certificate(ctx, secrets)
	return c, err
}

func (o Options) certificate(ctx context.Context, secrets secrets) (*tls.Certificate, error) {
	chain, err := os.ReadFile(o.Cert)
	if err == nil {
		chain, err = textfile.Decode(chain)
	}
	if err != nil {
		return nil, fmt.Errorf("--tls-cert: %w", err)
	}
	key, err := secrets.read(ctx, "--tls-key", o.Key)
	if err != nil {
		return nil, err
	}
	pair, err := tls.X509KeyPair(chain, []byte(key))
	if err != nil {
		return nil, fmt.Errorf("--tls-cert and --tls-key: %w", err)
	}
	return &pair, nil
}

// brokerOptions checks the query of a broker's address, which may have tls=true and the named options.
// It returns the query, and the TLS configuration or nil for a plain connection.
func brokerOptions(u *url.URL, secure *tls.Config, names ...string) (url.Values, *tls.Config, error) {
	query, err := url.ParseQuery(u.RawQuery)
	if err != nil {
		return nil, nil, fmt.Errorf("address: %w", err)
	}
	for option := range query {
		switch {
		case option == "tls" && query.Get(option) == "true":
			if secure == nil {
				secure = &tls.Config{MinVersion: tls.VersionTLS12}
			}
		case !slices.Contains(names, option):
			return nil, nil, fmt.Errorf("address: option %.40q: want tls=true, %s=…", option, strings.Join(names, "=…, "))
		}
	}
	return query, secure, nil
}
