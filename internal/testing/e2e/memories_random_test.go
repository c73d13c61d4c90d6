package e2e

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/session/memories"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/need"
)

// saidMessage is what clients have been told about one message.
type saidMessage struct {
	user, session, id string
	texts             []string        // all that it has had
	memories          map[string]bool // by id; false after a removal
	isRemoved         bool            // by a redaction or an erasure
}

func (m *saidMessage) path() string { return annsSpace + "/sessions/" + m.session }

// memoryRun makes random requests at a core node and two vans. A refused request has no effect.
type memoryRun struct {
	t        *testing.T
	rng      *rand.Rand
	c        *e2etest.Cluster
	said     []*saidMessage
	sessions int
}

func TestMemoriesAtRandom(t *testing.T) {
	t.Parallel()
	for round := range uint64(3) {
		e2etest.RunVirtual(t, fmt.Sprint(round), func(t *testing.T) {
			r := memoryRun{t: t, rng: rand.New(rand.NewPCG(need.Seed(t), round)), c: e2etest.NewFounded(t, 0)}
			addVan(t, r.c, "van-1")
			addVan(t, r.c, "van-2")
			for range 150 {
				r.step()
			}
			for _, van := range r.c.Sites {
				awaitAttached(t, van)
			}
			<-time.After(time.Minute)
			for _, van := range r.c.Sites {
				e2etest.Call(t, "GET", van.URL+annsSpace+"/sessions", nil, 200, nil)
			}
			r.c.Converge("driver-7", r.c.URLs()...)
			for _, node := range r.c.URLs() {
				r.judge(node)
			}
		})
	}
}

func (r *memoryRun) try(method, url string, body, answer any) bool {
	status, code := e2etest.Do(r.t, method, url, body, answer)
	r.t.Logf("%s %s %v: %d %s", method, url, body, status, code)
	if status == 0 || status == 500 {
		r.t.Fatalf("%s %s gives %d", method, url, status)
	}
	return status < 300
}

func (r *memoryRun) step() {
	node, van := r.c.URLs()[r.rng.IntN(3)], r.c.Sites[r.rng.IntN(2)]
	choice := r.rng.IntN(100)
	if len(r.said) == 0 || choice < 15 && len(r.said) < memories.MaxMemories {
		r.say(node)
		return
	}
	m := r.said[len(r.said)-1-r.rng.IntN(min(len(r.said), 6))]
	switch {
	case choice < 45:
		var made memories.Memory
		if r.try("POST", node+m.path()+"/memories", map[string]string{"message": m.id}, &made) {
			if _, known := m.memories[made.ID]; !known {
				m.memories[made.ID] = true
			}
		}
	case choice < 57:
		text := fmt.Sprintf("text %s-%d.", m.id, len(m.texts))
		if r.try("PATCH", node+m.path()+"/messages/"+m.id, map[string]string{"content": text}, nil) {
			m.texts = append(m.texts, text)
		}
	case choice < 62:
		m.isRemoved = r.try("DELETE", node+m.path()+"/messages/"+m.id, nil, nil) || m.isRemoved
	case choice < 64:
		r.erase(node, m)
	case choice < 68:
		r.try("POST", node+m.path()+"/compact", map[string]any{"replaces": []string{m.id}, "messages": []any{}}, nil)
	case choice < 73:
		for id := range m.memories { // in any order: a node that lacks one refuses it
			m.memories[id] = !r.try("DELETE", node+annsSpace+"/memories/"+id+"?user="+m.user, nil, nil) && m.memories[id]
		}
	case choice < 78:
		r.try("DELETE", van.URL+annsSpace+"/visit", nil, nil)
	case choice < 88:
		van.Cut(!van.Proxy.State().Up)
	default:
		<-time.After(time.Duration(r.rng.IntN(8000)) * time.Millisecond)
	}
}

func (r *memoryRun) say(node string) {
	m := &saidMessage{user: []string{"ann", "bob"}[r.rng.IntN(2)], id: fmt.Sprint("m", len(r.said)), memories: map[string]bool{}}
	m.texts = []string{"text " + m.id + "-0."}
	if last := len(r.said) - 1; last >= 0 && !r.said[last].isRemoved && r.rng.IntN(2) == 0 {
		m.user, m.session = r.said[last].user, r.said[last].session
	} else {
		r.sessions++
		m.session = fmt.Sprint("s", r.sessions)
		r.try("POST", node+annsSpace+"/sessions", map[string]any{"id": m.session, "labels": map[string]string{"user": m.user}}, nil)
	}
	if r.try("POST", node+m.path()+"/messages", map[string]string{"id": m.id, "role": "user", "content": m.texts[0]}, nil) {
		r.said = append(r.said, m)
	}
}

func (r *memoryRun) erase(node string, of *saidMessage) {
	if !r.try("DELETE", node+of.path(), nil, nil) {
		return
	}
	for _, m := range r.said {
		m.isRemoved = m.isRemoved || m.session == of.session
	}
}

func (r *memoryRun) judge(node string) {
	t, changes := r.t, e2etest.Page(r.t, node+annsSpace+"/changes?limit=1000")
	found := map[string]memories.Memory{} // by person and message
	for _, user := range []string{"ann", "bob"} {
		var list memories.List
		e2etest.Call(t, "GET", node+annsSpace+"/memories?user="+user, nil, 200, &list)
		for _, memory := range list.Memories {
			found[user+" "+memory.Source.Message] = memory
		}
	}
	for _, m := range r.said {
		memory, isListed := found[m.user+" "+m.id]
		delete(found, m.user+" "+m.id)
		kept := slices.Collect(maps.Values(m.memories))
		mustStay, mayStay := len(kept) > 0 && !slices.Contains(kept, false), slices.Contains(kept, true) // a removal can miss a concurrent pin
		if isListed && (m.isRemoved || !mayStay) || !isListed && mustStay && !m.isRemoved {
			t.Errorf("%s lists a memory of %+v: %t", node, *m, isListed)
		}
		if m.isRemoved && strings.Contains(changes, "text "+m.id+"-") {
			t.Errorf("the changes at %s have the removed text of %s", node, m.id)
		}
		var source struct{ Content string }
		status, _ := e2etest.Do(t, "GET", node+m.path()+"/messages/"+m.id, nil, &source)
		if isListed && (!slices.Contains(m.texts, memory.Text) || status == 200 && memory.Text != source.Content) {
			t.Errorf("%s remembers %q of %+v, which says %q", node, memory.Text, *m, source.Content)
		}
	}
	if len(found) > 0 {
		t.Errorf("%s lists memories for the wrong person: %+v", node, found)
	}
}
