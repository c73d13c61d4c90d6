package dense

import (
	"fmt"
	"maps"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/spec"
	"github.com/causeway-sync/causeway/vclock"
)

// The steps in this file write to chains beside the session of the history, as the OpenAI endpoint does when a resent history forks.

// chains is what the steps have written there.
type chains struct {
	messages []chainMessage
	ops      map[string][]session.Op // by chain, without those of a sweep
}

type chainMessage struct {
	session.ItemID
	original string // the item id that a copy of it names
	family   string
}

// beginChain opens a chain with one message.
func (w *world) beginChain(n *node, _ int) { w.openChain(n, nil) }

// forkChain opens a chain with a copy of a message. A node that lacks that message knows only its id.
func (w *world) forkChain(n *node, arg int) {
	if len(w.chains.messages) == 0 {
		return
	}
	source := w.chains.messages[arg%len(w.chains.messages)]
	if _, has := n.chainMessage(source.ItemID); !has {
		source.original, source.family = source.String(), source.Session
	}
	w.openChain(n, &source)
}

func (w *world) openChain(n *node, source *chainMessage) {
	name := fmt.Sprint(session.ChainPrefix, len(w.chains.messages))
	m := chainMessage{Session: name, Message: "m", family: name}
	m.original = m.String()
	open, draft := session.OpenSession{}, session.Draft{ID: m.Message, Role: session.RoleUser, Content: []byte(`"hello"`)}
	if source != nil {
		m.original, m.family = source.original, source.family
		open.Labels = map[string]string{session.ForkLabel: source.family}
		draft.Metadata = fmt.Appendf(nil, `{%q:%q}`, session.OriginalMember, source.original)
	}
	w.chains.messages = append(w.chains.messages, m)
	w.writeToChain(n, name, open)
	w.writeToChain(n, name, session.Append{Messages: []session.Draft{draft}})
}

// redactInChain redacts a message of a chain, if the node shows it.
func (w *world) redactInChain(n *node, arg int) {
	if len(w.chains.messages) == 0 {
		return
	}
	m := w.chains.messages[arg%len(w.chains.messages)]
	if redacted, has := n.chainMessage(m.ItemID); has && !redacted {
		w.writeToChain(n, m.Session, session.RedactMessage{ID: m.Message})
	}
}

func (w *world) writeToChain(n *node, chain string, do session.Action) {
	_, err := n.write(session.Command{Space: space, Session: chain, Do: do})
	n.must(err)
	op, _, err := session.OpAt(n.Tx, space, vclock.Dot{Origin: n.Origin, Seq: n.last(n.Origin)})
	n.must(err)
	n.must(session.Widen(n.Tx, &op))
	w.Logf("      %s: %s", chain, describeOp(&op))
	if w.chains.ops == nil {
		w.chains.ops = map[string][]session.Op{}
	}
	w.chains.ops[chain] = append(w.chains.ops[chain], op)
}

// chainMessage reports whether the node has a message of a chain, and whether that is redacted.
func (n *node) chainMessage(at session.ItemID) (redacted, has bool) {
	head, err := session.HeadAt(n.Tx, space, at.Session)
	n.must(err)
	if head == nil || !head.Visible() {
		return false, false
	}
	list := n.Messages(at.Session, session.Query{})
	return len(list) > 0 && list[0].Redacted, len(list) > 0
}

// checkCopiesInForks lets the core sweep. Then a message of a chain is redacted if and only if a client or the specification says so.
func (w *world) checkCopiesInForks() {
	if len(w.chains.messages) == 0 {
		return
	}
	w.law = "a copy in a fork follows the redaction of its original"
	orphans, err := spec.OrphanedCopies(w.chains.ops)
	if err != nil {
		w.Fatal(err)
	}
	w.sweepAll()
	for _, m := range w.chains.messages {
		asked, err := spec.Of(w.chains.ops[m.Session])
		if err != nil {
			w.Fatal(err)
		}
		want := asked.Tree[0].Redacted || slices.Contains(orphans[m.Session], m.Message)
		for _, n := range w.nodes {
			if redacted, has := n.chainMessage(m.ItemID); !has || redacted != want {
				w.Fatalf("%s has the message of %s: %t, redacted: %t; the orphans are in %v",
					n.name, m.Session, has, redacted, slices.Sorted(maps.Keys(orphans)))
			}
		}
	}
}
