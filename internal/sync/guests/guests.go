package guests

import (
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/limits"
	"github.com/causeway-sync/causeway/vclock"
)

// ErrManyGuests says that a node carries as many guest spaces as it may, and that
// all of them were used just now.
var ErrManyGuests = errors.New("drive: too many guest spaces are in use")

// Guests decides which spaces an edge carries beyond those of its configuration,
// because somebody came to it who uses them. A space is taken when it is first
// asked for, followed while it is used, and released when nobody has used it for a
// time and the core has what was written there. That ends the visit, and [Departure] deletes the copy.
// Until then the copy serves whoever comes back.
//
// HAZARD: a node whose storage was put back may lack ops of its own that the core has.
// They come with deliveries alone, and until then no receipt fits what it holds. So a
// space is carried as long as something of it is still to go up, even if nobody uses
// it.
//
// Requests wait until the node holds what a core node showed when the space was
// taken. From then on they wait no more, also while the link is down.
type Guests struct {
	node    string
	idle    time.Duration
	own     []string                 // the spaces of the configuration
	sent    map[protocol.Feed]outbox // of our own feeds in other spaces that are to go up
	most    int
	list    map[string]*guest
	left    map[string]*guest // released, and not written down yet
	ended   map[string]uint64 // the copies that are left from visits, each with [GuestRecord].Used
	gone    string            // the copy that is being deleted; see [Guests.BeginDeletion]
	watched string            // see [Guests.Watch]
	given   []string          // the guests of the last Carry, by name
	next    protocol.Instant  // the next Carry comes not before: the core is to answer the last one
	pace    protocol.Instant  // limits the rate: no Carry comes more than (GuestBurst-1)*GuestEvery before it

	attached bool
	unasked  []string         // spaces of which the core node says nothing, because its region does not serve them
	apart    protocol.Instant // when the last attachment ended
	limits   *limits.Set
}

// outbox is how far a feed of our own goes, and how far enough core stores hold it.
type outbox struct{ head, released vclock.Seq }

// guest is a space that is carried for somebody.
type guest struct {
	users   int              // requests under way, and followers
	passive int              // those among them that renew no visit
	used    protocol.Instant // when somebody used it last; before the start it is negative
	ends    bool             // the application has ended the visit, and nobody has come since
	leaves  bool             // with the next Carry, unless somebody comes
	brief   bool             // nobody has asked for it; see [Carrier.Refresh]
	told    bool             // the machine takes deliveries of it
	shown   bool             // a core node has said what it holds of it
	lacks   map[protocol.Feed]vclock.Seq
	current bool             // nothing is lacking of what was shown, and news arrive
	known   bool             // there is something in it, here or at the core
	settled bool             // it was current since it was taken
	since   protocol.Instant // when it became so
	until   protocol.Instant // for so long requests wait for that
	last    protocol.Instant // when it ceased to be current; zero: not in this run
	before  uint64           // when it was current in earlier runs, in milliseconds since 1970
	kept    GuestRecord      // as it was written down last
}

// NewGuests begins with the guests that an earlier run had. own are the spaces that
// the machine takes in any case. Guests that nobody uses are released after idle. wall is the time in milliseconds since
// 1970, by which the idle time goes on across a restart. l may be nil.
func NewGuests(at protocol.Instant, wall uint64, node string, idle time.Duration, own []string, kept []GuestRecord, l *limits.Set) *Guests {
	g := &Guests{
		node: node, idle: idle, own: own, sent: make(map[protocol.Feed]outbox),
		limits: l, most: min(l.Of(limits.Guests, MaxGuests), protocol.MaxSpacesPerNode-len(own)),
		list: make(map[string]*guest), left: make(map[string]*guest), ended: make(map[string]uint64), apart: at,
	}
	for _, r := range kept {
		switch {
		case slices.Contains(own, r.Space):
		case r.Here && len(g.list) < g.most:
			unused := time.Duration(min(wall-min(wall, r.Used), uint64(idle.Milliseconds()))) * time.Millisecond
			g.list[r.Space] = &guest{used: at - protocol.Instant(unused), until: g.patience(at), before: r.Seen, known: true, kept: r}
		case r.Used != 0:
			g.ended[r.Space] = r.Used
		}
	}
	return g
}

// Carries reports whether a space is a guest.
func (g *Guests) Carries(space string) bool { return g.list[space] != nil && space != g.gone }

// Enter says that somebody uses a space, until [Guests.Leave]. before is what
// [GuestSeen] says of it, and counts only if it is no guest yet. It returns
// [ErrManyGuests], and takes nothing, if there is no room.
func (g *Guests) Enter(at protocol.Instant, space string, before uint64) error {
	t := g.list[space]
	if t == nil || t.leaves {
		if !g.makeRoom(at) {
			return ErrManyGuests
		}
	}
	if t == nil {
		t = &guest{before: before, known: before != 0, until: g.patience(at)}
		if was := g.left[space]; was != nil {
			t.last, t.before, t.kept, t.known = was.last, was.before, was.kept, was.known
			delete(g.left, space)
		}
		g.list[space] = t
	}
	delete(g.ended, space)
	if g.watched == space {
		g.watched = ""
	}
	t.leaves, t.brief, t.ends = false, false, false
	t.users++
	t.used = at
	return nil
}

// Leave ends what Enter began.
func (g *Guests) Leave(at protocol.Instant, space string) {
	t := g.list[space]
	t.users--
	t.used = at
}

// makeRoom releases the guest that was not used for the longest time, if there are
// as many as there may be; one in which there is nothing goes first.
func (g *Guests) makeRoom(at protocol.Instant) bool {
	staying := g.staying()
	if !g.limits.Note(limits.Guests, len(staying) >= g.most) {
		return true
	}
	var oldest *guest
	for _, name := range staying {
		t := g.list[name]
		if t.users > 0 || t.known && !t.brief && at < t.used.Later(GuestStay) {
			continue
		}
		if oldest == nil || t.known == oldest.known && t.used < oldest.used || !t.known && oldest.known {
			oldest = t
		}
	}
	if oldest != nil {
		oldest.leaves = true
	}
	return oldest != nil
}

func (g *Guests) staying() []string {
	names := make([]string, 0, len(g.list))
	for _, name := range slices.Sorted(maps.Keys(g.list)) {
		if !g.list[name].leaves && name != g.gone {
			names = append(names, name)
		}
	}
	return names
}

// patience is until when requests for a space wait that is taken now. Where the
// core has been away for a while, they do not.
func (g *Guests) patience(at protocol.Instant) protocol.Instant {
	if !g.attached {
		at = min(at, g.apart)
	}
	return at.Later(GuestPatience)
}

// Standing says how current the copy of a guest space is.
type Standing struct {
	Current bool             // the node holds what the core showed, and hears of what is new
	Until   protocol.Instant // if not: a request waits for it until then, which may have passed
	Seen    uint64           // when it was current last, in milliseconds since 1970; zero: never
	// Coming is until when something may arrive that the core has had for long: a core
	// node shows what it has read of its streams, which is a little less.
	Coming protocol.Instant
}

// Standing says how current the copy of a guest space is; wall is the time in milliseconds since 1970.
func (g *Guests) Standing(at protocol.Instant, wall uint64, space string) Standing {
	t := g.list[space]
	s := Standing{Current: t.current, Until: t.until, Seen: t.seen(at, wall)}
	if space == g.gone {
		s.Seen = 0
	}
	if t.settled {
		s.Until, s.Coming = 0, t.since.Later(GuestLag)
	}
	return s
}

func (t *guest) seen(at protocol.Instant, wall uint64) uint64 {
	switch {
	case t.current:
		return wall
	case t.last != 0:
		return wall - min(wall, uint64(time.Duration(at-t.last).Milliseconds()))
	}
	return t.before
}

// Told takes note of what the edge half was told, after it. It reports whether a
// guest has become current, or is so no longer.
func (g *Guests) Told(at protocol.Instant, in protocol.EdgeInput) bool {
	switch in := in.(type) {
	case protocol.Carry:
		g.carried(at, in.Spaces)
	case protocol.LinkDown:
		g.part(at)
	case protocol.Replaced:
		if o, ok := g.sent[in.Feed]; ok {
			g.settle(in.Feed, outbox{in.Seq, o.released})
		}
		return false
	case protocol.Idle:
		if t := g.list[in.Space]; t != nil {
			t.known = true
		}
		return false
	case protocol.Persisted:
		g.wrote(in.Feed, in.Seq, in.Released)
		t := g.list[in.Space]
		if t != nil {
			t.known = true
		}
		if t == nil || len(t.lacks) == 0 || in.Seq < t.lacks[in.Feed] {
			return false
		}
		delete(t.lacks, in.Feed)
	default:
		return false
	}
	return g.look(at)
}

// wrote takes note of how far a feed goes that may be our own.
func (g *Guests) wrote(f protocol.Feed, head, released vclock.Seq) {
	if f.Origin.Node() == g.node && !slices.Contains(g.own, f.Space) {
		g.settle(f, outbox{head, max(released, g.sent[f].released)})
	}
}

// Released takes note of how far enough core stores hold a feed, as the edge half says.
func (g *Guests) Released(r protocol.FeedSeq) {
	if o, ok := g.sent[r.Feed]; ok {
		g.settle(r.Feed, outbox{o.head, r.Seq})
	}
}

func (g *Guests) settle(f protocol.Feed, o outbox) {
	g.sent[f] = o
	if o.head <= o.released {
		delete(g.sent, f)
	}
}

// adopt takes the spaces of which something is still to go up, as far as there is
// room, and gives them all.
func (g *Guests) adopt(at protocol.Instant) map[string]bool {
	if len(g.sent) == 0 {
		return nil
	}
	owed := make(map[string]bool, len(g.sent))
	for f := range g.sent {
		owed[f.Space] = true
	}
	room := g.most - len(g.list)
	for _, space := range slices.Sorted(maps.Keys(owed)) {
		if g.list[space] == nil && room > 0 {
			room--
			g.list[space] = &guest{brief: true, used: at, known: true, until: g.patience(at)}
		}
	}
	return owed
}

// carried takes note of what the machine takes from now on.
func (g *Guests) carried(at protocol.Instant, spaces []string) {
	for name, t := range g.list { // in any order: each for itself
		taken := slices.Contains(spaces, name)
		if taken == t.told {
			continue
		}
		t.told, t.shown, t.settled = taken, false, false
		t.until = g.patience(at)
		clear(t.lacks)
	}
}

// Note takes note of a fact of the edge half; it reports what Told does.
func (g *Guests) Note(at protocol.Instant, f protocol.Fact) bool {
	switch f := f.(type) {
	case protocol.AttachGranted:
		g.granted(f)
	case protocol.PartAnswered:
		g.answered(f.Behind, f.Unanswered)
	case protocol.AttachFailed, protocol.AttachmentLost:
		g.part(at)
	default:
		return false
	}
	return g.look(at)
}

func (g *Guests) part(at protocol.Instant) {
	if g.attached {
		g.attached, g.apart = false, at
	}
	g.next = 0
}

func (g *Guests) granted(f protocol.AttachGranted) {
	g.attached, g.next, g.unasked = true, 0, f.Unasked
	for _, t := range g.list { // in any order: each for itself
		t.lacks = make(map[protocol.Feed]vclock.Seq)
	}
	g.answered(f.Behind, f.Unanswered)
}

// answered takes what the core node has shown in one part of its answer.
func (g *Guests) answered(behind []protocol.FeedSeq, unanswered protocol.Unanswered) {
	for name, t := range g.list { // in any order: each for itself
		t.shown = t.told && !unanswered.Has(name) && !slices.Contains(g.unasked, name)
	}
	for _, b := range behind {
		if t := g.list[b.Space]; t != nil {
			t.lacks[b.Feed], t.known = b.Seq, true
		}
	}
}

// look finds out which guests are current.
func (g *Guests) look(at protocol.Instant) (news bool) {
	for _, t := range g.list { // in any order: each for itself
		now := g.attached && t.shown && len(t.lacks) == 0
		if now == t.current {
			continue
		}
		news = true
		t.current = now
		if now && !t.settled {
			t.settled, t.since = true, at
		} else if !now {
			t.last = max(at, 1)
		}
	}
	return news
}

// Turn gives what the machine is told if other spaces are to be carried, nil if
// not, and when to call again; zero: not before something happens.
func (g *Guests) Turn(at protocol.Instant) (*protocol.Carry, protocol.Instant) {
	wake, owed := protocol.Instant(0), g.adopt(at)
	for name, t := range g.list { // in any order: each for itself
		if due := g.due(t); t.users == 0 && !t.leaves && !owed[name] {
			t.leaves = at >= due
			if !t.leaves && (wake == 0 || due < wake) {
				wake = due
			}
		}
		if t.leaves && t.users == 0 && !t.told && !slices.Contains(g.given, name) {
			delete(g.list, name)
			g.left[name] = t
		}
	}
	want := g.staying()
	if slices.Equal(want, g.given) {
		return nil, wake
	}
	paced := g.pace - protocol.Instant(time.Duration(g.limits.Of(limits.GuestBurst, GuestBurst)-1)*GuestEvery)
	if due := max(g.next, paced); at < due {
		g.limits.Note(limits.GuestBurst, at >= g.next)
		if wake == 0 || due < wake {
			wake = due
		}
		return nil, wake
	}
	g.given, g.next, g.pace = want, at.Later(GuestGap), max(g.pace, at).Later(GuestEvery)
	return &protocol.Carry{Spaces: slices.Concat(g.own, want)}, wake
}

// stay is how long a guest stays that nobody uses. A space in which there is
// nothing is soon fetched again, and may be nothing but a wrong name.
func (g *Guests) stay(t *guest) time.Duration {
	if t.known {
		return g.idle
	}
	return min(g.idle, GuestStay)
}

// Take gives what is to be written down, by name, for [KeepGuests]: who came and
// went since the last call, and now and then when a space was current or used. To lose some
// of it costs a new fetch, or ends a visit a little earlier.
func (g *Guests) Take(at protocol.Instant, wall uint64) []GuestRecord {
	var list []GuestRecord
	for _, name := range slices.Sorted(maps.Keys(g.left)) {
		r := GuestRecord{Space: name}
		if t := g.left[name]; t.known {
			r = g.recordOf(name, t, at, wall)
		}
		r.Here = false
		if r.Ended() {
			g.ended[name] = r.Used
		}
		list = append(list, r)
	}
	clear(g.left)
	for _, name := range slices.Sorted(maps.Keys(g.list)) {
		t := g.list[name]
		r := g.recordOf(name, t, at, wall)
		moved := between(r.Seen, t.kept.Seen)
		same := moved < time.Second || t.current && t.kept.Seen != 0 && moved < GuestSeenEvery
		if t.brief || name == g.gone || t.kept.Here && same && between(r.Used, t.kept.Used) < min(GuestSeenEvery, g.idle/4) {
			continue
		}
		t.kept = r
		list = append(list, r)
	}
	return list
}

func (g *Guests) recordOf(name string, t *guest, at protocol.Instant, wall uint64) GuestRecord {
	r := GuestRecord{Space: name, Here: true, Seen: t.seen(at, wall), Used: wall}
	switch {
	case t.brief:
		r.Used = g.ended[name]
	case t.ends:
		r.Used = longAgo
	case t.users == t.passive:
		r.Used = max(wall-min(wall, uint64(time.Duration(at-t.used).Milliseconds())), longAgo)
	}
	return r
}

// between returns the time between two moments, which are in milliseconds.
func between(a, b uint64) time.Duration { return time.Duration(max(a, b)-min(a, b)) * time.Millisecond }
