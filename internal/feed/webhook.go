package feed

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptrace"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	standardwebhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"

	"github.com/causeway-sync/causeway/internal/run/process"
)

// webhook posts each batch as {"changes": […]}.
type webhook struct {
	address string
	header  http.Header
	signers []*standardwebhooks.Webhook
	http    *http.Client
}

// leastSecretBytes is the shortest signing secret that Standard Webhooks allows.
const leastSecretBytes = 24

func openWebhook(ctx context.Context, u *url.URL, o Options, secure *tls.Config, secrets secrets) (Sink, error) {
	if secure != nil && u.Scheme != "https" {
		return nil, errors.New("--tls-ca and --tls-cert need an address with https://")
	}
	transport := process.OutboundTransport()
	if secure != nil {
		transport.TLSClientConfig = secure
	}
	w := &webhook{address: u.String(), header: http.Header{"Content-Type": {"application/json"}}, http: &http.Client{
		Transport: transport, Timeout: sendTimeout,
		// Following a redirect would turn the POST into a GET without the changes, or send them and the secrets elsewhere.
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}}
	for _, reference := range o.SigningSecrets {
		text, err := secrets.read(ctx, "--signing-secret", reference)
		if err != nil {
			return nil, err
		}
		signer, err := standardwebhooks.NewWebhook(text)
		if digits := strings.Trim(strings.TrimPrefix(text, "whsec_"), "="); err != nil || len(digits)*6/8 < leastSecretBytes {
			return nil, fmt.Errorf("--signing-secret: want whsec_ and the base64 of at least %d random bytes", leastSecretBytes)
		}
		w.signers = append(w.signers, signer)
	}
	if err := w.addHeaders(ctx, o, secrets); err != nil {
		return nil, err
	}
	return w, nil
}

var (
	headerName  = regexp.MustCompile("^[-!#$%&'*+.^_`|~0-9A-Za-z]+$")
	headerValue = regexp.MustCompile(`^[^\x00-\x08\x0a-\x1f\x7f]+$`)
	// ownHeaders are set by the feed or by HTTP itself.
	ownHeaders = []string{"Connection", "Content-Encoding", "Content-Length", "Content-Type", "Host", "Transfer-Encoding",
		"Webhook-Id", "Webhook-Signature", "Webhook-Timestamp"}
	// loginHeaders always hold a secret.
	loginHeaders = []string{"Authorization", "Cookie", "Proxy-Authorization"}
)

// addHeaders adds the headers of the options. Its errors never show a value.
func (w *webhook) addHeaders(ctx context.Context, o Options, secrets secrets) error {
	for i, line := range slices.Concat(o.Headers, o.SecretHeaders) {
		flag, form, isSecret := "--header", "VALUE", i >= len(o.Headers)
		if isSecret {
			flag, form = "--secret-header", "REFERENCE"
		}
		name, value, _ := strings.Cut(line, ":")
		name, value = http.CanonicalHeaderKey(name), strings.TrimSpace(value)
		switch {
		case !headerName.MatchString(name) || value == "":
			return fmt.Errorf("%s: want 'NAME: %s'", flag, form)
		case slices.Contains(ownHeaders, name):
			return fmt.Errorf("%s: the feed sets %s itself", flag, name)
		case isSecret:
			var err error
			if value, err = secrets.read(ctx, flag+" "+name, value); err != nil {
				return err
			}
		case slices.Contains(loginHeaders, name):
			return fmt.Errorf("--header: other users can read the command line; use --secret-header '%s: file:PATH'", name)
		}
		if !headerValue.MatchString(value) {
			return fmt.Errorf("%s: the value of %s must be one line of text", flag, name)
		}
		w.header.Add(name, value)
	}
	return nil
}

func (w *webhook) Send(ctx context.Context, changes []Change) error {
	var connected atomic.Bool
	ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{GotConn: func(httptrace.GotConnInfo) { connected.Store(true) }})
	r, err := w.request(ctx, changes)
	if err != nil {
		return failure{error: fmt.Errorf("make the request: %w", err), lasting: true}
	}
	answer, err := w.http.Do(r)
	if err != nil {
		return unanswered(err, connected.Load())
	}
	defer func() { _ = answer.Body.Close() }()
	// The status decides. The body only explains it, and is read so that the connection can be used again.
	body, _ := io.ReadAll(io.LimitReader(answer.Body, 64<<10))
	if answer.StatusCode/100 == 2 {
		return nil
	}
	return answered(answer, body)
}

// request makes the request for a batch, with the headers of Standard Webhooks.
func (w *webhook) request(ctx context.Context, changes []Change) (*http.Request, error) {
	ids, items := make([]string, len(changes)), make([][]byte, len(changes))
	for i, c := range changes {
		ids[i], items[i] = c.ID, c.JSON
	}
	body := slices.Concat([]byte(`{"changes":[`), bytes.Join(items, []byte(",")), []byte("]}"))
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, w.address, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	id, now := "msg_"+digest(ids...), time.Now()
	r.Header = w.header.Clone()
	r.Header.Set(standardwebhooks.HeaderWebhookID, id)
	r.Header.Set(standardwebhooks.HeaderWebhookTimestamp, strconv.FormatInt(now.Unix(), 10))
	signatures := make([]string, len(w.signers))
	for i, signer := range w.signers {
		if signatures[i], err = signer.Sign(id, now, body); err != nil {
			return nil, err
		}
	}
	if len(signatures) > 0 {
		r.Header.Set(standardwebhooks.HeaderWebhookSignature, strings.Join(signatures, " "))
	}
	return r, nil
}

// unanswered classifies a request that got no answer.
func unanswered(err error, connected bool) failure {
	netErr, ok := errors.AsType[net.Error](err)
	timedOut := ok && netErr.Timeout()
	if u, ok := errors.AsType[*url.Error](err); ok {
		err = u.Err // without the address, whose path or query may be a secret
	}
	f := failure{error: fmt.Errorf("no answer from the webhook: %w", err)}
	switch {
	case refusedTLS(err) || errors.Is(err, http.ErrSchemeMismatch):
		f.lasting = true
	case connected && timedOut:
		f.smaller = willHelp
	case connected: // some servers close the connection when a body is too large
		f.smaller = mayHelp
	}
	return f
}

// answered classifies an answer that is no success.
func answered(answer *http.Response, body []byte) failure {
	status := answer.StatusCode
	if to, err := answer.Location(); err == nil && status/100 == 3 {
		if to.Path == answer.Request.URL.Path {
			to.Path = "/..." // the webhook's own path may be a secret
		}
		return failure{lasting: true, error: fmt.Errorf(
			"the webhook answers %s, a redirect to %.200q; a feed follows no redirect, so give it the final address", answer.Status, shown(to))}
	}
	f := failure{error: fmt.Errorf("the webhook answers %s: %.200q", answer.Status, body)}
	switch status {
	case http.StatusRequestEntityTooLarge:
		return tooLarge(f.error)
	case http.StatusRequestTimeout, http.StatusGatewayTimeout:
		f.smaller = willHelp
	case http.StatusBadRequest, http.StatusUnprocessableEntity:
		f.lasting, f.smaller = true, mayHelp
	case http.StatusConflict, http.StatusLocked, http.StatusTooEarly, http.StatusTooManyRequests, http.StatusServiceUnavailable:
		f.wait = retryAfter(answer.Header)
	case http.StatusNotImplemented, http.StatusHTTPVersionNotSupported:
		f.lasting = true
	default:
		f.lasting = status < 500
		if !f.lasting {
			f.smaller = mayHelp
		}
	}
	return f
}

// retryAfter returns the wait that a Retry-After header asks for, in seconds or as a date.
func retryAfter(h http.Header) time.Duration {
	if seconds, err := strconv.ParseUint(h.Get("Retry-After"), 10, 32); err == nil {
		return time.Duration(seconds) * time.Second
	}
	if at, err := http.ParseTime(h.Get("Retry-After")); err == nil {
		return time.Until(at)
	}
	return 0
}

func (w *webhook) Close() { w.http.CloseIdleConnections() }
