package parse

import (
	"time"

	"github.com/causeway-sync/causeway/internal/api/httpapi/problem"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/live"
)

// Signal reads a signal, or the next words of a streamed message.
func Signal(b []byte) (live.Signal, error) {
	s := live.Signal{At: live.AtEnd}
	words := false
	err := Object(b, func(rd Reader, name string, v []byte) (err error) {
		switch name {
		case "kind":
			if s.Kind, err = rd.String(v, name); err == nil {
				err = checkKind(s.Kind)
			}
		case "from":
			if s.From, err = rd.String(v, name); len(s.From) > session.MaxActorBytes {
				err = problem.New("too_large", "from is %d bytes", len(s.From)).At(name).WithLimit(session.MaxActorBytes)
			}
		case "data":
			if s.Data, err = rd.Value(v, name); len(s.Data) > protocol.MaxSignalDataBytes {
				err = problem.New("too_large", "data is %d bytes", len(s.Data)).At(name).WithLimit(protocol.MaxSignalDataBytes)
			}
		case "ttl":
			if s.TTL, err = rd.Duration(v, name); err == nil {
				s.TTL = min(s.TTL, protocol.MaxSignalTTL).Truncate(time.Millisecond)
			}
		case "stream":
			if s.Stream, err = rd.String(v, name); err == nil {
				err = checkMessageID(s.Stream, name)
			}
		case "delta":
			words = true
			if s.Text, err = anyText(v, name); len(s.Text) > session.MaxMessageBytes {
				err = problem.New("message_too_large", "delta is %d bytes", len(s.Text)).At(name).WithLimit(session.MaxMessageBytes)
			}
		case "at":
			words = true
			s.At, err = codePoints(v, name)
		case "ended":
			s.Ended, err = rd.Bool(v, name)
		default:
			err = UnknownField(name)
		}
		return err
	})
	if err != nil {
		return s, err
	}
	return s, finishSignal(&s, words)
}

func checkKind(kind string) error {
	if err := CheckName(kind, "kind"); err != nil {
		return err
	}
	if len(kind) > protocol.MaxSignalKindBytes {
		return problem.New("bad_name", "kind is %d bytes", len(kind)).At("kind").WithLimit(protocol.MaxSignalKindBytes)
	}
	return nil
}

// finishSignal refuses what does not go together.
func finishSignal(s *live.Signal, words bool) error {
	switch {
	case s.Stream == "" && (s.Kind == "" || s.Kind == protocol.SignalStream):
		return problem.New("invalid_body", "kind or stream is missing").At("kind")
	case s.Stream == "" && words:
		return problem.New("invalid_body", "delta and at go with stream").At("stream")
	case s.Stream == "":
		s.At = 0
	case s.Kind != "" && s.Kind != protocol.SignalStream:
		return problem.New("invalid_body", "either kind or stream").At("kind")
	case s.TTL > 0 || s.Data != nil:
		return problem.New("invalid_body", "data and ttl do not go with stream").At("stream")
	default:
		s.Kind = protocol.SignalStream
	}
	return nil
}
