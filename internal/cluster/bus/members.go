package bus

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"

	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
)

// member is a core node as the leader of the streams' cluster knows it.
type member struct {
	name    string // a text of the server's if the leader never met it
	peer    string // its id there, see peerID
	online  bool
	current bool // it has what was decided
}

// peerID is the id that the server gives a node in the streams' cluster: a hash of
// its name. The server tells names only of nodes that the leader has met.
func peerID(name string) string {
	const digits, length = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz", 8
	sum := sha256.Sum256([]byte(name))
	id := make([]byte, length)
	for i := range id {
		id[i] = digits[int(sum[i])%len(digits)]
	}
	return string(id)
}

// mayRemove judges whether the cluster does without a core node. Everybody else
// must be well, and enough of them to hold every copy of the streams: while one
// node is gone, the loss of another would stop the core.
func mayRemove(members []member, name string, nodes int) error {
	i := slices.IndexFunc(members, func(m member) bool { return m.name == name || m.peer == peerID(name) })
	if i < 0 {
		var names []string
		for _, m := range members {
			names = append(names, m.name)
		}
		slices.Sort(names)
		return fmt.Errorf("%s is no core node; there are %s: %w", name, strings.Join(names, ", "), refusal.ErrNoNode)
	}
	refuse := func(format string, args ...any) error {
		return fmt.Errorf(format+": %w", append(args, refusal.ErrUnsafeRemoval)...)
	}
	if members[i].online {
		return refuse("%s runs, or did a moment ago; stop it first", name)
	}
	others := slices.Delete(slices.Clone(members), i, i+1)
	for _, m := range others {
		if !m.online || !m.current {
			return refuse("%s is away or behind; wait until it is well", m.name)
		}
	}
	if len(others) < nodes {
		return refuse("%d core nodes are left and the cluster needs %d; start a new one first", len(others), nodes)
	}
	return nil
}

// errNoAnswer says that nobody leads the streams' cluster now.
var errNoAnswer = fmt.Errorf("the core nodes have no leader: %w", refusal.ErrUnavailable)

// systemPrefix begins the token that may change the cluster. Only this process knows the rest, which it makes up.
const systemPrefix = "causeway-system:"

// system lets this process into the server's system account. The process shows a token and no user name, because
// a reload of the server's options closes every connection whose user the options do not list.
type system struct {
	srv   *server.Server // set before anybody connects
	token string
}

func newSystem() *system { return &system{token: systemPrefix + rand.Text()} }

// check authenticates a client whose token begins with [systemPrefix].
func (s *system) check(c server.ClientAuthentication) bool {
	if c.GetOpts().Token != s.token {
		return false
	}
	c.RegisterUser(&server.User{Account: s.srv.SystemAccount()})
	return true
}

// ConnectSystem connects to the system account; does tells people what for.
func (b *Bus) ConnectSystem(does string, more ...nats.Option) (*nats.Conn, error) {
	nc, err := nats.Connect("", append(more, nats.Name("core "+b.cfg.Name+" "+does), nats.InProcessServer(b.srv),
		nats.Token(b.system.token), nats.Timeout(startTimeout))...)
	if err != nil {
		return nil, fmt.Errorf("connect to the system account: %w", err)
	}
	return nc, nil
}

// Remove takes a core node out of the cluster that is gone for good; another
// node takes over its copies of the streams. Refusals are [refusal.ErrNoNode] and
// [refusal.ErrUnsafeRemoval].
func (b *Bus) Remove(ctx context.Context, name string) error {
	if b.cfg.Replicas <= 1 {
		return fmt.Errorf("this is the only core node: %w", refusal.ErrUnsafeRemoval)
	}
	nc, err := b.ConnectSystem("removes "+name, nats.NoReconnect())
	if err != nil {
		return err
	}
	defer nc.Close()
	if err := b.judgeTwice(ctx, nc, name); err != nil {
		return err
	}
	var answer server.JSApiMetaServerRemoveResponse
	if err := ask(ctx, nc, server.JSApiRemoveServer, server.JSApiMetaServerRemoveRequest{Server: name, Peer: peerID(name)}, &answer); err != nil {
		return err
	}
	if answer.Error != nil {
		return fmt.Errorf("remove %s: %s: %w", name, answer.Error.Description, refusal.ErrUnavailable)
	}
	b.log.LogAttrs(ctx, slog.LevelWarn, "core node removed", slog.String("node", name))
	return nil
}

// judgeTwice looks whether a node may be removed, and again after a while: a
// leader that is new has not heard of anybody yet.
func (b *Bus) judgeTwice(ctx context.Context, nc *nats.Conn, name string) error {
	for look := 1; ; look++ {
		members, err := b.members(ctx, nc)
		if err != nil {
			return err
		}
		if err := mayRemove(members, name, b.cfg.Replicas); err != nil || look == 2 {
			return err
		}
		if lifecycle.Sleep(ctx, lookAgain) != nil {
			return context.Cause(ctx)
		}
	}
}

// members asks the leader of the streams' cluster who belongs to it.
func (b *Bus) members(ctx context.Context, nc *nats.Conn) ([]member, error) {
	var answer struct {
		Data server.JSInfo `json:"data"`
	}
	if err := ask(ctx, nc, "$SYS.REQ.SERVER.PING.JSZ", server.JSzOptions{LeaderOnly: true}, &answer); err != nil {
		return nil, err
	}
	meta := answer.Data.Meta
	if meta == nil || meta.Leader == "" {
		return nil, errNoAnswer
	}
	list := []member{{name: meta.Leader, online: true, current: true}}
	for _, p := range meta.Replicas {
		// The server itself waits for 2 min before it takes a node for dead. Zero:
		// this leader never heard of it.
		heard := p.Active > 0 && p.Active < silentAfter
		list = append(list, member{name: p.Name, peer: p.Peer, online: !p.Offline && heard, current: p.Current})
	}
	return list, nil
}

// ask sends a question that only a leader answers.
func ask(ctx context.Context, nc *nats.Conn, subject string, question, answer any) error {
	ctx, cancel := context.WithTimeout(ctx, removeTimeout)
	defer cancel()
	data, err := json.Marshal(question)
	if err != nil {
		return fmt.Errorf("question to %s: %w", subject, err)
	}
	m, err := nc.RequestWithContext(ctx, subject, data)
	if errors.Is(err, context.DeadlineExceeded) || errors.Is(err, nats.ErrNoResponders) {
		return errNoAnswer
	}
	if err != nil { // the server closes the connection when it learns of a new core node
		return fmt.Errorf("question to %s: %w: %w", subject, err, refusal.ErrUnavailable)
	}
	if err := json.Unmarshal(m.Data, answer); err != nil {
		return fmt.Errorf("answer to %s: %w", subject, err)
	}
	return nil
}

// removeTimeout is how long a question may take: a removal is answered when the
// other nodes have agreed.
const removeTimeout = 10 * time.Second

// silentAfter is the silence after which a core node counts as away. They send
// each other something every second.
const silentAfter = 10 * time.Second

// lookAgain is longer than core nodes are silent.
const lookAgain = 3 * time.Second
