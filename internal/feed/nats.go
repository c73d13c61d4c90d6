package feed

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// stream publishes each change to a subject that a JetStream stream stores.
type stream struct {
	servers, subject string
	options          []nats.Option

	nc    *nats.Conn // nil until the first connection stands
	js    jetstream.JetStream
	abort atomic.Pointer[context.CancelCauseFunc] // ends the Send that is under way
}

// openStream reads nats://USER@HOST:PORT/SUBJECT?tls=true&password=REFERENCE.
func openStream(ctx context.Context, u *url.URL, secure *tls.Config, secrets secrets) (Sink, error) {
	query, secure, err := brokerOptions(u, secure, "password", "token")
	if err != nil {
		return nil, err
	}
	s := &stream{subject: strings.Trim(u.Path, "/")}
	if strings.ContainsAny(s.subject, " \t\r\n") || slices.Contains(strings.Split(s.subject, "."), "") {
		return nil, fmt.Errorf("address: %.200q is no NATS subject", s.subject)
	}
	s.options = []nats.Option{
		nats.Name("causeway feed"), nats.MaxReconnects(-1),
		nats.ReconnectBufSize(-1), // the feed sends again itself
		// The server does not answer a publish that it forbids; it reports the error on the side.
		nats.ErrorHandler(func(_ *nats.Conn, _ *nats.Subscription, err error) { s.interrupt(err) }),
		nats.DisconnectErrHandler(func(_ *nats.Conn, err error) { s.interrupt(err) }),
	}
	if secure != nil {
		s.options = append(s.options, nats.Secure(secure))
	}
	servers := url.URL{Scheme: u.Scheme, User: u.User, Host: u.Host}
	switch _, inAddress := u.User.Password(); {
	case query.Has("password") && !query.Has("token") && u.User.Username() != "" && !inAddress:
		password, err := secrets.read(ctx, "password", query.Get("password"))
		if err != nil {
			return nil, err
		}
		s.options, servers.User = append(s.options, nats.UserInfo(u.User.Username(), password)), nil
	case query.Has("token") && !query.Has("password") && u.User == nil:
		token, err := secrets.read(ctx, "token", query.Get("token"))
		if err != nil {
			return nil, err
		}
		s.options = append(s.options, nats.Token(token))
	case query.Has("password") || query.Has("token"):
		return nil, errors.New("address: want either USER@ and password=REFERENCE, or token=REFERENCE")
	}
	s.servers = servers.String()
	return s, nil
}

// interrupt ends the Send that is under way with an error of the connection, so that it does not wait for its timeout.
func (s *stream) interrupt(err error) {
	if abort := s.abort.Load(); abort != nil && err != nil {
		(*abort)(err)
	}
}

// connect makes sure that there is a connection. A broken connection keeps trying the other servers of its cluster
// in the background, but does not say why it fails. So a new connection is tried too.
func (s *stream) connect() error {
	if s.nc != nil && s.nc.IsConnected() {
		return nil
	}
	nc, err := nats.Connect(s.servers, s.options...)
	if err != nil {
		return err
	}
	js, err := jetstream.New(nc)
	if err != nil {
		nc.Close()
		return err
	}
	s.Close()
	s.nc, s.js = nc, js
	return nil
}

// Send waits for the acknowledgement of each change, so that none overtakes another.
func (s *stream) Send(ctx context.Context, changes []Change) error {
	if err := s.connect(); err != nil {
		return natsFailure(fmt.Errorf("connect to NATS: %w", err))
	}
	ctx, abort := context.WithCancelCause(ctx)
	defer abort(nil)
	s.abort.Store(&abort)
	for i, c := range changes {
		err := s.publish(ctx, c)
		if errors.Is(err, jetstream.ErrNoStreamResponse) {
			err = s.explainSilence(ctx, err)
		}
		if err != nil {
			f := natsFailure(fmt.Errorf("publish to %s: %w", s.subject, err))
			f.taken = i
			return f
		}
	}
	return nil
}

func (s *stream) publish(ctx context.Context, c Change) error {
	ctx, cancel := context.WithTimeout(ctx, sendTimeout)
	defer cancel()
	m := nats.NewMsg(s.subject)
	m.Data = c.JSON
	m.Header.Set("Causeway-Session", url.PathEscape(c.Session))
	// A stream drops a repeated id whatever the subject, and two feeds may send one space to two subjects of a stream.
	_, err := s.js.PublishMsg(ctx, m, jetstream.WithMsgID(c.ID+"@"+s.subject))
	if err != nil && ctx.Err() != nil {
		return context.Cause(ctx)
	}
	return err
}

var errNoStream = errors.New("no JetStream stream stores this subject")

// explainSilence tells a stream that does not exist from one that is away, for example while it elects a leader.
func (s *stream) explainSilence(ctx context.Context, silence error) error {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	_, err := s.js.StreamNameBySubject(ctx, s.subject)
	if isAny(err, jetstream.ErrStreamNotFound, jetstream.ErrJetStreamNotEnabled, jetstream.ErrJetStreamNotEnabledForAccount, nats.ErrNoResponders) {
		return fmt.Errorf("%w: %w", errNoStream, err)
	}
	return silence
}

// Error codes of JetStream for which its client has no names.
const (
	codeAccountFull    jetstream.ErrorCode = 10002
	codeMessageTooLong jetstream.ErrorCode = 10054
)

// natsFailure classifies an error. Smaller batches never help, because each change is a message of its own.
func natsFailure(err error) failure {
	api, answered := errors.AsType[*jetstream.APIError](err)
	switch {
	case errors.Is(err, nats.ErrMaxPayload):
		return failure{error: fmt.Errorf("%w; raise the server's max_payload", err), lasting: true}
	case answered && api.ErrorCode == codeMessageTooLong:
		return failure{error: fmt.Errorf("%w; raise the stream's max_msg_size", err), lasting: true}
	case answered && api.Code == http.StatusBadRequest && api.ErrorCode != codeAccountFull:
		return failure{error: err, lasting: true}
	}
	return failure{error: err, lasting: refusedTLS(err) || isAny(err, errNoStream, jetstream.ErrInvalidJSAck, nats.ErrPermissionViolation,
		nats.ErrAuthorization, nats.ErrAuthExpired, nats.ErrAuthRevoked, nats.ErrSecureConnWanted, nats.ErrHeadersNotSupported)}
}

func isAny(err error, targets ...error) bool {
	return slices.ContainsFunc(targets, func(target error) bool { return errors.Is(err, target) })
}

func (s *stream) Close() {
	if s.nc != nil {
		s.nc.Close()
	}
}
