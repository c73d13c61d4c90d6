package origins

import (
	"errors"
	"fmt"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// ClusterKey is the key of the record that names the store's cluster.
var ClusterKey = []byte("n/cluster")

// ErrWrongNode says that the data directory belongs to another node or cluster.
var ErrWrongNode = errors.New("data directory belongs to another node")

// OtherNodeError is the [ErrWrongNode] of a directory that another node of the cluster
// wrote.
type OtherNodeError struct{ Kept, Wanted string }

func (e *OtherNodeError) Error() string {
	return fmt.Sprintf("%v: it is of node %q, the configuration says %q", ErrWrongNode, e.Kept, e.Wanted)
}

// Unwrap gives [ErrWrongNode].
func (e *OtherNodeError) Unwrap() error { return ErrWrongNode }

// Identity is who a node is. Epoch gives the random part of a new origin: 8
// characters of base 32, lower case, 40 bits. They tell apart the incarnations
// of one node, also those that never heard of each other.
type Identity struct {
	Node    string
	Cluster string
	Epoch   func() (string, error)
}

// Adopt reads the origin of the store, or takes a new one when there is none,
// when its record is damaged, or when renew is set. It returns ErrWrongNode for
// a store of another node or cluster, with nothing written. If the record of the
// cluster is damaged, the configuration is believed.
func Adopt(tx session.Tx, id Identity, renew bool) (vclock.Origin, error) {
	held, damaged, err := storeread.Optional(tx, ClusterKey)
	if err != nil {
		return "", err
	}
	renew = renew || damaged
	if held != nil && string(held) != id.Cluster {
		return "", fmt.Errorf("%w: it is of cluster %q, the configuration says cluster_name %q", ErrWrongNode, held, id.Cluster)
	}
	old, _, err := storeread.Optional(tx, replica.OriginKey)
	if err != nil {
		return "", err
	}
	if old != nil && vclock.Origin(old).Node() != id.Node {
		return "", &OtherNodeError{Kept: vclock.Origin(old).Node(), Wanted: id.Node}
	}
	if old != nil && !renew {
		return vclock.Origin(old), nil
	}
	epoch, err := id.Epoch()
	if err != nil {
		return "", fmt.Errorf("new origin: %w", err)
	}
	o := vclock.Origin(id.Node + "~" + epoch)
	if err := tx.Put(ClusterKey, []byte(id.Cluster)); err != nil {
		return "", err
	}
	return o, tx.Put(replica.OriginKey, []byte(o))
}

// Renew takes a new origin under which rep writes from now on. The edge half is
// told with NewOrigin after the commit. If the commit fails, rep writes on as before: the edge
// half would take ops of an origin that it was not told of for ones that the core gave back.
func Renew(tx session.Tx, rep *replica.Replica, id Identity) (vclock.Origin, error) {
	if err := rep.Settle(tx); err != nil {
		return "", err
	}
	origin, err := Adopt(tx, id, true)
	if err == nil {
		rep.RenewTentatively(origin)
	}
	return origin, err
}

// Reissued is what became of a feed of our own that forked.
type Reissued struct {
	Cut    []protocol.FeedHead // where it ends now, and others of our own whose ops depended on what moved
	Grown  protocol.FeedHead   // the feed of a new origin, with what was made again; empty: nothing was
	Origin vclock.Origin       // under which the node writes from now on
}

// Reissue makes the ops behind number after of a feed of our own, which collide
// with the core's, again under a new origin; see [replica.Replica.Reissue]. Known
// is what [protocol.Edge.Known] says of our feeds. The
// origin is taken in the same transaction, so that nothing is written in
// between that depends on what moves. What was made again may wait for what the
// core holds in place of the old; then the node goes on under one more origin:
// of one origin a session takes no earlier op after a later one. After the
// commit: [feedheads.Changes.Reset] each feed to its Cut, then note Grown, then give the machine
// what [Reissued.Inputs] says. After an error, also one of the commit, the replica
// writes on as before.
func Reissue(tx session.Tx, rep *replica.Replica, now replica.Now, id Identity, f protocol.Feed, after vclock.Seq,
	known func(protocol.Feed) vclock.Seq,
) (Reissued, error) {
	if err := rep.Settle(tx); err != nil {
		return Reissued{}, err
	}
	if err := leave(tx, rep, id, f); err != nil {
		return Reissued{}, err
	}
	cut, err := rep.Reissue(tx, now, f, after, known)
	done := Reissued{Cut: cut, Origin: rep.Origin()}
	if err != nil || len(cut) == 0 {
		return done, err
	}
	done.Grown.Feed = protocol.Feed{Space: f.Space, Origin: rep.Origin()}
	if done.Grown.Head, err = replica.HeadOf(tx, done.Grown.Feed); err != nil {
		return done, err
	}
	waits, err := replica.Waits(tx, done.Grown.Feed)
	if err == nil && waits {
		done.Origin, err = Renew(tx, rep, id)
	}
	return done, err
}

// leave takes a new origin unless the store keeps another one than that of f,
// under which nothing was written in the space; a transaction that runs again
// does it again.
func leave(tx session.Tx, rep *replica.Replica, id Identity, f protocol.Feed) error {
	kept, damaged, err := storeread.Optional(tx, replica.OriginKey)
	if err != nil {
		return err
	}
	head, err := replica.HeadOf(tx, protocol.Feed{Space: f.Space, Origin: vclock.Origin(kept)})
	if err != nil || head.Seq == 0 && !damaged && vclock.Origin(kept) != f.Origin {
		return err
	}
	_, err = Renew(tx, rep, id)
	return err
}

// Inputs gives what the machine is told of a reissue, when the node wrote under
// the origin before until then.
func (r Reissued) Inputs(before vclock.Origin) []protocol.EdgeInput {
	var list []protocol.EdgeInput
	last := before
	for _, o := range []vclock.Origin{r.Grown.Origin, r.Origin} { // in the order in which the node wrote under them
		if o != "" && o != last {
			list = append(list, protocol.NewOrigin{Origin: o})
			last = o
		}
	}
	for _, cut := range r.Cut {
		list = append(list, protocol.Replaced(cut))
	}
	return list
}
