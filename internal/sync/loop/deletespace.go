package loop

import (
	"bytes"
	"errors"
	"fmt"
	"maps"

	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/session"
	"github.com/causeway-sync/causeway/vclock"
)

// ErrBusy says that the uplink is changing feeds, and that the caller is to try again.
var ErrBusy = errors.New("loop: feeds are being changed")

// DeleteSpace removes all records of a space in one commit, unless check returns an error in that commit. If the node has
// written there, it takes a new origin: the space may come back, and no number must be used twice.
func (u *Uplink) DeleteSpace(space string, check func(session.Reader) error, then func(error)) {
	if !u.started || u.ended || u.Busy() {
		then(ErrBusy)
		return
	}
	u.begin(KindDelete)
	maps.DeleteFunc(u.cursors.seqs, func(f protocol.Feed, _ vclock.Seq) bool { return f.Space == space }) // or they are stored afterwards
	before := u.host.Origin()
	r := Rewrite{Kind: KindDelete, At: protocol.FeedSeq{Feed: protocol.Feed{Space: space}}}
	r.Do = func(tx session.Tx, rep *replica.Replica, _ replica.Now, id Identity) (done Reissued, err error) {
		heads, err := replica.Heads(tx, space)
		if err := errors.Join(err, rep.Settle(tx), check(tx)); err != nil {
			return done, err
		}
		for _, h := range heads {
			if done.Cut = append(done.Cut, protocol.FeedHead{Feed: h.Feed}); h.Origin == rep.Origin() {
				if done.Origin, err = Renew(tx, rep, id); err != nil {
					return done, err
				}
			}
		}
		return done, errors.Join(deleteSpace(tx, space), NoteUnknownRemains(tx))
	}
	u.host.Rewrite(r, func(done Reissued, err error) {
		if err != nil {
			done = Reissued{}
		}
		u.goOn(done.Inputs(before)...)
		then(err)
	})
}

// deleteSpace removes the records of a space. Their keys are a letter and a slash, and then the space and a zero. The
// exceptions are listed here.
func deleteSpace(tx session.Tx, space string) error {
	const timed = len("x/") + 8 + 1 // where the space begins in the keys of an index by time
	name := append([]byte(space), 0)
	keys := [][]byte{[]byte("p/" + space)}
	collect := func(prefix string, at int) error {
		for e, err := range tx.Scan([]byte(prefix), nil, false) {
			if err != nil {
				return fmt.Errorf("delete space %s: %w", space, err)
			}
			if len(e.Key) > at && bytes.HasPrefix(e.Key[at:], name) {
				keys = append(keys, bytes.Clone(e.Key))
			}
		}
		return nil
	}
	for letter := 'a'; letter <= 'z'; letter++ {
		var err error
		switch kind := string(letter) + "/"; kind {
		case "n/": // about the node
		case "v/", "x/":
			err = collect(kind, timed)
		case "z/":
			err = collect("z/frame/"+string(name), len("z/frame/"))
		default:
			err = collect(kind+string(name), len(kind))
		}
		if err != nil {
			return err
		}
	}
	for _, key := range keys {
		if err := tx.Delete(key); err != nil {
			return fmt.Errorf("delete space %s: %w", space, err)
		}
	}
	return nil
}
