package edge

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptrace"
	"net/url"
	"sync/atomic"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/peers"
)

// filePath is where neighbours ask for a part of a file.
const filePath = "/v1/sync/file"

// aloneFor is how long a neighbour counts as cut off after it has said so.
const aloneFor = 2 * (peers.PullWait + pullTimeout)

// FileSources implements [filekeeper.Neighbours].
func (n *near) FileSources() []string {
	if last := n.heardAlone.Load(); n.attachedTo() != "" && (last == nil || time.Since(*last) > aloneFor) {
		return nil
	}
	return n.Neighbours()
}

// guardedQuestion is the body of a request. It names a session, so only a neighbour that may read the space gets it.
type guardedQuestion struct {
	data    io.Reader
	allowed atomic.Bool
}

func (q *guardedQuestion) Read(b []byte) (int, error) {
	if !q.allowed.Load() {
		return 0, trust.ErrSpace
	}
	return q.data.Read(b)
}

// AskFile implements [filekeeper.Neighbours]. A neighbour that may only read can answer, since a file's name is its hash.
func (n *near) AskFile(ctx context.Context, name string, ask protocol.FileAsk) (part protocol.FilePart, err error) {
	data, err := protocol.AppendMessage(nil, ask)
	if err != nil {
		return part, err
	}
	question := &guardedQuestion{data: bytes.NewReader(data)}
	ctx, cancel := context.WithTimeout(ctx, pullTimeout)
	defer cancel()
	ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{GotConn: func(got httptrace.GotConnInfo) {
		conn, secure := got.Conn.(*tls.Conn)
		question.allowed.Store(!secure || n.access.NeighbourReads(new(conn.ConnectionState()), ask.Space) == nil)
	}})
	addr := n.address(name)
	to := url.URL{Scheme: n.scheme(addr), Host: addr, Path: filePath}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, to.String(), question)
	if err != nil {
		return part, err
	}
	req.ContentLength, req.Close = int64(len(data)), n.justRenewed()
	req.Header.Set("Content-Type", wireType)
	res, err := n.sendWithHello(req)
	if err != nil {
		return part, err
	}
	defer res.Body.Close()
	if res.StatusCode != http.StatusOK {
		return part, fmt.Errorf("neighbour at %s: %s", addr, res.Status)
	}
	if data, err = io.ReadAll(io.LimitReader(res.Body, protocol.MaxMessageBytes+1)); err != nil {
		return part, err
	}
	m, err := protocol.DecodeMessage(data)
	part, ok := m.(protocol.FilePart)
	if err == nil && (!ok || part.File != ask.File) {
		err = fmt.Errorf("%T is no part of this file: %w", m, protocol.ErrUnexpected)
	}
	return part, err
}

// answerFile returns the part of a file that a neighbour has asked for, or nil. who is nil for a neighbour that may read all.
func (n *near) answerFile(who *trust.Identity, question []byte) ([]byte, error) {
	m, err := protocol.DecodeMessage(question)
	ask, ok := m.(protocol.FileAsk)
	if err != nil || !ok {
		return nil, errors.Join(protocol.ErrMalformed, err)
	}
	if who != nil && !who.Reads(ask.Space) {
		return nil, fmt.Errorf("read %.130q: %w", ask.Space, trust.ErrSpace)
	}
	part, err := n.node.Files().GiveNear(ask)
	if errors.Is(err, refusal.ErrNoFile) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	return protocol.AppendMessage(nil, part)
}
