package core

import (
	"bytes"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/edge"
	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/cluster/link"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store"
	"github.com/causeway-sync/causeway/internal/testing/porttest"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// readOnly is the space that [tillSpaces] lets a till only read.
const readOnly = "customers-eu"

// restorable is a core node, and a copy of its directory from before any write.
type restorable struct {
	*founded
	office *client.Client
	backup string
	stop   func()
}

func startRestorable(t *testing.T) *restorable {
	r, data := &restorable{backup: filepath.Join(t.TempDir(), "core")}, filepath.Join(t.TempDir(), "core")
	mustIn(t)(credentials.Found(data, "acme", "core-1", credentials.Settings{ClusterName: "acme"}))
	mustIn(t)(nil, os.CopyFS(r.backup, os.DirFS(data)))
	r.start(t, data, porttest.Address(t))
	return r
}

func (r *restorable) start(t *testing.T, data, addr string) {
	var err error
	r.founded, r.stop = startCore(t, data, addr)
	r.office, err = client.New("http://" + r.Addr())
	mustIn(t)(nil, err)
}

func (r *restorable) restore(t *testing.T) {
	r.stop()
	r.start(t, r.backup, r.addr)
}

func (r *restorable) write(t *testing.T, id string, texts ...string) *client.Session {
	s := r.office.Session(readOnly, id)
	mustIn(t)(s.Open(t.Context(), client.Opening{}))
	for _, text := range texts {
		mustIn(t)(s.Append(t.Context(), client.Draft{Role: "user", Text: text}))
	}
	return s
}

func (r *restorable) heads(t *testing.T) (heads []protocol.FeedHead) {
	mustIn(t)(nil, r.node.View(func(from session.Reader) (err error) {
		heads, err = replica.Heads(from, readOnly)
		return err
	}))
	return heads
}

func messagesAt(t *testing.T, at *client.Client, id string) int {
	list, _ := at.Session(readOnly, id).Tail(t.Context(), 1000) // the session may still be on its way
	return len(list)
}

func hasDegradation(st service.Status, name string) bool {
	return slices.ContainsFunc(st.Degraded, func(d service.Degradation) bool { return d.Name == name })
}

func backlogOf(st service.Status) (ops uint64) {
	for _, s := range st.Spaces {
		ops += s.Backlog
	}
	return ops
}

// A stolen till has genuine vouchers. The restored core takes the genuine frame from it, and nothing else.
func TestReaderCannotForgeReturnedOps(t *testing.T) {
	t.Parallel()
	core, must := startRestorable(t), mustIn(t)
	_, till := core.join(t, "till-7")
	core.write(t, "notices", "kettle 7 costs 20", "stop selling kettle 7")
	feed := core.heads(t)[0].Feed
	var genuine protocol.Frame
	must(nil, core.node.View(func(r session.Reader) error {
		f, err := replica.FrameAt(r, feed, 1, replica.Budget{Ops: 3, Bytes: 1 << 20})
		if err == nil {
			genuine = *f
		}
		return err
	}))
	vouchers, err := core.vouchers.Vouchers(protocol.FeedSeq{Feed: feed, Seq: 1})
	must(nil, err)
	genuine.Voucher = vouchers[0]
	core.restore(t)

	nc, err := dial(core.addr, till.ToCore(), nats.CustomInboxPrefix(trust.Inbox("till-7")))
	must(nil, err)
	defer nc.Close()
	request := func(m *nats.Msg) []byte {
		answer, err := nc.RequestMsg(m, time.Minute)
		must(nil, err)
		return answer.Data
	}
	send := func(f protocol.Frame, subject protocol.Feed, id string) (told trust.StreamAnswer) {
		m := nats.NewMsg(trust.ViaSubject("core-1", "till-7", protocol.OpSubject(subject, core.cfg.Partitions)))
		m.Header.Set(trust.HeaderID, id)
		m.Data, err = protocol.AppendMessage(nil, protocol.Upload{Frame: f})
		must(nil, err)
		must(nil, json.Unmarshal(request(m), &told))
		return told
	}
	ops := func(order ...int) (list [][]byte) {
		for _, i := range order {
			list = append(list, genuine.Entries[i].Bytes)
		}
		return list
	}
	replace := func(f *protocol.Frame, ops [][]byte) {
		*f = protocol.NewFrame(feed, protocol.Head{}, ops)
		f.Voucher = new(*genuine.Voucher)
	}
	blank := func(f *protocol.Frame) {
		op, err := session.DecodeOp(f.Entries[2].Bytes)
		must(nil, err)
		rec, err := session.HollowOp(&op, session.Record{Bytes: f.Entries[2].Bytes})
		must(nil, err)
		f.Entries[2] = protocol.Entry{Bytes: rec.Bytes, Hash: rec.Hash, Hollow: true}
	}
	signWith := func(f *protocol.Frame, by trust.Signer) {
		frames := []protocol.Frame{*f}
		must(nil, protocol.Vouch(frames, func(feed protocol.Feed, v protocol.Voucher) (*protocol.Voucher, error) {
			return trust.SignVoucher(rand.Reader, by, feed, v)
		}))
		f.Voucher = frames[0].Voucher
	}
	stranger, err := credentials.Found(t.TempDir(), "acme", "core-1", credentials.Settings{})
	must(nil, err)
	altered := append(ops(0, 1), bytes.Replace(genuine.Entries[2].Bytes, []byte("stop"), []byte("keep"), 1))
	for name, forge := range map[string]func(f *protocol.Frame){
		"no voucher":        func(f *protocol.Frame) { f.Voucher = nil },
		"altered":           func(f *protocol.Frame) { replace(f, altered) },
		"altered, new head": func(f *protocol.Frame) { replace(f, altered); f.Voucher.Head = f.Head() },
		"reordered":         func(f *protocol.Frame) { replace(f, ops(0, 2, 1)) },
		"one more":          func(f *protocol.Frame) { replace(f, ops(0, 1, 2, 2)) },
		"one left out":      func(f *protocol.Frame) { replace(f, ops(0, 2)); f.Following = []protocol.Hash{genuine.Entries[1].Hash} },
		"blanked":           blank,
		"blanked, new mark": func(f *protocol.Frame) {
			blank(f)
			signWith(f, stranger.Issuer)
			f.Voucher.Signer, f.Voucher.Signature = genuine.Voucher.Signer, genuine.Voucher.Signature
		},
		"outline":           func(f *protocol.Frame) { f.Entries[2].Outline = true },
		"folded":            func(f *protocol.Frame) { f.Entries, f.Folded = nil, 3 },
		"folded, new count": func(f *protocol.Frame) { f.Entries, f.Folded, f.Voucher.Folded = nil, 3, 3 },
		"another shop":      func(f *protocol.Frame) { f.Origin = "till-8~a" },
		"another cluster":   func(f *protocol.Frame) { signWith(f, stranger.Issuer) },
		"space not granted": func(f *protocol.Frame) { f.Space = "store-43"; signWith(f, core.own.Issuer) },
	} {
		var f protocol.Frame
		replace(&f, ops(0, 1, 2))
		forge(&f)
		if name == "outline" { // no upload can be encoded with one
			if f.Vouched() {
				t.Error("an outline counts as vouched for")
			}
		} else if told := send(f, f.Feed, protocol.MsgID(&f, 1)); told.Error == nil || told.Error.Code != trust.CodeForbidden {
			t.Errorf("%s: got %+v, want a refusal", name, told)
		}
	}
	later := protocol.NewFrame(feed, genuine.Head(), ops(1))
	if told := send(genuine, feed, protocol.MsgID(&later, 0)); told.Error == nil {
		t.Error("a frame is taken with the id of a later one")
	}
	if told := send(genuine, protocol.Feed{Space: readOnly, Origin: "till-8~a"}, protocol.MsgID(&genuine, 1)); told.Error == nil {
		t.Error("a frame is taken on the subject of another feed")
	}
	if heads := core.heads(t); len(heads) > 0 {
		t.Fatalf("the core has %v", heads)
	}

	front, back := genuine.Split(2)
	front.Voucher, front.Following = genuine.Voucher, []protocol.Hash{back.Entries[0].Hash}
	for _, f := range []*protocol.Frame{front, back} {
		if told := send(*f, feed, protocol.MsgID(f, 1)); told.Error != nil {
			t.Fatalf("ops %d to %d are refused: %+v", f.From, f.To(), told.Error)
		}
	}
	await(t, "the core has both messages", func() bool { return messagesAt(t, core.office, "notices") == 2 })

	content := []byte("a file that no op names")
	part := protocol.FilePart{Space: readOnly, Session: "notices", ID: fmt.Sprintf("sha256-%x", protocol.HashOp(content)),
		Size: uint64(len(content)), Data: content}
	m := nats.NewMsg(trust.ViaSubject("core-1", "till-7", protocol.FileSubject("core-1")))
	m.Data, err = protocol.AppendMessage(nil, part)
	must(nil, err)
	request(m)
	if servesFile(t, core.office.Session(readOnly, "notices"), part.ID, content) {
		t.Error("the core has taken a file that no op names")
	}
}

// The till restarts before it returns more than a range of ops, a file, and a session that was erased after it came.
func TestReaderReturnsOpsToRestoredCore(t *testing.T) {
	t.Parallel()
	ctx, core, must := t.Context(), startRestorable(t), mustIn(t)
	data, _ := core.join(t, "till-7")
	till := runTill(t, data, "till-7", func(*edge.Config) {})
	eve := core.write(t, "eve", "my address")
	notices, photo := core.write(t, "notices"), bytes.Repeat([]byte("photo"), 100_000)
	for range 3 {
		must(notices.AppendAll(ctx, slices.Repeat([]client.Draft{{Role: "user", Text: "price"}}, 100)))
	}
	file, err := notices.PutFile(ctx, bytes.NewReader(photo))
	must(file, err)
	must(notices.Append(ctx, client.Draft{Role: "user", Content: fmt.Appendf(nil, `[{"type": "file", "file": {"file_id": %q}}]`, file.ID)}))
	await(t, "the till has everything", func() bool {
		return messagesAt(t, till.Client, "notices") == 301 && servesFile(t, till.Session(readOnly, "notices"), file.ID, photo)
	})
	erase, err := http.NewRequestWithContext(ctx, http.MethodDelete, "http://"+core.Addr()+"/v1/spaces/"+readOnly+"/sessions/eve", nil)
	must(nil, err)
	res, err := http.DefaultClient.Do(erase)
	must(nil, err)
	must(nil, res.Body.Close())
	if _, err := eve.Document(ctx); !client.IsCode(err, "session_erased") {
		t.Fatalf("the erased session: %v", err)
	}
	asked := make(chan *nats.Msg, 64)
	must(core.bus.Conn().ChanSubscribe(trust.Inbox("till-7")+".>", asked))
	await(t, "the till is given a voucher for the erased ops", func() bool {
		var told trust.VouchTold
		if len(asked) == 0 || json.Unmarshal((<-asked).Data, &told) != nil || len(told.Vouchers) == 0 {
			return false
		}
		v, err := protocol.DecodeVoucher(told.Vouchers[0])
		return err == nil && len(v.Emptied) >= 2
	})
	core.write(t, "recall", "stop selling kettle 7")
	await(t, "the till has the recall", func() bool { return messagesAt(t, till.Client, "recall") == 1 })
	want := core.heads(t)
	till.stop()

	core.restore(t)
	till = runTill(t, data, "till-7", func(*edge.Config) {})
	await(t, "the core has everything back", func() bool {
		heads := core.heads(t)
		return !slices.ContainsFunc(want, func(h protocol.FeedHead) bool { return !slices.Contains(heads, h) }) &&
			servesFile(t, core.office.Session(readOnly, "notices"), file.ID, photo) && backlogOf(till.state(t)) == 0
	})
	if _, err := core.office.Session(readOnly, "eve").Document(ctx); !client.IsCode(err, "session_erased") {
		t.Errorf("the erased session after the restore: %v", err)
	}
}

// The core is lost before the till has a voucher. The till says so, and can retire.
func TestUnvouchedOpsDoNotBlockRetirement(t *testing.T) {
	t.Parallel()
	core := startRestorable(t)
	data := tillWithoutVouchers(t, core)
	core.restore(t)
	till := runTill(t, data, "till-7", func(*edge.Config) {})
	await(t, "the till reports the writes", func() bool {
		st := till.state(t)
		return hasDegradation(st, "writes_not_returned") && backlogOf(st) == 0
	})
	mustIn(t)(link.Administer(t.Context(), core.data, trust.AdminAsk{Retire: "till-7"}))
	await(t, "the till is out", func() bool { return core.nodeNamed(t, "till-7", trust.AdminAsk{}).State == "revoked" })
}

// A store of 0.7.0 has no vouchers. The till fetches them, and can then return the writes.
func TestReaderFetchesMissingVouchers(t *testing.T) {
	t.Parallel()
	core := startRestorable(t)
	data := tillWithoutVouchers(t, core)
	answers := make(chan *nats.Msg, 64)
	mustIn(t)(core.bus.Conn().ChanSubscribe(trust.Inbox("till-7")+".>", answers))
	till := runTill(t, data, "till-7", func(*edge.Config) {})
	await(t, "the till is given a voucher", func() bool { return len(answers) > 0 && bytes.Contains((<-answers).Data, []byte(`"vouchers"`)) })
	core.restore(t)
	await(t, "the core has the recall", func() bool { return messagesAt(t, core.office, "recall") == 1 && backlogOf(till.state(t)) == 0 })
}

// tillWithoutVouchers returns the directory of a stopped till that has a write of the core, and no voucher.
func tillWithoutVouchers(t *testing.T, core *restorable) (data string) {
	data, _ = core.join(t, "till-7")
	core.write(t, "recall", "stop selling kettle 7")
	till := runTill(t, data, "till-7", func(*edge.Config) {})
	await(t, "the till has the recall", func() bool { return messagesAt(t, till.Client, "recall") == 1 })
	till.stop()
	options := store.DefaultOptions(data)
	options.ReserveBytes = 0
	db, err := store.Open(options)
	mustIn(t)(db, err)
	mustIn(t)(nil, db.Prepare(func(tx session.Tx) error {
		_, err := session.ClearPrefix(tx, []byte(session.VoucherPrefixAll), -1)
		return err
	}))
	mustIn(t)(nil, db.Close())
	return data
}
