package readcache_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"sync"

	"github.com/causeway-sync/causeway/internal/format/large"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/modelview"
	"github.com/causeway-sync/causeway/internal/session/redislist"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/internal/store/readcache"
)

// forms are the kinds of read that share no results. The first four are APIs.
func forms() []string {
	return []string{"openai", "responses", "anthropic", "gemini", "model", "plain", "redis"}
}

// files are the attachments and large values of a session. They come and go without a commit.
type files struct {
	values *sync.Map
	away   bool
}

func (f files) Find(string) *modelapi.Kept {
	if f.away {
		return nil
	}
	const content = "attached words"
	return &modelapi.Kept{Head: []byte(content), Size: int64(len(content)), Read: func() []byte { return []byte(content) }}
}

func (f files) Expand(_ string, text []byte) ([]byte, error) {
	return large.Expand(text, func(ref large.Ref) ([]byte, error) {
		content, ok := f.values.Load(ref.File)
		if !ok || f.away {
			return nil, large.ErrFetchFirst
		}
		return content.([]byte)[ref.At:][:ref.Size], nil
	})
}

type uncachedReader struct {
	session.Reader
	large.Expander
}

type cachedReader struct {
	uncachedReader
	session.MemoSource
}

// query is a read of any form.
type query struct {
	session.Query
	session string
	files   files
	list    *redislist.Reader // nil unless the form is that of Redis
	ids     []string          // for list
}

// drawQuery draws a read of a session, whose messages are known unless it is damaged.
func drawQuery(d dice, form, id string, known []session.Message, values *sync.Map) query {
	q := query{session: id, files: files{values, d.oneIn(8)}}
	mark := func() string {
		if len(known) == 0 || !d.oneIn(6) {
			return ""
		}
		return pick(d, known...).ID
	}
	q.Before, q.After, q.Repair, q.Explain = mark(), mark(), d.oneIn(2), d.oneIn(10)
	q.Limit = pick(d, 0, 0, 1+d.IntN(12))
	if d.oneIn(5) {
		q.Allowance = &session.Allowance{Bytes: 1 + d.IntN(8000)}
	}
	switch form {
	case "redis":
		q.list = &redislist.Reader{Shape: pick(d, redislist.Text, redislist.LangChain, redislist.OpenAI), Shared: d.oneIn(2)}
		for _, m := range known[min(q.Limit, len(known)):] {
			q.ids = append(q.ids, m.ID)
		}
	case "plain":
		q.Tail, q.Tree = d.oneIn(2), d.oneIn(10)
	default:
		q.Model, q.Branch = true, mark()
		q.Last, q.Tokens = pick(d, 0, 0, 0, 1+d.IntN(10)), pick(d, 0, 0, 0, 1+d.IntN(100), 1+d.IntN(1500))
		q.Files = pick[modelapi.Files](d, q.files, q.files, modelapi.Named{}, nil)
		if form != "model" {
			q.For = form
		}
	}
	return q
}

// answer is all that a read returns.
type answer struct {
	session.ModelPage
	Elements [][]byte
	Bytes    int
	Spent    bool
	Error    string
}

func (q query) ask(r session.Reader) (a answer) {
	var err error
	switch {
	case q.list != nil:
		chat := redislist.Chat{Reader: *q.list}
		for entry, err := range views.MapMessages(r, space, q.session, q.ids, *q.list, redislist.Reader.Read) {
			if err != nil {
				return answer{Error: err.Error()}
			}
			a.Bytes += chat.AddEntry(entry)
		}
		a.Elements = chat.Elements()
	case q.Model:
		a.ModelPage, err = modelview.Page(r, space, q.session, q.Query)
	default:
		a.Messages, a.Next, err = modelview.Messages(r, space, q.session, q.Query)
	}
	if err != nil {
		return answer{Error: err.Error()}
	}
	a.Spent = q.Allowance.Spent()
	return a
}

// compare asks one snapshot with and without the cache, and returns an error if any byte of the answers differs.
func (q query) compare(v *readcache.View) (answer, error) {
	plain := uncachedReader{v.Store(), q.files}
	want, got := q.ask(plain), q.ask(cachedReader{uncachedReader{v, q.files}, v})
	if !reflect.DeepEqual(got, want) {
		cached, err1 := json.Marshal(got)
		uncached, err2 := json.Marshal(want)
		return want, errors.Join(fmt.Errorf("%+v\n  cached: %s\nuncached: %s", q, cached, uncached), err1, err2)
	}
	if q.Explain && want.Error != "" { // both reads may fail alike
		if q.Explain = false; q.ask(plain).Error == "" && isSound(v, q.session) && !q.files.away {
			return want, fmt.Errorf("%+v fails only with Explain: %s", q, want.Error)
		}
	}
	clear(got.Messages) // the lists belong to the caller, who changes them
	clear(got.Wire)
	clear(got.Open)
	return want, nil
}

// isSound reports whether all messages of a session can be read.
func isSound(v *readcache.View, id string) bool {
	_, err := messagesIn(v.Store(), id)
	return err == nil
}

// compareDrawn compares a drawn query of a form, and returns the answer.
func compareDrawn(d dice, of disk, values *sync.Map, form string) (a answer, err error) {
	err = of.CachedView(func(v *readcache.View) error {
		id, err := session.Locate(v, space, "s")
		if errors.Is(err, session.ErrCorrupt) {
			id = "s"
		} else if err != nil {
			return err
		}
		known, err := messagesIn(v.Store(), id)
		if err != nil && !errors.Is(err, session.ErrCorrupt) {
			return err
		}
		a, err = drawQuery(d, form, id, known, values).compare(v)
		return err
	})
	return a, err
}
