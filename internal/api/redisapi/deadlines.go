package redisapi

import (
	"math"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/timesync"
)

// Most keys are alone in their session, and the session's deadline is theirs. Where keys share a session, the
// session lasts as long as its longest key, and a key that ends earlier has its own deadline in its part. Such a
// key is hidden from its deadline on. Its data is removed when the key is written again, or with the session.
//
// While the clocks disagree, a string, hash or set always has its own deadline, which [timesync.Deadline] judges.
//
// Deadlines are milliseconds since 1970.

// never is the deadline of a key that has none.
const never int64 = math.MaxInt64

// conversation is the part that has the deadline of the session's messages, whichever key shows them.
const conversation = service.RedisMessages

// farthest is the longest time to a session's deadline. A time.Duration holds little more.
const farthest = 200 * 365 * 24 * time.Hour

// ownEnd returns when the part's own deadline comes, or 0 if it has none. p may be nil.
func (t *txn) ownEnd(p *part) int64 { return p.deadline().End(t.now, t.doubt) }

// lapsed reports whether the part's own deadline has come.
func (t *txn) lapsed(p *part) bool {
	return p != nil && p.Until != 0 && (p.Lapsed == p.Until || t.ownEnd(p) <= t.now.UnixMilli())
}

// end returns the deadline of the session.
func (h *held) end() int64 {
	if h.expires == nil {
		return never
	}
	return h.expires.UnixMilli()
}

// deadline returns the deadline of a part.
func (t *txn) deadline(h *held, name string) int64 {
	switch own := t.ownEnd(h.parts[name]); {
	case own == 0:
		return h.end()
	case h.unsure > 0 && !h.idle:
		return own
	default:
		return min(own, h.end())
	}
}

// holder returns the part that has the deadline of a key which exists.
func (t *txn) holder(h *held, at place) string {
	if t.valueKind(h.parts[at.part]) == kindNone {
		return conversation
	}
	return at.part
}

// deadlineOf returns the deadline of a key that exists.
func (t *txn) deadlineOf(h *held, at place) int64 { return t.deadline(h, t.holder(h, at)) }

// deadlines returns the deadlines of all that is alive in a session, by part. What other clients
// wrote to the session belongs to its conversation.
func (t *txn) deadlines(h *held) (map[string]int64, error) {
	all := map[string]int64{}
	for name, p := range h.parts {
		if t.valueKind(p) != kindNone {
			all[name] = t.deadline(h, name)
		}
	}
	some, err := t.hasList(h)
	if some || (h.others || h.awaited) && !t.lapsed(h.parts[conversation]) {
		all[conversation] = t.deadline(h, conversation)
	}
	return all, err
}

// may returns why the client may not give a command to a session, or nil.
func (t *txn) may(h *held, do session.Action) error {
	return service.Permit(t.who, service.Write{Command: &session.Command{Space: t.space, Session: h.id, Do: do}})
}

// mayExpire returns why the client may not give a deadline to a session or to its messages, or nil. The deadline
// of a string, hash or set needs no such right, because it can be stored in the key's part.
func (t *txn) mayExpire(h *held) error { return t.may(h, session.SetExpiry{In: time.Second}) }

// expire sets the deadline of a key that exists. A deadline that has come deletes the key.
func (t *txn) expire(key []byte, until int64) error {
	at := placeOf(string(key))
	h, err := t.hold(at.session)
	if err != nil {
		return err
	}
	if until <= t.now.UnixMilli() {
		_, err := del(t, [][]byte{key})
		return err
	}
	holder := t.holder(h, at)
	ofMessages := until != never && holder == conversation
	if ofMessages {
		until = t.byLaterClock(until) // messages get their time by both clocks
	}
	old := t.deadline(h, holder)
	if old != never {
		t.noteRenewal(key, h.parts[holder])
	}
	if old == until {
		return nil
	}
	if ofMessages {
		if err := t.mayExpire(h); err != nil {
			t.noteRefusal(at.session, err)
			return err
		}
	}
	return t.settle(at.session, holder, until)
}

// byLaterClock returns a deadline as the later of the node's clocks counts it.
func (t *txn) byLaterClock(until int64) int64 {
	return until + min(t.doubt.Milliseconds(), max(never-1-until, 0))
}

// settle gives one part a deadline, if a part is named, and leaves all other parts of the session theirs.
func (t *txn) settle(name, part string, until int64) error {
	h, err := t.hold(name)
	if err != nil {
		return err
	}
	want, err := t.deadlines(h)
	if err != nil {
		return err
	}
	if part != "" {
		want[part] = until
	}
	_, talks := want[conversation]
	first, last := never, int64(0)
	for member, at := range want {
		if talks && member != conversation {
			at = t.byLaterClock(at) // the session outlasts the key by both clocks
		}
		first, last = min(first, at), max(last, at)
	}
	if last > t.now.Add(farthest).UnixMilli() {
		last = never
	}
	// With doubt, a session of keys gets a span instead of a date. The sweep sees that span pass, whichever clock is right.
	asSpan := t.doubt > 0 && !talks && last != never
	inParts := first != never && (h.lasting() || t.mayExpire(h) != nil) // the deadlines cannot become the session's
	switch {
	case inParts && !talks && !h.idle && last > h.end(): // the session must not end before its keys
		if err := t.write(name, session.SetExpiry{Never: true}, func(*held) {}); err != nil {
			return err
		}
		if h, err = t.hold(name); err != nil {
			return err
		}
	case h.idle && talks && part != conversation, inParts:
		// The session keeps its idle time, or a deadline that this client could not give to the other parts.
		want = (map[string]int64{})
		if part != "" {
			want[part] = until
		}
	case last != h.end() || asSpan:
		do := session.SetExpiry{Never: true}
		if last != never {
			do = session.SetExpiry{At: time.UnixMilli(last)}
		}
		if asSpan {
			do = session.SetExpiry{In: time.Duration(last-t.now.UnixMilli()) * time.Millisecond}
		}
		if last != never && !talks {
			if do.OfKeys, err = t.ofKeys(h); err != nil {
				return err
			}
		}
		if err := t.write(name, do, func(*held) {}); err != nil {
			return err
		}
		if h, err = t.hold(name); err != nil {
			return err
		}
	}
	return t.writeUntils(name, h, want, part)
}

// newDeadline returns what is stored of a deadline that a command gives to a part. A date is the same by both clocks, and
// messages have got their time by both already.
func (t *txn) newDeadline(member string, until int64) timesync.Deadline {
	if t.doubt == 0 || until == t.dated || member == conversation {
		return timesync.Deadline{At: until}
	}
	return timesync.Deadline{At: until, Set: t.now.UnixMilli(), Doubt: t.doubt.Milliseconds()}
}

// writeUntils stores those of the deadlines that may come before the session's, and removes the others from their parts. The
// deadline of the part named given is a new one.
func (t *txn) writeUntils(name string, h *held, want map[string]int64, given string) error {
	patch, changed := map[string]any{}, map[string]timesync.Deadline{}
	for member, until := range want {
		if until == never || until >= h.end() && !h.idle && h.unsure == 0 {
			until = 0
		}
		p, d := h.parts[member], timesync.Deadline{At: until}
		if t.ownEnd(p) == until {
			continue
		}
		if member == given && until != 0 {
			d = t.newDeadline(member, until)
		}
		changed[member] = d
		patch[member] = deadlinePatch(p, d)
		if member == conversation && until == 0 {
			patch[member] = nil
		}
	}
	if len(patch) == 0 {
		return nil
	}
	return t.write(name, session.PatchContext{Patch: encode(map[string]any{root: patch})}, func(h *held) {
		for member, d := range changed {
			key := ""
			if p := h.parts[member]; p != nil {
				key = p.Key
			}
			p := h.change(member, key)
			p.Until, p.Doubted = d.At, timesync.Deadline{}
			if d.Doubt > 0 {
				p.Doubted = d
			}
			if member == conversation && d.At == 0 {
				delete(h.parts, member)
			}
		}
	})
}

// deadlinePatch returns the patch that gives a part its own deadline, or none if d is zero. p may be nil.
func deadlinePatch(p *part, d timesync.Deadline) map[string]any {
	patch := map[string]any{"until": nil}
	if d.At != 0 {
		patch["until"] = tally(d.At)
	}
	if d.Doubt > 0 {
		patch["doubt"] = []any{tally(d.At), tally(d.Set), tally(d.Doubt)}
	} else if p != nil && p.Doubted.Doubt > 0 {
		patch["doubt"] = nil
	}
	return patch
}

// ready prepares a key for a push that may create its list: the list begins without the messages and the
// deadline of an earlier one.
func (t *txn) ready(key []byte) error {
	at := placeOf(string(key))
	h, err := t.hold(at.session)
	if err != nil || !h.there || t.valueKind(h.parts[at.part]) != kindNone {
		return err
	}
	if p := h.parts[at.part]; p != nil && p.Until != 0 {
		if err := t.wipe(at.session, at.part); err != nil {
			return err
		}
	}
	if some, err := t.hasList(h); err != nil || some {
		return err
	}
	if awaits, err := t.awaitsConversation(h); (awaits || h.messages > 0) && len(h.parts) == 0 || err != nil { // its expiry stays
		return err
	}
	if err := t.endList(at.session, at.part); err != nil {
		return err
	}
	if h, err = t.hold(at.session); err != nil || h.expires == nil || h.others || h.idle {
		return err
	}
	if some, err := t.hasList(h); err != nil || some { // written over HTTP after the deadline of the last list
		return err
	}
	return t.settle(at.session, conversation, never)
}

// readyValue prepares a key that does not exist for a string, hash or set: the key begins without
// the value and the deadline of an earlier one.
func (t *txn) readyValue(key []byte) error {
	at := placeOf(string(key))
	h, err := t.hold(at.session)
	if err != nil || !h.there {
		return err
	}
	some, err := t.hasList(h)
	if err != nil {
		return err
	}
	awaits, err := t.awaitsConversation(h)
	if awaits && !some { // the session must outlast the key
		err = t.write(at.session, session.PatchContext{Patch: encode(map[string]any{root: map[string]any{awaited: map[string]any{"apart": true}}})}, nil)
	}
	if err != nil {
		return err
	}
	p := h.parts[at.part]
	if p != nil && (p.Until != 0 || p.List) {
		if err := t.wipe(at.session, at.part); err != nil {
			return err
		}
		p = nil
	}
	if (some || awaits) && (p == nil || !p.Apart) {
		err = t.patch(key, map[string]any{"apart": true}, func(p *part) { p.Apart = true })
	}
	if err != nil || h.expires == nil || h.idle {
		return err
	}
	return t.settle(at.session, at.part, never)
}

// moment returns the time that a number means: seconds or milliseconds, from now or since 1970.
// word is the option of SET that says which.
func (t *txn) moment(n int64, word string) (int64, error) {
	if !strings.HasPrefix(word, "P") {
		if n > math.MaxInt64/1000 || n < math.MinInt64/1000 {
			return 0, errExpire
		}
		n *= 1000
	}
	if !strings.HasSuffix(word, "AT") {
		if n > math.MaxInt64-t.now.UnixMilli() {
			return 0, errExpire
		}
		return min(n+t.now.UnixMilli(), never-1), nil
	}
	t.dated = min(n, never-1)
	return t.dated, nil
}

// keyDeadline returns the deadline of a key, and whether the key exists.
func (t *txn) keyDeadline(key []byte) (until int64, there bool, err error) {
	kind, h, err := t.kind(key)
	if err != nil || kind == kindNone {
		return 0, false, err
	}
	return t.deadlineOf(h, placeOf(string(key))), true, nil
}

// ttl makes TTL and PTTL.
func ttl(unit time.Duration) command {
	return func(t *txn, args [][]byte) (any, error) { return t.timeLeft(args[0], t.now.UnixMilli(), unit) }
}

// expireTime makes EXPIRETIME and PEXPIRETIME.
func expireTime(unit time.Duration) command {
	return func(t *txn, args [][]byte) (any, error) { return t.timeLeft(args[0], 0, unit) }
}

// timeLeft is the reply that gives the time from a moment to the deadline of a key.
func (t *txn) timeLeft(key []byte, from int64, unit time.Duration) (any, error) {
	until, there, err := t.keyDeadline(key)
	switch {
	case !there:
		return -2, err
	case until == never:
		return -1, nil
	}
	left, ms := until-from, unit.Milliseconds()
	return left/ms + (left%ms+ms/2)/ms, nil
}

// expire makes EXPIRE and its kin; word is the option of SET that means the same.
func expire(word string) command {
	return func(t *txn, args [][]byte) (any, error) {
		asked := map[string]bool{}
		for _, option := range args[2:] {
			name := strings.ToUpper(string(option))
			asked[name] = true
			if name != "NX" && name != "XX" && name != "GT" && name != "LT" {
				return nil, redisError("ERR Unsupported option " + string(option))
			}
		}
		if asked["NX"] && len(asked) > 1 {
			return nil, redisError("ERR NX and XX, GT or LT options at the same time are not compatible")
		}
		if asked["GT"] && asked["LT"] {
			return nil, redisError("ERR GT and LT options at the same time are not compatible")
		}
		until, err := integer(args[1])
		if err == nil {
			until, err = t.moment(until, word)
		}
		if err != nil {
			return nil, err
		}
		old, there, err := t.keyDeadline(args[0])
		if !there || asked["NX"] && old != never || asked["XX"] && old == never || asked["GT"] && until <= old || asked["LT"] && until >= old {
			return 0, err
		}
		return 1, t.expire(args[0], until)
	}
}

func persist(t *txn, args [][]byte) (any, error) {
	until, there, err := t.keyDeadline(args[0])
	if !there || until == never {
		return 0, err
	}
	return 1, t.expire(args[0], never)
}
