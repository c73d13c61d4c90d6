package protocol

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/sync/limits"
	"github.com/causeway-sync/causeway/vclock"
)

// A core node of a release before 0.7.0 knows no parts. It takes a question for the whole list, cuts its answer to one
// message, counts the spaces that it leaves out, and delivers those from their first op. If the whole list does not fit,
// the edge half works around that:
//
//  1. It attaches for some spaces by name, a page at a time, until it holds what the core showed of them.
//  2. It then makes the standing attach for all that it carries, with a list that is cut.
//  3. If the core counts more spaces than are known here, the deliveries of that attach name them. Step 1 follows for these.
//
// Until the count agrees, every space is without an answer. The count is exact only for some spaces if the standing
// attach names them; see [Edge.namesFirst].

// olderCore is the state of these steps. It lasts until an attachment is lost, or its terms change.
type olderCore struct {
	compared map[string]bool // spaces that an answer has dealt with; true if the core has ops there
	stuck    []string

	named    []string            // by the present attach
	standing bool                // the present attach is not a page
	lacks    map[Feed]vclock.Seq // of a page: what is to come
	unknown  int                 // spaces that the core counts, and of which nothing has come yet
	moveOn   Instant             // when the next attach is due; zero: it is not
}

// discoveryPause is how long after the first op of a new space the standing attach waits for that of another one.
const discoveryPause = 5 * time.Second

// SpacesLeftOut says that spaces, or feeds of them, did not fit into the attach to a core node of a release before 0.7.0.
type SpacesLeftOut struct{ Spaces []string }

func (SpacesLeftOut) isFact() {}

// isCut reports whether an answer comes from such a core node, and that or its question is not the whole list.
func (e *Edge) isCut(m Attached) bool {
	return m.Part.N == 0 && (e.older != nil || m.Unlisted > 0 || !e.down.list.part.Last())
}

// askOlder sends the next page, or the standing attach if all spaces were compared.
func (e *Edge) askOlder(out *EdgeOutput) {
	o, a := e.older, e.question()
	o.moveOn, o.lacks, o.unknown = 0, nil, 0
	a.Spaces = e.page()
	o.standing = len(a.Spaces) == 0
	if o.standing {
		a.Spaces = e.cutList(out)
	} else {
		a.Everything = false
	}
	o.named = nil
	for _, s := range a.Spaces {
		o.named = append(o.named, s.Space)
	}
	out.send(ToCore, e.down.peer, a)
}

// page lists the first spaces that were not compared yet.
func (e *Edge) page() (list []SpaceHeads) {
	r := questionRoom(e.cfg.Limits)
	for space := range e.listedSpaces("") {
		if _, done := e.older.compared[space]; done {
			continue
		}
		s, whole := e.showCut(space, &r)
		if !whole && len(list) > 0 {
			break
		}
		list = append(list, s)
	}
	return list
}

// cutList lists as much as fits: first the spaces of [Edge.namesFirst], then the others.
func (e *Edge) cutList(out *EdgeOutput) (list []SpaceHeads) {
	var named, others, left []string
	for space := range e.listedSpaces("") {
		if e.namesFirst(space) {
			named = append(named, space)
		} else {
			others = append(others, space)
		}
	}
	r := questionRoom(e.cfg.Limits)
	for _, space := range slices.Concat(named, others) {
		if r.spaces == 0 {
			left = append(left, space)
			continue
		}
		s, whole := e.showCut(space, &r)
		if !whole {
			left = append(left, space)
		}
		if whole || !s.Left {
			list = append(list, s)
		}
	}
	if len(left) > 0 {
		out.fact(SpacesLeftOut{Spaces: left})
	}
	slices.SortFunc(list, func(s, t SpaceHeads) int { return strings.Compare(s.Space, t.Space) })
	return list
}

// namesFirst reports whether the standing attach must name a space. A space that is carried by name is not delivered
// otherwise. The core would count a space with very many feeds twice. And it counts a space that it lacked only if we
// name it, or have sent it since.
func (e *Edge) namesFirst(space string) bool {
	_, carried := slices.BinarySearch(e.cfg.Spaces, space)
	wide := len(e.feedsOf(space)) > e.cfg.Limits.Of(limits.FeedsPerAttach, MaxFeedsPerAttach)
	return carried || wide || !e.older.compared[space]
}

// showCut is [Edge.show] for as many feeds as there is room for. The core delivers the others again, so our own come
// first, and then the longest.
func (e *Edge) showCut(space string, r *room) (s SpaceHeads, whole bool) {
	s = e.show(space, Part{})
	if _, whole = fitting(r, space, s.Feeds); !whole {
		s = SpaceHeads{Space: space, Left: s.Left, Feeds: e.headsOf(space, s.Left)}
		weight := func(h OriginHead) vclock.Seq {
			if h.Origin.Node() == e.cfg.Node {
				return MaxSeq + h.Seq
			}
			return h.Seq
		}
		slices.SortStableFunc(s.Feeds, func(a, b OriginHead) int { return cmp.Compare(weight(b), weight(a)) })
		count, _ := fitting(r, space, s.Feeds)
		s.Feeds = s.Feeds[:count]
		slices.SortFunc(s.Feeds, func(a, b OriginHead) int { return cmp.Compare(a.Origin, b.Origin) })
	}
	use(r, space, s.Feeds)
	return s, whole
}

// attachedCut takes an answer for which [Edge.isCut] is true.
func (e *Edge) attachedCut(at Instant, m Attached, out *EdgeOutput) {
	d := &e.down
	if e.older == nil { // the answer only tells whom we deal with
		e.older = &olderCore{compared: map[string]bool{}}
		e.noteHeld(m)
		e.doubles.note(m.Attachment)
		out.send(ToCore, d.peer, Detach{Attachment: m.Attachment})
		d.reset(d.failures)
		return
	}
	o, pending := e.older, true
	if o.standing {
		pending = e.countSpaces(at, m)
	} else {
		e.notePage(at, m)
	}
	d.list.unanswered = Unanswered{From: e.firstUncompared(), Any: pending, Stuck: slices.Clone(o.stuck)}
	out.fact(e.join(at, m))
	e.compare(at, m, m.Spaces, out)
	e.region.fresh = e.region.fresh && d.list.unanswered.From != ""
}

// firstUncompared names the space with which the next page begins; empty if there is none.
func (e *Edge) firstUncompared() string {
	for space := range e.listedSpaces("") {
		if _, done := e.older.compared[space]; !done {
			return space
		}
	}
	return ""
}

// noteHeld makes the spaces known of which an answer shows ops, so that a page names them.
func (e *Edge) noteHeld(m Attached) {
	for _, s := range m.Spaces {
		if len(s.Feeds) > 0 {
			e.space(s.Space)
		}
	}
}

// notePage takes down what the answer to a page has dealt with. Spaces for which it had no room come again in the next page.
func (e *Edge) notePage(at Instant, m Attached) {
	o := e.older
	for _, space := range o.named {
		i, shown := slices.BinarySearchFunc(m.Spaces, space, SpaceState.compare)
		switch {
		case shown:
			o.compared[space] = len(m.Spaces[i].Feeds) > 0
		case m.Unlisted == 0: // the edge may not read it any more
			o.compared[space] = false
		case len(m.Spaces) == 0:
			o.compared[space] = true
			o.stuck = append(o.stuck, space)
		}
	}
	o.lacks = map[Feed]vclock.Seq{}
	for _, b := range e.behind(m) {
		o.lacks[b.Feed] = b.Seq
	}
	o.progress(at)
}

// progress sets when a page gives way: at once if all has come, and else when nothing of it has for PartPatience.
func (o *olderCore) progress(at Instant) {
	o.moveOn = max(at, 1)
	if len(o.lacks) > 0 {
		o.moveOn = at.Later(PartPatience)
	}
}

// countSpaces compares the count in the answer to the standing attach with the spaces that pages have dealt with. It
// reports whether further pages have to follow.
func (e *Edge) countSpaces(at Instant, m Attached) (pending bool) {
	o := e.older
	e.noteHeld(m)
	if e.firstUncompared() != "" {
		o.moveOn = max(at, 1)
		return true
	}
	if !e.cfg.Everything || m.Unlisted == 0 {
		return false
	}
	o.unknown = len(m.Spaces) + m.Unlisted
	var lacked []string                   // by the core at their page, and not named now: it may have got them since
	for space, held := range o.compared { // in any order: each for itself
		if _, named := slices.BinarySearch(o.named, space); held || named {
			o.unknown--
		} else {
			lacked = append(lacked, space)
		}
	}
	if o.unknown <= 0 {
		return false
	}
	for _, space := range lacked {
		delete(o.compared, space)
		o.moveOn = at.Later(discoveryPause)
	}
	return true
}

// stored takes note of a new head. isNew says that nothing of its space was known before.
func (o *olderCore) stored(at Instant, h FeedHead, isNew bool) {
	if o == nil {
		return
	}
	if goal, lacks := o.lacks[h.Feed]; lacks {
		if h.Seq >= goal {
			delete(o.lacks, h.Feed)
		}
		o.progress(at)
	}
	if isNew && o.unknown > 0 {
		o.unknown--
		o.moveOn = at.Later(discoveryPause)
		if o.unknown == 0 {
			o.moveOn = max(at, 1)
		}
	}
}

// due returns when the present attach gives way to the next one; zero: it stays.
func (o *olderCore) due() Instant {
	if o == nil {
		return 0
	}
	return o.moveOn
}

// moveOn ends the present attachment when the next page, or the standing attach, is due. A space of which something is
// still lacking then stays without an answer.
func (e *Edge) moveOn(at Instant, out *EdgeOutput) {
	o := e.older
	if due := o.due(); due == 0 || at < due || e.down.state != joined {
		return
	}
	for f := range o.lacks { // in any order: they are sorted below
		o.stuck = append(o.stuck, f.Space)
	}
	o.stuck = sortedNames(o.stuck)
	out.send(ToCore, e.down.peer, Detach{Attachment: e.down.attachment})
	e.down.reset(e.down.failures)
}

// asReleased returns the fields of [AttachGranted] by which programs for releases before 0.7.0 know of spaces without an answer.
func (e *Edge) asReleased(u Unanswered) (unshown []string, unlisted int) {
	for _, space := range e.cfg.Spaces {
		if u.Has(space) {
			unlisted++
		}
		if u.Has(space) || !e.compares(space) {
			unshown = append(unshown, space)
		}
	}
	if !u.None() {
		unlisted = max(unlisted, 1)
	}
	return unshown, unlisted
}
