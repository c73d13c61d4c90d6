package telemetry

import (
	"encoding/binary"
	"math/rand/v2"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/causeway-sync/causeway/session"
)

// Kinds of spans.
const (
	internal = 1
	server   = 2
)

// records decides as the samplers of OpenTelemetry do, so that all nodes and programs with one ratio agree.
func (t *Tracer) records(trace string) bool {
	return binary.BigEndian.Uint64([]byte(trace[8:]))>>1 < t.below
}

func newID() string {
	return string(binary.BigEndian.AppendUint64(nil, rand.Uint64()|1)) // zero is none
}

// begin makes a message opentelemetry.proto.trace.v1.Span without its end.
func begin(name string, kind uint64, at place, parent string, from int64) []byte {
	s := field(field(make([]byte, 0, 384), 1, at.trace), 2, at.span)
	s = field(field(s, 4, parent), 5, name)
	return moment(number(s, 6, kind), 7, from)
}

// end gives a span away. One that finds no place in the queue is dropped.
func (t *Tracer) end(s []byte) {
	select {
	case t.queue <- moment(s, 8, t.Now()):
	default:
		t.dropped.Add(1)
	}
}

// about names the op: never what it says.
func about(s []byte, space string, c *session.Change) []byte {
	s = attribute(attribute(s, 9, "causeway.op", c.Dot), 9, "causeway.space", space)
	return conversation(attribute(s, 9, "causeway.change", c.Type), c.Session)
}

// conversation names the session as the conventions for generative AI have it.
func conversation(s []byte, id string) []byte {
	name, _ := session.NameOf(id)
	return attribute(s, 9, "gen_ai.conversation.id", name)
}

func link(s []byte, to place) []byte {
	return field(s, 13, string(field(field(nil, 1, to.trace), 2, to.span)))
}

// attribute appends a message KeyValue with a string, unless that is empty.
func attribute(b []byte, num protowire.Number, key, value string) []byte {
	if value == "" {
		return b
	}
	return field(b, num, string(field(field(nil, 1, key), 2, string(field(nil, 1, value)))))
}

// field appends a string, bytes or a message, unless it is empty.
func field(b []byte, num protowire.Number, v string) []byte {
	if v == "" {
		return b
	}
	return protowire.AppendString(protowire.AppendTag(b, num, protowire.BytesType), v)
}

func number(b []byte, num protowire.Number, v uint64) []byte {
	return protowire.AppendVarint(protowire.AppendTag(b, num, protowire.VarintType), v)
}

func moment(b []byte, num protowire.Number, at int64) []byte {
	return protowire.AppendFixed64(protowire.AppendTag(b, num, protowire.Fixed64Type), uint64(at))
}
