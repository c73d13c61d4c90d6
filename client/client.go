package client

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	mathrand "math/rand/v2"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/causeway-sync/causeway/internal/format/textfile"
)

// Bounds of retries and of what is read.
const (
	firstPause     = 50 * time.Millisecond
	longestPause   = 2 * time.Second
	longestAsked   = 5 * time.Second   // that a node may ask to wait
	unheardRounds  = 6                 // that a refusal is doubted while some node does not answer: some seconds
	dialPatience   = 5 * time.Second   // until a connection stands
	answerPatience = 30 * time.Second  // until an answer begins
	idlePatience   = 110 * time.Second // until an unused connection is closed; a node waits for 120 s
	maxAnswerBytes = 512 << 20         // several times a page, a whole context, or a file of the usual limit
	problemBytes   = 64 << 10
	maxIdle        = 1024 // connections that are kept; there are as many as calls were made at a time
)

// Client calls the nodes of a cluster: one of them, and the next when that
// fails. It may be used by many goroutines. Make it with [New].
type Client struct {
	// Tries bounds how often a call is tried before its error stands; 0: until
	// its context ends. Set it before the first call.
	Tries int
	// Token gives what shows the nodes who asks; nil if they ask for nothing. It is called for
	// each try, also while others go on, and may give another one when the last has expired: a call
	// or a stream that ends with token_expired is tried once more. See [TokenFile].
	// It may give the content of a token file as it is: with a line break, a byte order mark, or in UTF-16.
	// Set it before the first call.
	Token func(context.Context) (string, error)
	// HistoryBytes bounds the memory of the histories that [Session.History] keeps. [New] sets it to 64 MiB; 0 keeps
	// none. Set it before the first call.
	HistoryBytes int
	// Space is used by the calls that are given an empty space. Set it before the first call.
	Space string
	// Actor is the first value of [Session.Actor]. Set it before the first call.
	Actor string

	histories *histories
	warned    atomic.Bool // that a node refuses the labels of the waiting list

	nodes []string
	at    atomic.Int32 // the node in use
	http  *http.Client
	dates *certificateClock // nil without Trust
	// wait pauses between tries; tests replace it.
	wait func(context.Context, time.Duration) error
}

// New returns a client for the nodes at these addresses, such as
// http://127.0.0.1:7101, the preferred one first. It connects to nothing yet.
func New(nodes ...string) (*Client, error) {
	if len(nodes) == 0 {
		return nil, errors.New("no address of a node")
	}
	c := &Client{HistoryBytes: defaultHistoryBytes, histories: new(histories), wait: pause}
	for _, node := range nodes {
		u, err := url.Parse(node)
		if err != nil || (u.Scheme != "http" && u.Scheme != "https") || u.Host == "" {
			return nil, fmt.Errorf("node address is %q, want http://HOST:PORT", node)
		}
		c.nodes = append(c.nodes, strings.TrimSuffix(node, "/"))
	}
	t := http.DefaultTransport.(*http.Transport).Clone()
	// With HTTP/1.1 a try that times out closes its connection. With HTTP/2 the next try would use that connection again.
	t.Protocols = new(http.Protocols)
	t.Protocols.SetHTTP1(true)
	if t.TLSClientConfig != nil {
		t.TLSClientConfig.NextProtos = nil // the copy offers HTTP/2
	}
	t.MaxIdleConns, t.MaxIdleConnsPerHost, t.IdleConnTimeout = 0, maxIdle, idlePatience
	// A connection whose other end vanished is noticed in 20 s, also while nothing is said.
	t.DialContext = (&net.Dialer{Timeout: dialPatience, KeepAliveConfig: net.KeepAliveConfig{
		Enable: true, Idle: 5 * time.Second, Interval: 5 * time.Second, Count: 3,
	}}).DialContext
	c.http = &http.Client{Transport: t, CheckRedirect: func(*http.Request, []*http.Request) error {
		return http.ErrUseLastResponse // nodes send nobody elsewhere
	}}
	return c, nil
}

// Trust takes certificates in PEM, such as the root of a cluster, for those of authorities, beside
// those that the machine knows. The PEM may be in UTF-16, or have a byte order mark. Call it before the first call.
//
// A certificate under the root of a cluster is also accepted before its first day, since the machine's clock may be behind.
func (c *Client) Trust(certificates []byte) error {
	roots, err := x509.SystemCertPool()
	if err != nil {
		roots = x509.NewCertPool()
	}
	if !roots.AppendCertsFromPEM(textfile.Decode(certificates)) {
		return errors.New("no certificate in PEM")
	}
	c.dates = &certificateClock{roots: x509.NewCertPool()}
	c.dates.roots.AppendCertsFromPEM(textfile.Decode(certificates))
	c.http.Transport.(*http.Transport).TLSClientConfig = &tls.Config{RootCAs: roots, Time: c.dates.now}
	return nil
}

// Call is one request to the API.
type Call struct {
	Method, Path string // Path with its query, escaped; see [Path]
	Body         []byte // JSON; nil for none
	Key          string // idempotency key; a write without one gets a random one
	IfMatch      string
	Actor        string
	Durability   string
	Priority     string // "live" (for "" too), "import" or "backlog"

	seen *seen // of the session; nil: nothing is noted
	// opens says that the caller opens the session if no node has it, also if it was seen at a node that is away now.
	opens bool
	brief bool // see withoutEcho
}

// withoutEcho is a write whose answer is not wanted. Nodes of earlier versions send it all the same.
func (c Call) withoutEcho() Call {
	c.Path, c.brief = c.Path+"?brief=true", true
	return c
}

// Path is the path of a space, or of one of its sessions if id is not empty;
// rest is appended as it is.
func Path(space, id, rest string) string {
	p := "/v1/spaces/" + url.PathEscape(space)
	if id != "" {
		p += "/sessions/" + url.PathEscape(id)
	}
	return p + rest
}

// checkPath refuses a path with a segment that is empty, "." or "..". A proxy may resolve such a segment, and the call
// would then act on something else, such as the session in place of one of its messages.
func checkPath(path string) error {
	if path, _, _ = strings.Cut(path, "?"); path == "/" {
		return nil
	}
	for segment := range strings.SplitSeq(strings.TrimPrefix(path, "/"), "/") {
		if name, err := url.PathUnescape(segment); err == nil && (name == "" || name == "." || name == "..") {
			return &Problem{Status: http.StatusUnprocessableEntity, Code: "bad_name", Title: "not a valid name",
				Detail: "a name in " + path + ` is empty, "." or ".."`}
		}
	}
	return nil
}

// Do makes a call and decodes the answer into answer unless that is nil; a
// *[json.RawMessage] gets it as it came.
//
// A call that got no answer, or that the node does not take now (429, 502, 503,
// 504), is made again, at the next node unless there was too much to do. Retry-After
// is waited out only before the same node is asked again. A refusal
// that another node may not share, such as that there is no such session, stands
// when all nodes say so, or after some seconds if some do not answer. Any other
// is returned at once. Refusals are a [*Problem].
func (c *Client) Do(ctx context.Context, call Call, answer any) error {
	got, err := c.do(ctx, call, c.Tries)
	if err != nil || answer == nil {
		return err
	}
	return got.decode(answer)
}

// reply is a good answer.
type reply struct {
	call     *Call
	node     string
	replayed bool
	body     []byte
}

func (r *reply) decode(into any) error {
	if raw, ok := into.(*json.RawMessage); ok {
		*raw = r.body
		return nil
	}
	if err := json.Unmarshal(r.body, into); err != nil {
		return fmt.Errorf("%s %s: answer: %w", r.call.Method, r.call.Path, err)
	}
	return nil
}

// do makes a call, at most so many times; 0: until ctx ends.
func (c *Client) do(ctx context.Context, call Call, tries int) (*reply, error) {
	if call.Key == "" && call.Method != http.MethodGet {
		call.Key = rand.Text()
	}
	t := tour{node: c.at.Load()}
	for try := 1; ; try++ {
		got, after, err := c.once(ctx, c.nodes[t.node], &call)
		if err == nil || ctx.Err() != nil {
			return got, err
		}
		if over := t.failed(c, err); over != nil {
			return nil, over
		}
		if try == tries {
			return nil, err
		}
		if stop := c.wait(ctx, t.pauseAfter(err, after)); stop != nil {
			return nil, fmt.Errorf("%w, after %w", stop, err)
		}
	}
}

// tour is the way of one call, or of one who follows, from node to node.
type tour struct {
	node    int32
	asked   int // nodes in this round
	rounds  int // that have ended since something last went well
	unheard error
	away    error
	after   time.Duration // the longest wait that a node of this round asked for
	renewed bool          // a try was repeated because its token had expired
}

// failed notes an error of the present node and goes on to the next. It returns
// the error that stands, if one does.
func (t *tour) failed(c *Client, err error) error {
	if c.Token != nil && !t.renewed && IsCode(err, "token_expired") {
		t.renewed = true
		return nil
	}
	switch judge(err) {
	case refused:
		return err
	case tooMany:
		t.rounds++
		return nil
	case away:
		t.away = err
		c.leave(t.node)
	case unheard:
		t.unheard = clearer(t.unheard, err)
	}
	t.node = c.after(t.node)
	if t.asked++; t.asked < len(c.nodes) {
		return nil
	}
	t.rounds++
	stands := t.unheard
	switch {
	case stands == nil || t.away == nil:
	case t.rounds < unheardRounds:
		stands = nil
	default:
		stands = errors.Join(t.unheard, t.away)
	}
	t.asked, t.unheard, t.away = 0, nil, nil
	return stands
}

// pause is short before the next node, and grows before all are asked again.
func (t *tour) pause() time.Duration {
	if t.asked > 0 {
		return backoff(0)
	}
	return backoff(t.rounds)
}

// pauseAfter is pause after an error with which the node asked to wait. The wait holds for that
// node only: other nodes are asked first.
func (t *tour) pauseAfter(err error, asked time.Duration) time.Duration {
	t.after = max(t.after, asked)
	if t.asked > 0 && IsCode(err, spaceElsewhere) {
		return 0 // nothing has failed, and each call for the space comes this way
	}
	if t.asked > 0 && judge(err) != tooMany {
		return t.pause()
	}
	asked, t.after = t.after, 0
	return max(asked, t.pause())
}

// leave has everybody who uses the node use the next one.
func (c *Client) leave(node int32) { c.at.CompareAndSwap(node, c.after(node)) }

func (c *Client) after(node int32) int32 { return (node + 1) % int32(len(c.nodes)) }

// backoff gives a pause of between half and all of a bound that doubles.
func backoff(rounds int) time.Duration {
	bound := longestPause
	if rounds < 7 {
		bound = min(firstPause<<rounds, longestPause)
	}
	return bound/2 + mathrand.N(bound/2)
}

func pause(ctx context.Context, d time.Duration) error {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// once makes one try. after is what the node asked to wait.
func (c *Client) once(ctx context.Context, node string, call *Call) (got *reply, after time.Duration, err error) {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	patience := time.AfterFunc(answerPatience, func() { cancel(errSilent) })
	resp, err := c.send(ctx, node, call)
	patience.Stop()
	if err != nil {
		return nil, 0, err
	}
	defer func() { _ = resp.Body.Close() }() // everything wanted is read by then
	if resp.StatusCode >= 400 {
		return nil, retryAfter(resp.Header, time.Now()), call.problem(node, resp)
	}
	acknowledged := call.brief && resp.StatusCode < 300 && resp.Header.Get(headerVersion) != ""
	if !acknowledged && !strings.HasPrefix(resp.Header.Get("Content-Type"), "application/json") {
		// The login page of a guest network must not pass for a node that took a write.
		return nil, 0, noAnswer(resp)
	}
	b, err := io.ReadAll(io.LimitReader(resp.Body, maxAnswerBytes))
	if err != nil {
		return nil, 0, fmt.Errorf("%w: %w", ErrUnreachable, err)
	}
	if !acknowledged && call.Method != http.MethodHead && !json.Valid(b) {
		return nil, 0, noAnswer(resp)
	}
	call.seen.note(node, resp.Header)
	return &reply{call, node, resp.Header.Get("Causeway-Replayed") == "true", b}, 0, nil
}

// noAnswer is the error for a success that lacks what a node answers. It comes from a guest
// network, or from a node of an earlier version that is stopping.
func noAnswer(resp *http.Response) error {
	return fmt.Errorf("%w: %s with %q, which is none of causeway's", ErrUnreachable, resp.Status,
		resp.Header.Get("Content-Type"))
}

// retryAfter gives how long a node, or a proxy, asks to wait: it says seconds or a date.
func retryAfter(h http.Header, now time.Time) time.Duration {
	said := h.Get("Retry-After")
	seconds, err := strconv.Atoi(said)
	wait := time.Duration(min(seconds, 1e6)) * time.Second
	if err != nil {
		at, err := http.ParseTime(said)
		if err != nil {
			return 0
		}
		wait = at.Sub(now)
	}
	return min(max(wait, 0), longestAsked)
}

// errSilent is the cause when a node is connected and says nothing.
var errSilent = errors.New("the node says nothing")

// send makes the request; the answer has begun when it returns.
func (c *Client) send(ctx context.Context, node string, call *Call) (*http.Response, error) {
	if err := checkPath(call.Path); err != nil {
		return nil, err
	}
	var body io.Reader
	if call.Body != nil {
		body = bytes.NewReader(call.Body)
	}
	r, err := http.NewRequestWithContext(ctx, call.Method, node+call.Path, body)
	if err != nil {
		return nil, fmt.Errorf("%s %s: %w", call.Method, call.Path, err)
	}
	for name, v := range map[string]string{
		"Idempotency-Key": call.Key, "Causeway-Actor": call.Actor, "Causeway-Durability": call.Durability,
		"If-Match": call.IfMatch, "Causeway-Priority": call.Priority, headerVersion: call.seen.elsewhere(node),
	} {
		if v != "" {
			r.Header.Set(name, v)
		}
	}
	if call.Body != nil {
		r.Header.Set("Content-Type", "application/json")
	}
	if err := c.authorize(ctx, r); err != nil {
		return nil, err
	}
	resp, err := c.request(r)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrUnreachable, err)
	}
	return resp, nil
}

// authorize shows who asks.
func (c *Client) authorize(ctx context.Context, r *http.Request) error {
	if c.Token == nil {
		return nil
	}
	text, err := c.Token(ctx)
	if err != nil {
		return fmt.Errorf("token: %w", err)
	}
	r.Header.Set("Authorization", "Bearer "+strings.TrimSpace(string(textfile.Decode([]byte(text)))))
	return nil
}
