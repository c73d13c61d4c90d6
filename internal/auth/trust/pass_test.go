package trust_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/peers"
	"github.com/causeway-sync/causeway/vclock"
)

const partitions = 4

// feed is the subject of an edge's frames in a space.
func feed(space string) string {
	return protocol.OpSubject(protocol.Feed{Space: space, Origin: "till-7~abc"}, partitions)
}

func encode(t *testing.T, m protocol.Message) []byte {
	t.Helper()
	data, err := protocol.AppendMessage(nil, m)
	if err != nil {
		t.Fatal(err)
	}
	return data
}

func attach(node string, everything bool, spaces ...protocol.SpaceHeads) protocol.Attach {
	return protocol.Attach{Request: 1, Node: node, Instance: "i", Cluster: "acme", Everything: everything, Spaces: spaces}
}

// TestPass has till-7, which writes store-42 and reads customers-eu, say all that nodes say.
func TestPass(t *testing.T) {
	t.Parallel()
	frame := func(space string) trust.Message {
		id := protocol.Token(space) + "/till-7~abc/1-1/0/0"
		return trust.Message{Subject: feed(space), Header: map[string][]string{trust.HeaderID: {id}, trust.HeaderExpected: {"0"}}}
	}
	say := func(subject string, m protocol.Message) trust.Message {
		return trust.Message{Subject: subject, Data: encode(t, m)}
	}
	last := func(subject string) trust.Message {
		return trust.Message{Subject: trust.LastSubject, Data: []byte(subject)}
	}
	in := func(reply string, m trust.Message) trust.Message {
		m.Reply = reply
		return m
	}
	op := func(space string) protocol.Feed { return protocol.Feed{Space: space, Origin: "till-7~abc"} }
	otherID, noID := frame("store-42"), frame("store-42")
	otherID.Header[trust.HeaderID] = []string{"store-43/till-7~abc/1-1/0/0"}
	noID.Header = nil
	core := "cw.ask.core-1"
	for name, c := range map[string]struct {
		m    trust.Message
		to   string // where it is published
		want error
	}{
		"frame":                             {frame("store-42"), feed("store-42"), nil},
		"frame of a space that it reads":    {frame("customers-eu"), "", trust.ErrSpace},
		"frame of another space":            {frame("store-43"), "", trust.ErrSpace},
		"frame with the id of another one":  {otherID, "", trust.ErrForbidden},
		"frame without an id":               {noID, "", trust.ErrForbidden},
		"answer to itself":                  {in("_INBOX.till-7.x.1", frame("store-42")), feed("store-42"), nil},
		"answer to another node":            {in("_INBOX.till-8.x", frame("store-42")), "", trust.ErrForbidden},
		"answer to a node of a longer name": {in("_INBOX.till-71.x", frame("store-42")), "", trust.ErrForbidden},
		"answer as a delivery":              {in("cw.dlv.till-8", frame("store-42")), "", trust.ErrForbidden},
		"answer into a stream":              {in(feed("store-43"), frame("store-42")), "", trust.ErrForbidden},
		"last frame":                        {last(feed("customers-eu")), "$JS.API.STREAM.MSG.GET." + protocol.StreamName(protocol.Partition("customers-eu", partitions)), nil},
		"last frame of another space":       {last(feed("store-43")), "", trust.ErrSpace},
		"last frame of everything":          {last("cw.op.1.>"), "", protocol.ErrMalformed},
		"JetStream":                         {trust.Message{Subject: "$JS.API.STREAM.DELETE.CW_OPS_1"}, "", protocol.ErrMalformed},
		"a message to JetStream":            {say("$JS.API.STREAM.DELETE.CW_OPS_1", protocol.Credit{Attachment: 1, N: 1}), "", trust.ErrForbidden},

		"attach":                               {say(core, attach("till-7", false, protocol.SpaceHeads{Space: "customers-eu"}, protocol.SpaceHeads{Space: "store-42"})), core, nil},
		"attach as another node":               {say(core, attach("till-8", false)), "", trust.ErrForbidden},
		"attach to another space":              {say(core, attach("till-7", false, protocol.SpaceHeads{Space: "store-43"})), "", trust.ErrSpace},
		"attach to everything":                 {say(core, attach("till-7", true)), "", trust.ErrSpace},
		"attach as a delivery":                 {say("cw.dlv.till-8", attach("till-7", false)), "", trust.ErrForbidden},
		"detach":                               {say(core, protocol.Detach{Attachment: 9}), "cw.crd.core-1.till-7", nil},
		"heads":                                {say("cw.ask.all", protocol.HeadsAsk{Node: "till-7", Feeds: []protocol.Feed{op("store-42")}}), "cw.ask.all", nil},
		"heads for another node":               {say("cw.ask.all", protocol.HeadsAsk{Node: "till-8", Feeds: []protocol.Feed{op("store-42")}}), "", trust.ErrForbidden},
		"heads of another space":               {say("cw.ask.all", protocol.HeadsAsk{Node: "till-7", Feeds: []protocol.Feed{op("store-43")}}), "", trust.ErrSpace},
		"credit":                               {say("cw.crd.core-1.till-7", protocol.Credit{Attachment: 1, N: 1}), "cw.crd.core-1.till-7", nil},
		"credit of another node":               {say("cw.crd.core-1.till-8", protocol.Credit{Attachment: 1, N: 1}), "", trust.ErrForbidden},
		"attach by way of a credit":            {say("cw.crd.core-1.till-7", attach("till-7", false)), "", trust.ErrForbidden},
		"time":                                 {say("cw.time.till-7", protocol.ClockAsk{Node: "till-7"}), "cw.time.till-7", nil},
		"report":                               {say("cw.report.till-7", protocol.NodeReport{Node: "till-7"}), "cw.report.till-7", nil},
		"diagnosis":                            {say("cw.diagnosis.till-7", protocol.NodeReport{Node: "till-7"}), "cw.diagnosis.till-7", nil},
		"diagnosis of another node":            {say("cw.diagnosis.till-7", protocol.NodeReport{Node: "till-8"}), "", trust.ErrForbidden},
		"report of another node":               {say("cw.report.till-7", protocol.NodeReport{Node: "till-8"}), "", trust.ErrForbidden},
		"part of a file":                       {say("cw.file.core-1", protocol.FilePart{File: file("store-42")}), "cw.file.core-1", nil},
		"part of a file where it reads":        {say("cw.file.core-1", protocol.FilePart{File: file("customers-eu")}), "", trust.ErrSpace},
		"part of a file to a node":             {say("cw.dlv.till-8", protocol.FilePart{File: file("store-42")}), "", trust.ErrForbidden},
		"question for a file":                  {say("cw.file.core-1", protocol.FileAsk{File: file("customers-eu"), Most: 1}), "cw.file.core-1", nil},
		"question for a file of another space": {say("cw.file.core-1", protocol.FileAsk{File: file("store-43"), Most: 1}), "", trust.ErrSpace},
		"question for a session":               {say("cw.session.core-1", protocol.SessionAsk{Space: "customers-eu", Session: "s"}), "cw.session.core-1", nil},
		"session of another space":             {say("cw.session.core-1", protocol.SessionAsk{Space: "store-43", Session: "s"}), "", trust.ErrSpace},
		"frame to be packed":                   {say("cw.pack.core-1", upload("store-42")), "cw.pack.core-1", nil},
		"frame to be packed where it reads":    {say("cw.pack.core-1", upload("customers-eu")), "", trust.ErrSpace},
		"pack of its own":                      {say("cw.op.0.pack", protocol.Pack{Frames: []protocol.Frame{upload("store-42").Frame}}), "", protocol.ErrMalformed},
		"contents of another space":            {say("cw.session.core-1", protocol.ContentsAsk{Space: "store-43", Ops: []vclock.Dot{{Origin: "a~a", Seq: 1}}}), "", trust.ErrSpace},
		"time as another node":                 {say("cw.time.till-7", protocol.ClockAsk{Node: "till-8"}), "", trust.ErrForbidden},
		"claim":                                {say("cw.claim.till-7", claim("till-7", "store-42")), "cw.claim.till-7", nil},
		"claim as another node":                {say("cw.claim.till-7", claim("till-8", "store-42")), "", trust.ErrForbidden},
		"claim where it reads":                 {say("cw.claim.till-7", claim("till-7", "customers-eu")), "", trust.ErrSpace},
		"digest":                               {say("cw.sum.all", protocol.DigestAsk{Node: "till-7", Space: "customers-eu"}), "cw.sum.all", nil},
		"digest of another space":              {say("cw.sum.all", protocol.DigestAsk{Node: "till-7", Space: "default"}), "", trust.ErrSpace},
		"signal":                               {say("cw.sig.till-7.store-42.s", signal("store-42")), "cw.sig.till-7.store-42.s", nil},
		"signal as another node":               {say("cw.sig.till-8.store-42.s", signal("store-42")), "", trust.ErrForbidden},
		"signal with two spaces":               {say("cw.sig.till-7.store-42.s", signal("store-43")), "", trust.ErrForbidden},
		"signal where it reads":                {say("cw.sig.till-7.customers-eu.s", signal("customers-eu")), "", trust.ErrSpace},
		"question for signals":                 {say("cw.sig.till-7.customers-eu.s", protocol.SignalAsk{Space: "customers-eu", Session: "s"}), "cw.sig.till-7.customers-eu.s", nil},
		"question for an op":                   {say("cw.have", protocol.OpAsk{Feed: op("customers-eu"), Seq: 1}), "cw.have", nil},
		"question to the core for an op":       {say("cw.held", protocol.OpAsk{Feed: op("customers-eu"), Seq: 1}), "cw.held", nil},
		"question to it for another's op":      {say("cw.held", protocol.OpAsk{Feed: op("store-43"), Seq: 1}), "", trust.ErrSpace},
		"question for another's op":            {say("cw.have", protocol.OpAsk{Feed: op("store-43"), Seq: 1}), "", trust.ErrSpace},
		"receipts, which edges do not":         {say("cw.rcpt.till-8", protocol.Want{Feed: op("store-42"), From: 1}), "", trust.ErrForbidden},
	} {
		out, err := till("acme").Pass(c.m, partitions)
		if !errors.Is(err, c.want) || c.want == nil && (err != nil || out.Subject != c.to || out.Reply != c.m.Reply) {
			t.Errorf("%s: got %q to %q, %v, want %q, %v", name, out.Subject, out.Reply, err, c.to, c.want)
		}
	}
}

func claim(node, space string) protocol.ClaimAsk {
	return protocol.ClaimAsk{Node: node, Space: space, Session: "s", Key: "k", By: "agent", At: 1}
}

func file(space string) protocol.File {
	return protocol.File{Space: space, Session: "s", ID: "sha256-" + strings.Repeat("0a", 32)}
}

func signal(space string) protocol.Signal {
	return protocol.Signal{Space: space, Session: "s", Kind: "typing", From: "ann"}
}

// TestPassLeavesOut has an edge show what it wrote in a space before it had a certificate.
func TestPassLeavesOut(t *testing.T) {
	t.Parallel()
	a := attach("till-7", false, protocol.SpaceHeads{Space: "default", Left: true}, protocol.SpaceHeads{Space: "store-42"})
	out, err := till("acme").Pass(trust.Message{Subject: "cw.ask.core-1", Data: encode(t, a)}, partitions)
	if err != nil {
		t.Fatal(err)
	}
	m, err := protocol.DecodeMessage(out.Data)
	if got, ok := m.(protocol.Attach); err != nil || !ok || len(got.Spaces) != 1 || got.Spaces[0].Space != "store-42" {
		t.Errorf("got %+v, %v", m, err)
	}
}

// TestSubjects compares what an edge may subscribe to with the subjects of others.
func TestSubjects(t *testing.T) {
	t.Parallel()
	who := till("acme")
	for subject, want := range map[string]bool{
		"cw.dlv.till-7": true, "cw.dlv.till-8": false, "cw.rcpt.till-7": true, "cw.rcpt.till-71": false, "_INBOX.till-7.a.b": true,
		"_INBOX.till-71.a": false, "cw.sig.till-8.store-42.s": true, "cw.sig.till-8.store-43.s": false,
		"cw.have.store-42": true, "cw.have.store-43": false, "cw.have": false, "cw.trust.use": false, feed("store-42"): false,
	} {
		got := false
		for _, allowed := range who.Subscribes() {
			got = got || matches(allowed, subject)
		}
		if got != want {
			t.Errorf("%s: %v, want %v", subject, got, want)
		}
	}
	node, rest, err := trust.ParseVia(trust.ViaSubject("core-1", "till-7", "cw.time.till-7"))
	if err != nil || node != "till-7" || rest != "cw.time.till-7" || !matches(trust.ViaSubjects("core-1"), trust.ViaSubject("core-1", "till-7", "cw.have")) {
		t.Errorf("got %s, %s, %v", node, rest, err)
	}
	if everywhere := (trust.Identity{Role: peers.Edge, Name: "x", Spaces: []trust.Grant{{Space: trust.Every}}}).Subscribes(); len(everywhere) != 6 {
		t.Errorf("got %v", everywhere)
	}
}

// matches is how NATS compares a subject with wildcards.
func matches(pattern, subject string) bool {
	p, s := strings.Split(pattern, "."), strings.Split(subject, ".")
	for i, token := range p {
		switch {
		case token == ">":
			return len(s) > i
		case i >= len(s) || token != "*" && token != s[i]:
			return false
		}
	}
	return len(p) == len(s)
}

// TestPassNear has till-7 ask a neighbour, and answer one, within its certificate and beyond.
func TestPassNear(t *testing.T) {
	t.Parallel()
	told := func(space string) protocol.Message {
		f := protocol.NewFrame(protocol.Feed{Space: space, Origin: "till-9~abc"}, protocol.Head{}, [][]byte{[]byte("op")})
		return protocol.Deliver{Attachment: 1, N: 1, Frames: []protocol.Frame{f}}
	}
	for name, c := range map[string]struct {
		m    protocol.Message
		want error
	}{
		"question":                       {attach("till-7", false, protocol.SpaceHeads{Space: "customers-eu"}, protocol.SpaceHeads{Space: "store-42"}), nil},
		"question as another node":       {attach("till-8", false), trust.ErrForbidden},
		"question for another space":     {attach("till-7", false, protocol.SpaceHeads{Space: "store-43"}), trust.ErrSpace},
		"question for everything":        {attach("till-7", true), trust.ErrSpace},
		"answer":                         {told("store-42"), nil},
		"answer in a read-only space":    {told("customers-eu"), trust.ErrSpace},
		"answer with ops of other space": {told("store-43"), trust.ErrSpace},
		"something else":                 {protocol.Credit{Attachment: 1, N: 1}, trust.ErrForbidden},
	} {
		data := encode(t, c.m)
		if out, err := till("acme").PassNear(data); !errors.Is(err, c.want) || c.want == nil && (err != nil || string(out) != string(data)) {
			t.Errorf("%s: got %d bytes, %v, want %v", name, len(out), err, c.want)
		}
	}
}

func upload(space string) protocol.Upload {
	return protocol.Upload{Frame: protocol.NewFrame(protocol.Feed{Space: space, Origin: "till-7~a"}, protocol.Head{}, [][]byte{{1}})}
}
