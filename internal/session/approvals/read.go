package approvals

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// Record is the approvals of a session. It reads ledgers and ops only as its methods need them.
type Record struct {
	src    *session.Source
	now    time.Time
	claims map[string]vclock.Dot // by name; imported ops keep their first names
}

// RecordOf returns the record of a session at a time. With the zero time, no deadline has passed.
func RecordOf(src *session.Source, now time.Time) *Record {
	return &Record{src: src, now: now, claims: map[string]vclock.Dot{}}
}

// keys returns the keys of ledgers of approvals that begin and end as given, among the session's records of one kind.
func (rec *Record) keys(kind byte, begin, end string) (keys []string, _ error) {
	src := rec.src
	if !src.Head.HasTools {
		return nil, nil
	}
	prefix := session.NamedKey(src.Space, src.Session, kind, begin)
	for e, err := range src.Reader.Scan(prefix, nil, false) {
		if err != nil {
			return nil, fmt.Errorf("scan approvals of session %s: %w", src.Session, err)
		}
		if key := begin + string(e.Key[len(prefix):]); session.IsApprovalKey(key) && strings.HasSuffix(key, end) {
			keys = append(keys, key)
		}
	}
	return keys, nil
}

func (rec *Record) ledger(key string) (session.Ledger, error) {
	return session.LedgerAt(rec.src.Reader, rec.src.Space, rec.src.Session, key)
}

// request is what the first claim of an approval says. It has no details, so the requests of a whole session take little memory.
type request struct {
	key, call, tool string
	rank            conflict.Rank
}

// requests returns a request for each approval whose key has an ending, among the records of one kind, the oldest first.
func (rec *Record) requests(kind byte, end string) (list []request, _ error) {
	keys, err := rec.keys(kind, "", end)
	if err != nil {
		return nil, err
	}
	for _, key := range keys {
		l, err := rec.ledger(key)
		if err != nil {
			return nil, err
		}
		for _, c := range l {
			if !c.Over.IsZero() {
				continue
			}
			op, _, err := session.OpAt(rec.src.Reader, rec.src.Space, c.Dot)
			if err != nil {
				return nil, err
			}
			claim, _ := op.Body.(session.Claim)
			list = append(list, request{key, strings.TrimPrefix(claim.Call, session.ApprovalCallPrefix), claim.Tool, session.RankOf(&op)})
		}
	}
	slices.SortFunc(list, func(a, b request) int { return a.rank.Compare(b.rank) })
	seen := map[[2]string]bool{}
	return slices.DeleteFunc(list, func(r request) bool { // several sites may have asked
		name := [2]string{r.key, r.call}
		repeats := seen[name]
		seen[name] = true
		return repeats
	}), nil
}

// read returns the approval of a call in a ledger, or nil.
func (rec *Record) read(key, call string) (*Approval, error) {
	list, err := rec.collect(key)
	at := slices.IndexFunc(list, func(a Approval) bool { return a.Call == call })
	if at < 0 {
		return nil, err
	}
	list[at].ExpireAt(rec.now)
	return &list[at], nil
}

// Query selects a page of a session's approvals.
type Query struct {
	Open  bool   // leave out the closed approvals
	After string // [Page.Next] of the page before
	Limit int    // 0: as many as the allowance has room for
	Now   time.Time
	// Allowance bounds the memory of the page, with its large values; it may be nil.
	Allowance *session.Allowance
}

// Page has approvals of a session, the oldest first.
type Page struct {
	Approvals []Approval `json:"approvals" doc:"the oldest first"`
	Next      string     `json:"next,omitempty" doc:"goes back in as after; absent at the end"`
}

// List returns a page of the approvals of a visible session.
func List(r session.Reader, space, id string, q Query) (Page, error) {
	m, err := session.ShownHead(r, space, id)
	if err != nil {
		return Page{}, err
	}
	rec, kind := RecordOf(&session.Source{Reader: r, Space: space, Session: id, Head: m}, q.Now), byte(session.RecTool)
	if q.Open {
		kind = session.RecAsking
	}
	requests, err := rec.requests(kind, "")
	if err == nil && q.After != "" {
		requests, err = rec.after(requests, q.After)
	}
	if err != nil {
		return Page{}, err
	}
	page, allowance := Page{Approvals: []Approval{}}, q.Allowance.Begin()
	for i, request := range requests {
		if allowance.Spent() || q.Limit > 0 && len(page.Approvals) == q.Limit {
			page.Next = requests[i-1].rank.Dot.String()
			break
		}
		a, err := rec.read(request.key, request.call)
		if err == nil && a != nil && (!q.Open || a.Status != Closed) {
			page.Approvals = append(page.Approvals, *a)
			err = allowance.Take(a.Size())
		}
		if err != nil {
			return Page{}, err
		}
	}
	return page, nil
}

// after returns the requests that follow the one that a [Page.Next] names.
func (rec *Record) after(requests []request, next string) ([]request, error) {
	src, known := rec.src, false
	dot, err := vclock.ParseDot(next)
	if err == nil {
		if _, known, err = session.ClaimAt(src.Reader, src.Space, src.Session, src.Head.Vector, dot); err != nil {
			return nil, err
		}
	}
	if !known {
		return nil, fmt.Errorf("after is %.60q, which names no approval at this node; read from the first page: %w", next, session.ErrInvalid)
	}
	op, _, err := session.OpAt(src.Reader, src.Space, dot)
	return slices.DeleteFunc(requests, func(r request) bool { return r.rank.Compare(session.RankOf(&op)) <= 0 }), err
}

// Written returns the approval that a command has written to, as it is stored now. ops are those of the command.
func Written(r session.Reader, space, id string, do *session.RecordApproval, ops []session.Op) (*Approval, error) {
	m, err := session.ShownHead(r, space, id)
	if err != nil {
		return nil, err
	}
	rec := RecordOf(&session.Source{Reader: r, Space: space, Session: id, Head: m}, time.Time{})
	for i := range ops {
		if claim, ok := ops[i].Body.(session.Claim); ok {
			a, err := rec.read(claim.Key, do.Call)
			if a != nil || err != nil {
				return a, err
			}
		}
	}
	return rec.Require(session.ApprovalName{Call: do.Call, Message: do.Message})
}

// Open yields the approvals that are not closed, the oldest first. It reads the details of one at a time.
func (rec *Record) Open() iter.Seq2[*Approval, error] {
	return func(yield func(*Approval, error) bool) {
		requests, err := rec.requests(session.RecAsking, "")
		for i := 0; i < len(requests) && err == nil; i++ {
			var a *Approval
			a, err = rec.read(requests[i].key, requests[i].call)
			if a != nil && a.Status != Closed && !yield(a, nil) {
				return
			}
		}
		if err != nil {
			yield(nil, err)
		}
	}
}

// HasOpen reports whether an approval that is not closed passes a test.
func (rec *Record) HasOpen(test func(*Approval) bool) (bool, error) {
	for a, err := range rec.Open() {
		if err != nil || test(a) {
			return err == nil, err
		}
	}
	return false, nil
}

// Find returns the approval of a call, or nil. Without a message it takes the latest open one, or else the latest one.
func (rec *Record) Find(call, message string) (*Approval, error) {
	if message != "" {
		return rec.Of(call, message)
	}
	if a, err := rec.FindOpen(call); a != nil || err != nil {
		return a, err
	}
	return rec.latest(session.RecTool, session.ApprovalKey("", call), func(r request) bool { return r.call == call }, nil)
}

// Require is [Record.Find], but returns [session.ErrNoApproval] in place of nil.
func (rec *Record) Require(name session.ApprovalName) (*Approval, error) {
	a, err := rec.Find(name.Call, name.Message)
	if a == nil && err == nil {
		err = fmt.Errorf("call %.140q: %w", name.Call, session.ErrNoApproval)
		if name.Message != "" {
			err = fmt.Errorf("in message %.140q, %w", name.Message, err)
		}
	}
	return a, err
}

// Of returns the approval of a call that belongs to this message, or nil. The empty message is that of a session without messages.
func (rec *Record) Of(call, message string) (*Approval, error) {
	return rec.read(session.ApprovalKey(message, call), call)
}

// FindOpen returns the latest open approval of a call, or nil.
func (rec *Record) FindOpen(call string) (*Approval, error) {
	isOpen := func(a *Approval) bool { return a.Status != Closed }
	return rec.latest(session.RecAsking, session.ApprovalKey("", call), func(r request) bool { return r.call == call }, isOpen)
}

// FindByArguments returns the latest approval that [Approval.IsAbout] a call with these arguments, or nil.
func (rec *Record) FindByArguments(tool string, arguments []byte) (*Approval, error) {
	isAbout := func(a *Approval) bool { return a.IsAbout(tool, arguments) }
	return rec.latest(session.RecTool, "", func(r request) bool { return r.tool == tool }, isAbout)
}

// latest returns the latest approval that passes both tests, or nil. kind and end are those of [Record.requests], and
// the second test may be nil.
func (rec *Record) latest(kind byte, end string, asks func(request) bool, test func(*Approval) bool) (*Approval, error) {
	requests, err := rec.requests(kind, end)
	for _, r := range slices.Backward(requests) {
		if !asks(r) {
			continue
		}
		if a, err := rec.read(r.key, r.call); err != nil || a != nil && (test == nil || test(a)) {
			return a, err
		}
	}
	return nil, err
}

// NoteClaim returns the claim that a note of an approval takes over.
func (rec *Record) NoteClaim(a *Approval) vclock.Dot { return rec.claims[a.request] }

// LastClaim returns the claim of the latest step of an approval that the record has returned. The next step takes it over.
func (rec *Record) LastClaim(a *Approval) vclock.Dot { return rec.claims[a.last] }

// HasMessage reports whether an approval belongs to the message with this id.
func (rec *Record) HasMessage(id string) (bool, error) {
	keys, err := rec.keys(session.RecTool, id+":0", "")
	return slices.ContainsFunc(keys, func(key string) bool { return session.CallerOf(key) == id }), err
}

// Wrote reports whether an op directly follows a request in its feed, as the label does that the request sets.
func (rec *Record) Wrote(op vclock.Dot) (bool, error) {
	op.Seq--
	keys, err := rec.keys(session.RecTool, "", "")
	for _, key := range keys {
		l, err := rec.ledger(key)
		if err != nil || slices.ContainsFunc(l, func(c session.StoredClaim) bool { return c.Over.IsZero() && slices.Contains(c.Done, op) }) {
			return err == nil, err
		}
	}
	return false, err
}

// collect returns the approvals in a ledger, the oldest first.
func (rec *Record) collect(key string) ([]Approval, error) {
	l, err := rec.ledger(key)
	if len(l) == 0 {
		return nil, err
	}
	var dots []vclock.Dot
	for _, c := range l {
		dots = append(append(dots, c.Dot), c.Done...)
	}
	slices.SortFunc(dots, vclock.Dot.Compare)
	ops, names := make([]session.Op, len(dots)), map[string]string{}
	for i, dot := range dots {
		op, _, err := session.OpAt(rec.src.Reader, rec.src.Space, dot)
		if err == nil {
			ops[i], err = rec.src.Remains(op)
		}
		if err != nil {
			return nil, err
		}
		name := session.SaidBy(&op).Op
		names[dot.String()], rec.claims[name] = name, dot
	}
	slices.SortFunc(ops, func(a, b session.Op) int { return session.RankOf(&a).Compare(session.RankOf(&b)) })
	changes := make([]session.CopiedChange, len(ops))
	for i := range ops {
		tool := cmp.Or(session.ChangeOf(&ops[i]).Tool, &session.ToolChange{})
		tool.Over, tool.Claim = names[tool.Over], names[tool.Claim]
		changes[i] = session.CopiedChange{Said: session.SaidBy(&ops[i]), Tool: tool}
	}
	return InCopy(changes), nil
}
