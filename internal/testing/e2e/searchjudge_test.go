package e2e

import (
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/backup"
	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/search"
	"github.com/causeway-sync/causeway/internal/testing/datatest"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/need"
	"github.com/causeway-sync/causeway/internal/testing/nodetest"
	"github.com/causeway-sync/causeway/internal/testing/porttest"
	"github.com/causeway-sync/causeway/internal/testing/releases"
	"github.com/causeway-sync/causeway/internal/testing/storetest"
	"github.com/causeway-sync/causeway/protocol"
)

// hitsOf counts the hits of a query, up to 100. The search makes the node write the search records that it lacks.
func hitsOf(t *testing.T, node, query string) int {
	t.Helper()
	var answer struct{ Hits []struct{} }
	e2etest.Call(t, "POST", node+"/v1/spaces/default/search", map[string]any{"query": query, "limit": 100}, 200, &answer)
	return len(answer.Hits)
}

// shout appends a text in capitals, and returns its folded form. Only search records have that form.
func shout(t *testing.T, node, id string) (folded string) {
	t.Helper()
	folded = fmt.Sprintf("shout-%016x", rand.Uint64())
	e2etest.Say(t, node, id, "user", strings.ToUpper(folded))
	return folded
}

// judgeSearch has judge/search.py compare the search of each node with its export.
func judgeSearch(t *testing.T, binary, when string, nodes ...string) {
	t.Helper()
	seed := fmt.Sprint(need.Seed(t), " ", when)
	cmd := exec.CommandContext(t.Context(), need.Tool(t, "python3"), append([]string{"-B", "-m", "judge.search", "--seed", seed, binary}, nodes...)...)
	cmd.Dir = need.Repository(t)
	out, err := cmd.CombinedOutput()
	t.Logf("%s:\n%s", when, out)
	if err != nil {
		t.Fatal(err)
	}
}

// talker writes conversations from few words, so that a search would also hit what was removed.
type talker struct {
	t   *testing.T
	rng *rand.Rand
}

func (w talker) words() string {
	all := strings.Fields("Kettle kettles refund PARCEL order don't 47110930 A-4711 Café cafe\u0301 Straße STRASSE İzmir Łódź Việt ﬁlter ＡＢＣ１２３ " +
		"ΟΔΌΣ οδος чайник ЧАИ 我在北京买了iPhone手机 京 ｶﾞｲﾄﾞ ガイド カイト ข้าว ขาว कुल कल 주전자 غلاية 👍🏽")
	var text strings.Builder
	for range 1 + w.rng.IntN(4) {
		text.WriteString(all[w.rng.IntN(len(all))] + []string{" ", ", ", "\n\t", "\u00a0", "\u3000 "}[w.rng.IntN(5)])
	}
	return text.String()
}

// talk appends messages in several formats, and a result in the ledger. Their ids are prefix and a number; 0 to 3 are texts.
func (w talker) talk(node, id, prefix string) {
	type object = map[string]any
	arguments := func() string {
		return fmt.Sprintf(`{"city": "\u5317\u4eac", "note": %q, "n": %d}`, w.words(), w.rng.Int64())
	}
	messages := []object{
		{"role": "user", "content": w.words()},
		{"role": "assistant", "content": w.words()},
		{"role": "user", "content": []object{{"type": "input_text", "text": w.words()}, {"type": "input_text", "text": w.words()}}},
		{"role": "model", "parts": []object{{"text": w.words()}}},
		{"type": "function_call", "call_id": prefix + "a", "name": "track", "arguments": arguments()},
		{"type": "function_call_output", "call_id": prefix + "a", "output": w.words()},
		{"role": "assistant", "tool_calls": []object{{"id": prefix + "b", "name": "find", "arguments": arguments()}, {"id": prefix + "c", "name": "pay"}}},
		{"role": "tool", "tool_call_id": prefix + "b", "content": object{"order": 47110930, "note": w.words()}},
	}
	for i, m := range messages {
		m["id"] = fmt.Sprint(prefix, i)
	}
	e2etest.Call(w.t, "POST", node+e2etest.Sessions+"/"+id+"/messages", object{"messages": messages}, 201, nil)
	var tool e2etest.Tool
	if status, code := e2etest.Try(w.t, e2etest.ToolURL(node, id, prefix+"c", "claim"), object{"by": "till", "fallback": true}, &tool); status != 201 && status != 202 {
		w.t.Fatalf("the claim gets %d %s", status, code)
	}
	e2etest.Call(w.t, "POST", e2etest.ToolURL(node, id, prefix+"c", "complete"), object{"claim": tool.Claim.ID, "result": w.words()}, 200, nil)
}

// revise edits two texts of a talk, and redacts one.
func (w talker) revise(node, id, prefix string) {
	url, order := node+e2etest.Sessions+"/"+id+"/messages/"+prefix, w.rng.Perm(4)
	for _, n := range order[:2] {
		e2etest.Call(w.t, "PATCH", fmt.Sprint(url, n), map[string]any{"content": w.words()}, 200, nil)
	}
	e2etest.Call(w.t, "DELETE", fmt.Sprint(url, order[2]), nil, 200, nil)
}

// The core and one edge have search records, which are current in some rounds and behind in others. The other edge has none.
//
//test:norace runs many searches
//test:system runs nodes as processes
func TestSearchAgreesWithTheExport(t *testing.T) {
	t.Parallel()
	binary, f, w := nodetest.Binary(t), e2etest.NewFleet(t, 1, 2), talker{t, rand.New(rand.NewPCG(need.Seed(t), 2))}
	hub, till, plain := f.Cores[0], f.Edges[0], f.Edges[1]
	restart := func(p *e2etest.Process, core ...string) {
		p.Kill()
		p.Config.Core = core
		p.Start()
	}
	plain.Config.Flags = append(plain.Config.Flags, "--search=off")
	restart(plain, plain.Config.Core...)
	ids := []string{"erased", "cleared", "ann", "bob", "cy", "dora"}
	withRecords := func(when string, ids []string) (folded []string) {
		for _, id := range ids {
			folded = append(folded, shout(t, hub.URL(), id))
		}
		f.Converge()
		for _, node := range f.URLs() {
			if n := hitsOf(t, node, folded[0]); n != 1 {
				t.Fatalf("%s finds the latest message %d times", node, n)
			}
		}
		awaitOnDisk(t, hub, "", folded, true)
		awaitOnDisk(t, till, "", folded, true)
		judgeSearch(t, binary, when, f.URLs()...)
		awaitOnDisk(t, plain, "", folded, false)
		return folded
	}
	for i, id := range ids {
		e2etest.Call(t, "POST", till.URL()+e2etest.Sessions, map[string]any{"id": id, "labels": map[string]string{"shop": fmt.Sprint(i % 2)}}, 201, nil)
		w.talk(till.URL(), id, "first-")
	}
	e2etest.Say(t, till.URL(), "ann", "user", strings.Repeat("More than one record. ", 2000))
	withRecords("at first", ids)

	restart(till, "nats://"+porttest.Address(t))
	for _, p := range []*e2etest.Process{till, plain} {
		for _, id := range ids {
			w.revise(p.URL(), id, "first-")
			w.talk(p.URL(), id, p.Config.Node+"-")
			e2etest.Call(t, "POST", p.URL()+e2etest.Sessions+"/"+id+"/messages", map[string]any{"id": "twice", "role": "user", "content": w.words()}, 201, nil)
		}
	}
	e2etest.Call(t, "DELETE", plain.URL()+e2etest.Sessions+"/erased", nil, 200, nil)
	e2etest.Call(t, "POST", till.URL()+e2etest.Sessions+"/cleared/clear", nil, 200, nil)
	e2etest.Converge(t, "default", hub.URL(), plain.URL())
	judgeSearch(t, binary, "during a cut", f.URLs()...)

	restart(hub)
	restart(till, plain.Config.Core...)
	f.Converge()
	e2etest.Await(t, "the late messages to be carried on", func() bool { return len(e2etest.Messages(t, hub.URL(), "default", "cleared")) >= 8 })
	for _, id := range ids[2:] { // a search asks for newer records only if many slots lie behind them
		w.revise(hub.URL(), id, till.Config.Node+"-")
	}
	folded := withRecords("after the cut and kills", ids[2:])
	checkBackupLacks(t, till, folded[0])
	checkLargeValueIsFound(t, till.URL(), hub.URL())
}

func checkLargeValueIsFound(t *testing.T, writer, other string) {
	t.Helper()
	e2etest.Say(t, writer, "bob", "user", strings.Repeat("page ", 40_000)+"Needle"+e2etest.LargePage())
	if files, hits := len(e2etest.FilesAt(t, writer, "bob")), hitsOf(t, writer, "needle"); files != 1 || hits != 1 {
		t.Errorf("a large value has %d files and %d hits, want one of each", files, hits)
	}
	e2etest.Await(t, "another node to find the large value", func() bool { return hitsOf(t, other, "needle") == 1 })
}

// backupValues is a [backup.Target] that keeps the records, with the texts of any search record.
type backupValues map[string][]byte

func (backupValues) Begin(backup.Head) error             { return nil }
func (backupValues) File(protocol.File, io.Reader) error { return nil }

func (b backupValues) Entry(key, value []byte) error {
	b[string(key)] = slices.Concat(value, search.TextsIn(value))
	return nil
}

// checkBackupLacks checks that a backup has the message of a [shout], but not its search record.
func checkBackupLacks(t *testing.T, p *e2etest.Process, folded string) {
	t.Helper()
	file, err := os.Open(e2etest.Backup(t, e2etest.Admin(t, p.URL(), p.Config.Data).Backup))
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	values := backupValues{}
	if _, err := backup.Read(file, values); err != nil {
		t.Fatal(err)
	}
	if said, records := storetest.Holding(values, strings.ToUpper(folded)), storetest.Holding(values, folded); said == nil || records != nil {
		t.Errorf("the backup has the message in %q, and its folded form in %q", said, records)
	}
}

func loneSearchEdge(t *testing.T) *e2etest.Process {
	t.Helper()
	return loneSearchEdgeOf(t, "")
}

// loneSearchEdgeOf starts an edge without a core. The edge runs the given binary, or today's code if binary is empty.
func loneSearchEdgeOf(t *testing.T, binary string) *e2etest.Process {
	t.Helper()
	p := e2etest.NewProcess(t, e2etest.NodeConfig{Binary: binary, Role: "edge", Node: "edge-1", Data: t.TempDir(), API: porttest.Address(t)})
	p.Start()
	return p
}

//test:norace imports large files
//test:system runs nodes as processes
func TestSearchOfRecordedConversations(t *testing.T) {
	t.Parallel()
	files := datatest.Conversations(t, "tau-")
	binary, node := nodetest.Binary(t), loneSearchEdge(t).URL()
	if out, err := exec.CommandContext(t.Context(), binary, append([]string{"import", "--node", node}, files...)...).CombinedOutput(); err != nil {
		t.Fatalf("import: %v: %s", err, out)
	}
	judgeSearch(t, binary, "imported", node)
}

// A store went back from 0.7.0 to 0.3.0, which does not know search records. Still that release erases them, and its
// edits are found after the next upgrade.
//
//test:norace searches many files
//test:system runs the binary of a release
func TestReleaseErasesSearchRecords(t *testing.T) {
	t.Parallel()
	released, p := releases.Numbered("0.3.0").Binary(t), loneSearchEdgeOf(t, releases.Numbered("0.7.0").Binary(t))
	runWith := func(binary string) {
		if err := p.Terminate(); err != nil {
			t.Fatal(err)
		}
		p.Config.Binary, p.Config.Privacy.EraseWithin = binary, config.Duration(10*time.Second)
		p.Start()
	}
	sessions := p.URL() + e2etest.Sessions
	for _, id := range []string{"ann", "bob"} {
		e2etest.Call(t, "POST", sessions, map[string]any{"id": id}, 201, nil)
	}
	draft := e2etest.Say(t, p.URL(), "bob", "user", "draft")
	erased, kept := shout(t, p.URL(), "ann"), shout(t, p.URL(), "bob")
	hitsOf(t, p.URL(), erased)
	awaitOnDisk(t, p, "", []string{erased, kept}, true)

	runWith(released)
	e2etest.Call(t, "PATCH", sessions+"/bob/messages/"+draft.ID, map[string]any{"content": "final"}, 200, nil)
	e2etest.Call(t, "DELETE", sessions+"/ann", nil, 200, nil)
	awaitOnDisk(t, p, "", []string{erased, strings.ToUpper(erased)}, false)
	awaitOnDisk(t, p, "", []string{kept}, true)

	runWith("")
	for query, want := range map[string]int{erased: 0, kept: 1, "draft": 0, "final": 1} {
		if got := hitsOf(t, p.URL(), query); got != want {
			t.Errorf("%s has %d hits, want %d", query, got, want)
		}
	}
}

// Release 0.4.0 keeps curly apostrophes in its records. Today's code finds the text in those records too.
//
//test:norace searches many files
//test:system runs the binary of a release
func TestApostrophesInRecordsOfARelease(t *testing.T) {
	t.Parallel()
	released := releases.Numbered("0.4.0").Binary(t)
	p := loneSearchEdgeOf(t, released)
	for i, step := range []struct{ binary, query, record string }{
		{released, "O’Brien", "o’brien 0"}, {"", "O'Brien", "o'brien 1"},
	} {
		if err := p.Terminate(); err != nil {
			t.Fatal(err)
		}
		p.Config.Binary = step.binary
		p.Start()
		id := fmt.Sprint("s", i)
		openFor(t, p.URL(), id, "ann")
		e2etest.Say(t, p.URL(), id, "user", fmt.Sprint("O’Brien ", i))
		if got := hitsOf(t, p.URL(), step.query); got != i+1 {
			t.Errorf("step %d: %s has %d hits, want %d", i, step.query, got, i+1)
		}
		awaitOnDisk(t, p, "", []string{step.record}, true)
	}
}
