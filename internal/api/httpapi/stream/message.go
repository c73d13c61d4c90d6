package stream

import (
	"bytes"
	"net/http"
	"strconv"
	"time"

	"github.com/causeway-sync/causeway/internal/api/httpapi/exchange"
	"github.com/causeway-sync/causeway/internal/api/httpapi/parse"
	"github.com/causeway-sync/causeway/internal/api/httpapi/problem"
	"github.com/causeway-sync/causeway/internal/format/rawjson"
	"github.com/causeway-sync/causeway/internal/session"
)

// streamMessage is a message of a client, as it was read.
type streamMessage struct {
	kind, ref      string
	space, session string
	since          session.Version
	wait           time.Duration
	target         string // of an edit or a redaction: the id of a message, or the name of a text
	text           bool   // target is a text
	body           []byte
	brief          bool
	mute           bool // a subscription without signals
	header         http.Header
}

const maxRefBytes = 64 // of what a client calls a request

// readStreamMessage reads a message strictly. Of a message that cannot be read
// what was read before the fault is returned.
func readStreamMessage(b []byte) (streamMessage, error) {
	var msg streamMessage
	err := parse.Object(b, msg.member)
	return msg, err
}

func (msg *streamMessage) member(rd parse.Reader, name string, v []byte) (err error) {
	switch name {
	case "type":
		msg.kind, err = rd.String(v, name)
	case "ref":
		if msg.ref, err = rd.String(v, name); len(msg.ref) > maxRefBytes {
			msg.ref, err = "", problem.New("too_large", "ref is longer than %d bytes", maxRefBytes).At(name).WithLimit(maxRefBytes)
		}
	case "space":
		if msg.space, err = rd.String(v, name); err == nil {
			err = parse.CheckName(msg.space, name)
		}
	case "session":
		if msg.session, err = rd.String(v, name); err == nil {
			err = parse.CheckSession(msg.session, name)
		}
	case "since":
		var token string
		if token, err = rd.String(v, name); err == nil {
			msg.since, err = parse.Version(token, name)
		}
	case "wait":
		msg.wait, err = rd.Duration(v, name)
	case "message", "text":
		if msg.target != "" {
			return problem.New("invalid_body", "either message or text").At(name)
		}
		msg.text = name == "text"
		msg.target, err = rd.String(v, name)
	case "body":
		msg.body = v
	case "brief":
		msg.brief, err = rd.Bool(v, name)
	case "signals":
		msg.mute, err = rd.Bool(v, name)
		msg.mute = !msg.mute
	case "key":
		err = msg.head(rd, parse.HeaderKey, name, v)
	case "actor":
		err = msg.head(rd, parse.HeaderActor, name, v)
	case "durability":
		err = msg.head(rd, parse.HeaderDurability, name, v)
	case "if_match":
		err = msg.head(rd, parse.HeaderIfMatch, name, v)
	default:
		err = parse.UnknownField(name)
	}
	return err
}

// head takes a member that stands for a header.
func (msg *streamMessage) head(rd parse.Reader, header, name string, v []byte) error {
	s, err := rd.String(v, name)
	if err != nil {
		return err
	}
	if msg.header == nil {
		msg.header = http.Header{}
	}
	msg.header[header] = []string{s}
	return nil
}

// acknowledge builds the answer to a message from the answer of its HTTP call. w is nil if there was no call.
func acknowledge(msg *streamMessage, w *exchange.Recorder) []byte {
	if w == nil {
		return append(answerHead("ack", msg.ref, msg.space, msg.session), '}')
	}
	text := bytes.TrimSpace(w.Body.Bytes())
	if w.Status >= http.StatusBadRequest {
		b := appendMember(answerHead("error", msg.ref, msg.space, msg.session), "status", strconv.Itoa(w.Status))
		if after, err := strconv.Atoi(w.Header().Get("Retry-After")); err == nil {
			b = appendMember(b, "retry_after", strconv.Itoa(after))
		}
		return append(appendMember(b, "problem", string(text)), '}')
	}
	b := appendMember(answerHead("ack", msg.ref, "", ""), "status", strconv.Itoa(w.Status))
	b = appendMember(b, "version", quoted(w.Header().Get(parse.HeaderVersion)))
	if w.Header().Get(parse.HeaderReplayed) != "" {
		b = appendMember(b, "replayed", "true")
	}
	if !msg.brief {
		b = append(append(b, `,"body":`...), text...)
	}
	return append(b, '}')
}

// failure makes the message that tells of an error.
func failure(ref, space, id string, err error) []byte {
	p := problem.From(err)
	b := appendMember(answerHead("error", ref, space, id), "status", strconv.Itoa(p.Status))
	if after := p.RetryAfter(); after > 0 {
		b = appendMember(b, "retry_after", strconv.Itoa(after))
	}
	return append(append(append(b, `,"problem":`...), p.JSON()...), '}')
}

// answerHead begins an answer; what is empty is left out.
func answerHead(kind, ref, space, id string) []byte {
	b := append(make([]byte, 0, 256), `{"type":"`...)
	b = append(append(b, kind...), '"')
	for _, m := range []struct{ name, value string }{{"ref", ref}, {"space", space}, {"session", id}} {
		if m.value != "" {
			b = appendMember(b, m.name, quoted(m.value))
		}
	}
	return b
}

// appendMember appends a member whose value is JSON.
func appendMember(b []byte, name, value string) []byte {
	b = append(append(b, `,"`...), name...)
	return append(append(b, `":`...), value...)
}

func quoted(s string) string { return string(rawjson.AppendString(nil, s)) }
