package limits_test

import (
	"bytes"
	"crypto"
	"crypto/ed25519"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/internal/api/httpapi"
	"github.com/causeway-sync/causeway/internal/api/httpapi/httpapitest"
	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/backup"
	"github.com/causeway-sync/causeway/internal/chatfile"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/format/rawjson"
	"github.com/causeway-sync/causeway/internal/rollout/fedavg"
	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/service/limits/limitstest"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

func parser(name string, usual, past int, input func(n int) []byte, parse func([]byte) error) limitstest.Parser {
	return limitstest.Parser{Name: name, Usual: usual, Past: past, Input: input, Parse: parse}
}

// listOf makes inputs of n items between head and tail. # in an item stands for its number.
func listOf(head, item, between, tail string) func(n int) []byte {
	return func(n int) []byte {
		b := []byte(head)
		for i := range n {
			if i > 0 {
				b = append(b, between...)
			}
			b = append(b, strings.ReplaceAll(item, "#", fmt.Sprint(i))...)
		}
		return append(b, tail...)
	}
}

// longName makes inputs with a name of 10n bytes over n items.
func longName(head, middle, item, between, tail string) func(n int) []byte {
	return func(n int) []byte { return listOf(head+strings.Repeat("k", 10*n)+middle, item, between, tail)(n) }
}

func nested(head, open, inner, shut, tail string) func(n int) []byte {
	return func(n int) []byte {
		return []byte(head + strings.Repeat(open, n) + inner + strings.Repeat(shut, n) + tail)
	}
}

//test:norace parses large inputs
func TestParsersOfRequests(t *testing.T) {
	const sessions = "/v1/spaces/default/sessions"
	h, opened := httpapi.Handler(&httpapitest.Service{}, nil), 0
	do := func(method, path string, body []byte) error {
		w := httptest.NewRecorder()
		if h.ServeHTTP(w, httptest.NewRequest(method, path, bytes.NewReader(body))); w.Code >= 300 {
			return errors.New(w.Body.String())
		}
		return nil
	}
	call := func(method, rest string) func([]byte) error { // in a new session
		return func(body []byte) error {
			opened++
			id := fmt.Sprint("s-", opened)
			return errors.Join(do("POST", sessions, []byte(`{"id":"`+id+`"}`)), do(method, sessions+"/"+id+rest, body))
		}
	}
	query := func(prefix string) func([]byte) error {
		return func(b []byte) error { return do("GET", sessions+prefix+string(b), nil) }
	}
	appends, patches := call("POST", "/messages"), call("PATCH", "/context")
	limitstest.Check(t,
		parser("search words", 3, 10_000, listOf("", "w#", "+", ""), query("?words=")),
		parser("query parameters", 100, 0, listOf("", "x#=1", "&", ""), query("?")),
		parser("message: text", 2000, 300_000, listOf(`{"role":"user","content":"`, "some word", " ", `"}`), appends),
		parser("message: members", 200, 150_000, listOf(`{"role":"user","content":1,`, `"x#":1`, ",", `}`), appends),
		parser("message: nesting", 6, 500_000, nested(`{"role":"user","content":`, "[", "1", "]", "}"), appends),
		parser("batch of messages", 20, 30_000, listOf(`{"messages":[`, `{"role":"user","content":"hello"}`, ",", `]}`), appends),
		parser("merge patch: members", 100, 20_000, listOf(`{`, `"k#":1`, ",", `}`), patches),
		parser("merge patch: long name over a list", 10, 150_000, longName(`{"`, `":[`, "0", ",", `]}`), patches),
		parser("merge patch: long name over members", 10, 10_000, longName(`{"`, `":{`, `"k#":1`, ",", `}}`), patches),
		parser("counters, JSON pointers", 50, 40_000, listOf(`{"ops":[`, `{"op":"add","path":"/a/k#","by":1}`, ",", `]}`),
			call("POST", "/context/ops")),
		parser("labels", 6, 100_000, listOf(`{"labels":{`, `"k#":"v"`, ",", `}}`),
			func(b []byte) error { return do("POST", sessions, b) }),
		parser("edits of a text", 50, 50_000, listOf(`{"edits":[`, `{"pos":0,"ins":"a"}`, ",", `]}`),
			call("POST", "/texts/notes/edits")),
	)
}

//test:norace parses large inputs
func TestParsersOfJSON(t *testing.T) {
	scan := func(b []byte) error {
		if _, ok := rawjson.Scan(b, rawjson.DepthLimit); !ok {
			return errors.New("refused")
		}
		return nil
	}
	forModel := func(content []byte) error {
		m := modelapi.Read(modelapi.Stored{Role: "user", Content: content})
		if len(modelapi.Write(modelapi.Anthropic, []modelapi.Step{{Message: m}}).Messages) == 0 {
			return errors.New("no message")
		}
		return nil
	}
	whole := func(b []byte) error {
		if modelapi.Half(modelapi.Whole(b)) >= 0 {
			return errors.New("half of a pair is left")
		}
		return nil
	}
	limitstest.Check(t,
		parser("JSON scanner: values", 10_000, 0, listOf("[", `{"a":"b"}`, ",", "]"), scan),
		parser("JSON scanner: nesting", 12, 1_000_000, nested("", "[", "1", "]", ""), scan),
		parser("model message: parts", 500, 0, listOf("[", `{"type":"text","text":"hello"}`, ",", "]"), forModel),
		parser("model message: broken escapes", 4000, 0, listOf(`"`, `\ud800`, "", `"`), whole),
	)
}

//test:norace parses large inputs
func TestParsersOfFiles(t *testing.T) {
	conversations := func(b []byte) error {
		for doc, err := range chatfile.Documents(bytes.NewReader(b)) {
			if err = errors.Join(err, doc.Err); err != nil {
				return err
			}
			c, err := chatfile.Parse(doc.JSON, "c", nil)
			if err != nil {
				return err
			}
			for _, err := range c.Parts() {
				if err != nil {
					return err
				}
			}
		}
		return nil
	}
	yaml := func(b []byte) error { _, err := config.Syntax("file", b); return err }
	turn := `{"role":"user","content":"` + strings.Repeat("word ", 200) + `"}`
	limitstest.Check(t,
		parser("conversation in a line", 100, 70_000, listOf(`{"messages":[`, turn, ",", "]}\n"), conversations),
		parser("conversation as an array", 100, 70_000, listOf("[\n", turn, ",\n", "]"), conversations),
		parser("conversation over several lines", 100, 70_000, listOf("{\n \"messages\":[\n", turn, ",\n", "]}"), conversations),
		parser("conversation: context", 100, 0,
			listOf(`{"id":"c","turns":[`, `{"role":"user","content":"x","context_set":{"k#":1}}`, ",", "]}"), conversations),
		parser("conversation: nesting", 5, 9000, nested(`{"id":"c","turns":[],"context":`, `{"a":`, "1", "}", "}"), conversations),
		parser("YAML: list", 200, 0, listOf("", "- name: n#\n  at: 1s", "\n", ""), yaml),
		parser("YAML: keys", 20, 10_000, listOf("", "k#: 1", "\n", ""), yaml),
		parser("YAML: brackets", 6, 50_000, nested("a: ", "[", "1", "]", ""), yaml),
		parser("YAML: dashes", 6, 50_000, nested("", "- ", "1", "", ""), yaml),
		parser("YAML: long key over a list", 10, 10_000, longName("", ": [", "0", ",", "]"), yaml),
		parser("YAML: empty entries", 100, 10_000, listOf("", "- a:", "\n", ""), yaml),
		parser("YAML: documents", 10, 10_000, listOf("", "a: 1", "\n---\n", ""), yaml),
		parser("YAML: aliases", 3, 10_000, listOf("a: &a [1]\nb: [", "*a", ",", "]"), yaml),
		parser("safetensors", 300, 10_000, tensors, func(b []byte) error { _, err := fedavg.Parse(b); return err }),
		parser("backup: a record", 100_000, 65<<20, backupOf, func(b []byte) error {
			if _, err := backup.Read(bytes.NewReader(b), firstEntry{}); !errors.Is(err, errEntry) {
				return err
			}
			return nil
		}),
	)
}

func tensors(n int) []byte {
	header := []byte("{")
	for i := range n {
		header = fmt.Appendf(header, `"t%d":{"dtype":"F32","shape":[256],"data_offsets":[%d,%d]},`, i, i<<10, (i+1)<<10)
	}
	header[len(header)-1] = '}'
	return append(append(binary.LittleEndian.AppendUint64(nil, uint64(len(header))), header...), make([]byte, n<<10)...)
}

// backupOf makes the beginning of a backup: its head, and an entry of n bytes.
func backupOf(n int) (b []byte) {
	sum := uint32(0)
	put := func(kind byte, key string, value []byte) {
		from := len(b)
		b = binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint32(append(b, kind), uint32(len(key))), uint32(len(value)))
		b = append(append(b, key...), value...)
		sum = crc32.Update(sum, crc32.MakeTable(crc32.Castagnoli), b[from:])
		b = binary.BigEndian.AppendUint32(b, sum)
	}
	put('h', "causeway backup 1", []byte("{}"))
	put('s', "key", make([]byte, n))
	return b
}

// firstEntry ends the reading of a backup with errEntry.
type firstEntry struct{}

var errEntry = errors.New("the entry was read")

func (firstEntry) Begin(backup.Head) error             { return nil }
func (firstEntry) Entry(_, _ []byte) error             { return errEntry }
func (firstEntry) File(protocol.File, io.Reader) error { return nil }

//test:norace parses large inputs
func TestParsersOfTokensAndOps(t *testing.T) {
	const origin = vclock.Origin("edge-1~aaaaaaaa")
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	signed := func(n int) []byte {
		claims := listOf(`{"sub":"ann","aud":"acme","iat":1798804800,"exp":1798808400,"scope":"`, "read:s#", " ", `"}`)(n)
		text := base64.RawURLEncoding.EncodeToString([]byte(`{"alg":"EdDSA"}`)) + "." + base64.RawURLEncoding.EncodeToString(claims)
		return base64.RawURLEncoding.AppendEncode([]byte(text+"."), ed25519.Sign(key, []byte(text)))
	}
	version := func(n int) []byte {
		var v vclock.Vector
		for i := range n {
			v = v.With(vclock.Dot{Origin: vclock.Origin(fmt.Sprintf("edge-%05d~aaaaaaaa", i)), Seq: 7})
		}
		return []byte(v.String())
	}
	// No encoder writes an op or a frame past the limit, so those are valid ones with bytes added.
	op := func(n int) []byte {
		content := listOf(`"`, "#", " ", `"`)(min(n, 10_000))
		b, err := (&session.Op{Dot: vclock.Dot{Origin: origin, Seq: 1}, Space: "shop", Session: "s",
			Stamp: clocksync.Stamp{Wall: 1e12}, Body: session.Put{ID: "m", Role: "user", Content: content}}).Append(nil)
		if err != nil {
			t.Fatal(err)
		}
		return append(b, make([]byte, max(0, n-10_000))...)
	}
	frame := func(n int) []byte {
		ops := make([][]byte, min(n, 200))
		for i := range ops {
			ops[i] = op(200)
		}
		f := protocol.NewFrame(protocol.Feed{Space: "shop", Origin: origin}, protocol.Head{}, ops)
		b, err := protocol.AppendFrame(nil, &f, protocol.Plain)
		if err != nil {
			t.Fatal(err)
		}
		return append(b, make([]byte, max(0, n-200))...)
	}
	limitstest.Check(t,
		parser("version", 100, session.MaxVersionOrigins+1, version, func(b []byte) error { _, err := session.ParseVersion(string(b)); return err }),
		parser("scope", 6, 100_000, listOf("", "read:s#", " ", ""), func(b []byte) error { _, err := token.ParseScope(string(b)); return err }),
		parser("token", 6, 100_000, signed, func(b []byte) error {
			_, err := token.Check(string(b), []crypto.PublicKey{key.Public()}, "acme", token.At(time.Unix(1798805000, 0)))
			return err
		}),
		parser("op", 1000, 1<<20, op, func(b []byte) error { _, err := session.DecodeOp(b); return err }),
		parser("frame", 20, 2<<20, frame, func(b []byte) error { _, err := protocol.DecodeFrame(b); return err }),
	)
}
