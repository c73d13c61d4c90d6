package listing

import (
	"cmp"
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"iter"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// place is the position of a session in the list: by latest activity, newest first, then by name; or by name alone.
type place struct {
	Updated clocksync.Stamp
	Session string
	Head    *session.Head
	named   bool
	held    vclock.Vector   // of the space when the first page was read; by name: only what came since
	short   session.Version // the same, as it is in the token
}

func (p place) Compare(q place) int {
	return cmp.Or(q.Updated.Compare(p.Updated), cmp.Compare(p.Session, q.Session))
}

// front reports whether the place is the zero one, before all sessions.
func (p place) front() bool { return p.Session == "" && p.Updated.Wall == 0 }

func (p place) behind(q place) bool { return q.front() || p.Compare(q) > 0 }

// First bytes of page tokens. A token of an earlier release is only a time and a name, and no time begins with these bytes for thousands of years.
const (
	tokenActivity = 0xfe
	tokenName     = 0xff
)

func (p place) token() string {
	b := []byte{tokenName}
	if !p.named {
		b = binary.BigEndian.AppendUint64([]byte{tokenActivity}, p.mark().at)
	}
	b = session.PackText(b, p.Session)
	if !p.held.IsEmpty() {
		b = p.short.Beyond.AppendBinary(b)
	}
	if p.short.Short() {
		b = append(b, p.short.Checkpoint[:]...)
	}
	return base64.RawURLEncoding.EncodeToString(b)
}

var errToken = fmt.Errorf("token of a page: %w", session.ErrInvalid)

// hold notes what the replica holds of the space.
func (p *place) hold(r session.Reader, space string, held vclock.Vector) (err error) {
	if p.held, p.short = held, (session.Version{Beyond: held}); held.Len() >= session.WideVersion {
		p.short, err = session.CheckpointsOf(r, space).Shorten("", held)
	}
	for !fitsToken(p.short.Beyond) {
		dots := session.DotsOf(p.short.Beyond)
		p.short.Beyond = vclock.Of(dots[:min(len(dots)*7/8, vclock.MaxWidth)]...)
	}
	return err
}

// maxTokenVector bounds the encoded origins in a token, so that the token fits into an address of 80 KiB.
const maxTokenVector = 59 << 10

// fitsToken reports whether a token with these origins can be sent back to a node of any release. If not, the token leaves
// some out. Their sessions then count as moved, and are listed again at the end, so none is missed.
func fitsToken(v vclock.Vector) bool {
	return v.Len() < session.WideVersion || v.Len() <= vclock.MaxWidth && len(v.AppendBinary(nil)) <= maxTokenVector
}

// ParsePlace decodes the token of a page.
func ParsePlace(r session.Reader, space, token string) (place, error) {
	if token == "" {
		return place{}, nil
	}
	b, err := base64.RawURLEncoding.DecodeString(token)
	if err != nil || len(b) < 2 {
		return place{}, errToken
	}
	p := session.Unpacker{Rest: b[1:]}
	at := place{named: b[0] == tokenName}
	switch {
	case b[0] == tokenActivity && len(b) > 9:
		at.Updated, p.Rest = stampAt(b[1:]), b[9:]
	case at.named:
	case len(b) < 9 || !session.ValidName(string(b[8:])):
		return place{}, errToken
	default:
		return place{Updated: stampAt(b), Session: string(b[8:])}, nil
	}
	at.Session = p.Text()
	if p.Err == nil && len(p.Rest) > 0 {
		at.short.Beyond, p.Rest, p.Err = vclock.Decode(p.Rest)
	}
	if len(p.Rest) == len(at.short.Checkpoint) {
		at.short.Checkpoint, p.Rest = session.CheckpointID(p.Rest), nil
	}
	if p.Err != nil || len(p.Rest) > 0 || !session.ValidName(at.Session) && !(at.named && at.Session == "") {
		return place{}, errToken
	}
	at.held, err = at.short.Vector(r, space)
	return at, err
}

func stampAt(b []byte) clocksync.Stamp {
	n := binary.BigEndian.Uint64(b)
	return clocksync.Stamp{Wall: n >> 16, Logical: uint16(n)}
}

// buckets yields the sorted sessions of each activity bucket, starting with the bucket of after. No scan is open during a yield. The
// sessions in t come first, in smaller batches; t may be nil.
func buckets(r session.Reader, space string, t *Recent, after place) iter.Seq2[[]place, error] {
	return func(yield func([]place, error) bool) {
		var from []byte
		if !after.front() {
			from = session.ActivityKey(space, session.BucketOf(after.Updated), "")
		}
		var floor *mark // what stands before it has been yielded
		if t != nil && t.filled && (from == nil || after.mark().before(t.floor)) {
			if !t.front(r, space, yield) {
				return
			}
			floor, from = &t.floor, session.ActivityKey(space, t.floor.bucket(), "")
		}
		for {
			bucket, next, err := bucketAt(r, space, from)
			if err != nil {
				yield(nil, err)
				return
			}
			for floor != nil && len(bucket) > 0 && bucket[0].mark().before(*floor) {
				bucket = bucket[1:]
			}
			if len(bucket) > 0 && !yield(bucket, nil) {
				return
			}
			if next == nil {
				return
			}
			from = next
		}
	}
}

// bucketAt reads the first bucket from a key on, and the key where the next
// one begins, nil if there is none.
func bucketAt(r session.Reader, space string, from []byte) (bucket []place, next []byte, err error) {
	var first uint64
	var names []string
	for e, err := range r.Scan(session.ActivityPrefix(space), from, false) {
		if err != nil {
			return nil, nil, fmt.Errorf("scan activity: %w", err)
		}
		n, sessionID, err := session.ParseActivityKey(space, e.Key)
		if err != nil {
			return nil, nil, err
		}
		if len(names) == 0 {
			first = n
		}
		if n != first {
			next = e.Key
			break
		}
		names = append(names, sessionID)
	}
	for _, name := range names {
		m, err := session.HeadAt(r, space, name)
		if err != nil {
			return nil, nil, err
		}
		if m == nil || !m.Visible() {
			return nil, nil, session.MissingError(session.HeadKey(space, name))
		}
		bucket = append(bucket, place{Updated: m.Active(), Session: name, Head: m})
	}
	slices.SortFunc(bucket, place.Compare)
	return bucket, next, nil
}

// CutLabel splits "key=value" at the first equals sign.
func CutLabel(s string) (key, value string) {
	key, value, _ = strings.Cut(s, "=")
	return key, value
}

// LastActive returns the time of the last write to a space at this node, in milliseconds since 1970 and up to 16 s early. It returns
// zero if no session is visible.
func LastActive(r session.Reader, space string) (uint64, error) {
	for e, err := range r.Scan(session.ActivityPrefix(space), nil, false) {
		if err != nil {
			return 0, fmt.Errorf("scan activity: %w", err)
		}
		bucket, _, err := session.ParseActivityKey(space, e.Key)
		return (bucket - 1) * session.BucketMillis, err
	}
	return 0, nil
}
