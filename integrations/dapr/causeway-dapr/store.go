package main

import (
	"context"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	components "github.com/dapr/dapr/pkg/proto/components/v1"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/session"
)

// mostChanges fit into one commit: each is two writes at most.
const mostChanges = 32

// store keeps each key as a session, whose context has the value.
type store struct {
	client *client.Client
	space  string
}

// entry is a key as it is now.
type entry struct {
	data          []byte
	kind, version string
	until         *time.Time
}

func (e *entry) metadata() map[string]string {
	if e.until == nil {
		return nil
	}
	return map[string]string{"ttlExpireTime": e.until.UTC().Format(time.RFC3339)}
}

// kept is the context of a session that is a key.
type kept struct {
	Key    string  `json:"key"`
	Type   *string `json:"type"`
	Text   *string `json:"text"`
	Base64 *string `json:"base64"`
}

// change is what becomes of a key.
type change struct {
	key        string
	remove     bool
	data       []byte
	kind, etag string
	first      bool          // only if the key is as the etag says, or not there without one
	ttl        time.Duration // zero: for good
}

func deleting(r *components.DeleteRequest) change {
	return change{key: r.GetKey(), remove: true, etag: r.GetEtag().GetValue(),
		first: r.GetOptions().GetConcurrency() == components.StateOptions_CONCURRENCY_FIRST_WRITE && r.GetEtag() != nil}
}

func setting(r *components.SetRequest) (change, error) {
	c := change{key: r.GetKey(), data: r.GetValue(), kind: r.GetContentType(), etag: r.GetEtag().GetValue(),
		first: r.GetOptions().GetConcurrency() == components.StateOptions_CONCURRENCY_FIRST_WRITE}
	if text := r.GetMetadata()["ttlInSeconds"]; text != "" {
		n, err := strconv.ParseInt(text, 10, 32)
		if err != nil || n < -1 {
			return c, status.Errorf(codes.InvalidArgument, "ttlInSeconds is %q, want a number of seconds, or -1", text)
		}
		c.ttl = max(time.Duration(n), 0) * time.Second
	}
	return c, nil
}

// name is the session of a key. Keys that are too long for a name are known by a hash.
func name(key string) string {
	id := "state:" + key
	if session.CheckSessionName(id) == nil {
		return id
	}
	sum := sha256.Sum256([]byte(key))
	return "state:" + hex.EncodeToString(sum[:])
}

func (s *store) ping(ctx context.Context) error {
	return s.client.Do(ctx, client.Call{Method: http.MethodGet, Path: "/v1/spaces"}, nil)
}

// get gives a key, nil if it is not there.
func (s *store) get(ctx context.Context, key string) (*entry, error) {
	doc, err := s.client.Session(s.space, name(key)).Document(ctx)
	if problem, ok := errors.AsType[*client.Problem](err); ok && (problem.Status == http.StatusGone || problem.Code == "session_not_found") {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	if doc.ExpiresAt != nil && !time.Now().Before(*doc.ExpiresAt) {
		return nil, nil
	}
	var k kept
	if err := json.Unmarshal(doc.Context, &k); err != nil {
		return nil, fmt.Errorf("key %q: %w", key, err)
	}
	e := &entry{version: doc.Version, until: doc.ExpiresAt}
	if k.Type != nil {
		e.kind = *k.Type
	}
	switch {
	case k.Text != nil:
		e.data = []byte(*k.Text)
	case k.Base64 != nil:
		if e.data, err = base64.StdEncoding.DecodeString(*k.Base64); err != nil {
			return nil, fmt.Errorf("key %q: %w", key, err)
		}
	}
	return e, nil
}

// errMoved says that a key is not as a change expects it.
var errMoved = errors.New("the key has changed")

// together is one of the writes of a commit.
type together struct {
	Session string `json:"session"`
	Type    string `json:"type"`
	Body    any    `json:"body,omitempty"`
	IfMatch string `json:"if_match,omitempty"`
}

const (
	tries = 10
	pause = 5 * time.Millisecond // doubled each time
)

// write carries out changes in one commit: all, or none. Of several changes of a key the last one counts. It tries again
// where a key came or went meanwhile.
func (s *store) write(ctx context.Context, changes []change) error {
	last := map[string]int{}
	for i := range changes {
		last[changes[i].key] = i
	}
	var err error
	for try := range tries {
		var writes []together
		for i := range changes {
			if last[changes[i].key] != i {
				continue
			}
			more, err := s.writes(ctx, &changes[i], try == 0)
			if err != nil {
				return err
			}
			writes = append(writes, more...)
		}
		if len(writes) == 0 {
			return nil
		}
		var body []byte
		if body, err = json.Marshal(map[string]any{"writes": writes}); err != nil {
			return err
		}
		err = s.client.Do(ctx, client.Call{Method: http.MethodPost, Path: client.Path(s.space, "", "/batch"), Body: body}, nil)
		problem, ok := errors.AsType[*client.Problem](err)
		if !ok || problem.Status != http.StatusPreconditionFailed && problem.Status != http.StatusGone &&
			problem.Code != "session_exists" && problem.Code != "session_not_found" {
			return err
		}
		select {
		case <-time.After(pause << try):
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return err
}

// mayBeSame reports whether an ETag that differs from a version may name the same state: it is a version too, and one
// of them is short.
func mayBeSame(version, etag string) bool {
	v, err := session.ParseVersion(etag)
	return err == nil && (v.Short() || strings.HasPrefix(version, "~"))
}

// writes gives what a change takes, as the key is now. One state may have several short versions, so in the first try the
// node compares those.
func (s *store) writes(ctx context.Context, c *change, firstTry bool) ([]together, error) {
	now, err := s.get(ctx, c.key)
	if err != nil {
		return nil, err
	}
	short := now != nil && mayBeSame(now.version, c.etag)
	if c.etag != "" && (now == nil || now.version != c.etag && !(short && firstTry)) || c.first && c.etag == "" && now != nil {
		return nil, fmt.Errorf("%w: %s", errMoved, c.key)
	}
	id := name(c.key)
	if c.remove {
		if now == nil {
			return nil, nil
		}
		return []together{{Session: id, Type: "erase", IfMatch: c.etag}}, nil
	}
	value := kept{Key: c.key, Type: &c.kind}
	text := string(c.data)
	if utf8.ValidString(text) {
		value.Text = &text
	} else {
		text = base64.StdEncoding.EncodeToString(c.data)
		value.Base64 = &text
	}
	first := together{Session: id, Type: "patch", Body: value, IfMatch: c.etag}
	if now == nil {
		first = together{Session: id, Type: "open", Body: map[string]any{"order": "chat", "context": value}}
	}
	switch {
	case c.ttl > 0:
		return []together{first, {Session: id, Type: "expiry", Body: map[string]string{"in": c.ttl.String()}}}, nil
	case now == nil || now.until != nil: // the node may be configured to have new sessions expire
		return []together{first, {Session: id, Type: "expiry", Body: map[string]bool{"never": true}}}, nil
	}
	return []together{first}, nil
}
