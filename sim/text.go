package sim

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/causeway-sync/causeway/conflict/text"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/loop"
	"github.com/causeway-sync/causeway/sim/check"
)

// textCount is how many texts of a session clients edit.
const textCount = 2

// TextName gives the name of a text.
func TextName(target int) string { return fmt.Sprintf("t%d", target%textCount) }

// wordEnd ends every word of a text, so that clients see where one may stand. It
// is one code point and two bytes.
const wordEnd = "·"

// Typed gives what a client types for the n-th time in a text that it sees: a
// word between two others, and now and then the deletion of one, which is named.
func Typed(seen, value string, n int) (edits []text.Edit, word string, drops []string) {
	words := strings.SplitAfter(seen, wordEnd)
	words = words[:len(words)-1] // what is behind the last end
	word = value + wordEnd
	begins := func(i int) int { return utf8.RuneCountInString(strings.Join(words[:i], "")) }
	edits = append(edits, text.Edit{Pos: begins(n * 31 % (len(words) + 1)), Ins: word})
	if n%4 == 3 && len(words) > 0 {
		i := n * 17 % len(words)
		drops = append(drops, words[i])
		gone := text.Edit{Pos: begins(i), Del: utf8.RuneCountInString(words[i])}
		edits = append([]text.Edit{gone}, text.Transform(edits[0], gone, text.BFirst)...)
	}
	return edits, word, drops
}

// readText shows a client the text that it is about to edit, if the node may show it.
func (w *world) readText(in *intent, n *node, seen *check.Seen) bool {
	if seen == nil || seen.Gone != "" {
		return false
	}
	base, _ := versionOf(seen.Version)
	var seal session.Seal
	err := n.shown(func(r session.Reader) (err error) {
		seal, err = session.SealOf(r, in.Call.Space, base)
		return err
	})
	if err != nil {
		w.facts["excuse_unreadable"]++
		return false
	}
	w.clients.ReadText(in.Want, seen.Texts[TextName(in.Call.Target)], session.SealedVersion(base, seal))
	return true
}

// typed brings the client's text to where the answer says, and is an oracle: that
// is the text of the node.
func (w *world) typed(in *intent, n *node, a loop.Answer) {
	if in.Call.Kind != CallText {
		return
	}
	version, place := session.SealedVersion(a.Version, a.Seal), in.place()+"/"+in.Target
	now, err := w.clients.Typed(in.Want, version, a.Others)
	if err != nil {
		w.problem(answersBring, n.lane, "the answer to an edit of %s does not fit the client's text: %v", place, err)
		return
	}
	var shown session.Text
	err = n.shown(func(r session.Reader) (err error) {
		shown, err = session.ReadText(r, &n.texts, in.Call.Space, in.Call.Session, in.Target)
		return err
	})
	if err == nil && shown.Version == version && shown.Text != now {
		w.problem(answersBring, n.lane, "the answer to an edit of %s brings the client to %q, the node shows %q",
			place, now, shown.Text)
	}
}

const answersBring = "answers bring a client's text to the node's (I8)"

// showTexts adds the texts of a session to what is seen of it.
func (n *node) showTexts(r session.Reader, doc *session.Document, seen *check.Seen) error {
	for _, name := range doc.Texts {
		shown, err := session.ReadText(r, &n.texts, doc.Space, doc.ID, name)
		if err != nil {
			return err
		}
		if seen.Texts == nil {
			seen.Texts = map[string]string{}
		}
		seen.Texts[name] = shown.Text
	}
	return nil
}

// displaces reports whether a fault can take an op away that others were made on.
// Clients are safe from that by their seals; those ops then stand elsewhere than
// where they were made, and a word may be torn. Such faults and typists do not meet.
func displaces(f *Fault) bool { return f.Kind == BitFlip }

// texts draws people who edit texts beside everything else, in one seed of four.
func (d *drawing) texts() {
	l := d.plan.Workload
	if l == nil || !d.one(4) || d.displaced() {
		return
	}
	space := "default"
	if len(l.Spaces) > 0 {
		space = l.Spaces[0]
	}
	sites := d.plan.sites(l, space)
	if len(sites) == 0 {
		return
	}
	typists, every := 2+d.rng.IntN(3), d.about(200*time.Millisecond, 5*time.Second)
	for i := range typists {
		site := sites[i%len(sites)]
		for at := pause(every, d.rng); at < d.plan.Length; at += pause(every, d.rng) {
			if d.one(20) {
				site = sites[d.rng.IntN(len(sites))]
			}
			c := Call{At: at, Client: fmt.Sprintf("typist%d", i), Node: site, Space: space, Session: "s0", Kind: CallText,
				Target: d.rng.IntN(textCount), Keyed: true}
			if d.one(3) {
				c.Retries = retries(sites, d.rng)
			}
			d.plan.Calls = append(d.plan.Calls, c)
		}
	}
	slices.SortStableFunc(d.plan.Calls, func(a, b Call) int { return cmp.Compare(a.At, b.At) })
}

func (d *drawing) displaced() bool {
	return slices.ContainsFunc(d.plan.Faults, func(f Fault) bool { return displaces(&f) })
}

// still sends the typists away if the focus brought faults that they must not meet.
func (d *drawing) still() {
	if d.displaced() {
		d.plan.Calls = slices.DeleteFunc(d.plan.Calls, func(c Call) bool { return c.Kind == CallText })
	}
}

// thin has the typists type no faster than once in a while.
func (d *drawing) thin(least time.Duration) {
	next := time.Duration(0)
	d.plan.Calls = slices.DeleteFunc(d.plan.Calls, func(c Call) bool {
		if c.Kind != CallText {
			return false
		}
		early := c.At < next
		if !early {
			next = c.At + least
		}
		return early
	})
}
