// Package permissions compares what tokens can read and change, by every way into a node, with a model of the scopes.
package permissions

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

// way is a way into a node.
type way struct {
	name     string
	requests func(*scene) []request
	each     int // how many of them a case draws
	targets  []target
	files    bool // its requests read or store files
}

var (
	// named are the targets that have a name of their own. Redis has no key for the others.
	named      = []target{prompted, rollout, plain, feed, missing, erased, updates, corrected}
	allTargets = append([]target{prompted, earlier, later}, named...)
)

var ways = []way{
	{name: "HTTP", requests: httpRequests, each: 6, targets: allTargets},
	{name: "HTTP rollouts", requests: rolloutRequests, each: 1, targets: []target{rollout}},
	{name: "WebSocket", requests: socketRequests, each: 3, targets: allTargets},
	{name: "batch", requests: batchRequests, each: 4, targets: allTargets},
	{name: "import", requests: importRequests, each: 5, targets: allTargets},
	{name: "Redis keys", requests: redisRequests, each: 5, targets: named},
	{name: "Redis channels", requests: channelRequests, each: 1, targets: []target{prompted}},
	{name: "MCP", requests: mcpRequests, each: 1, targets: allTargets, files: true},
	// A request for a missing session would wait for it.
	{name: "OpenAI", requests: openaiRequests, each: 5, targets: []target{prompted, plain, corrected, feed, rollout, erased, earlier}},
	{name: "files", requests: fileRequests, each: 2, targets: allTargets, files: true},
}

// TestEveryWayInFollowsTheModel draws a token, a session and some requests, for each way in.
//
//   - Whatever a request has read or changed, the model allows. The answer shows what was read, because each session
//     has its own secret. An administrator's view shows what was changed.
//   - A request that the model forbids is refused and changes nothing. A request that the model allows works.
//   - A token that may not read a session gets the same answers before and after the session is made.
//
// For a longer search, add -rapid.checks=5000.
func TestEveryWayInFollowsTheModel(t *testing.T) {
	t.Parallel()
	for _, w := range ways {
		t.Run(w.name, func(t *testing.T) {
			t.Parallel()
			n := startNode(t)
			n.addBob(t)
			var count tally
			rapid.Check(t, func(t *rapid.T) { w.run(t, n, drawPlan(t, w.targets), &count) })
			t.Logf("%+v", count)
			if count.worked == 0 || count.refused == 0 || count.compared == 0 {
				t.Errorf("got %+v, want some of each", count)
			}
		})
	}
}

// tally counts requests.
type tally struct{ worked, refused, compared int }

// evenly draws a number below n. The generators of rapid prefer small values, which would make combinations of the
// others rare.
func evenly(n int) *rapid.Generator[int] {
	return rapid.Custom(func(t *rapid.T) (i int) {
		for range 10 {
			if i *= 2; rapid.Bool().Draw(t, "bit") {
				i++
			}
		}
		return i % n
	})
}

func oneOf[T any](t *rapid.T, label string, values ...T) T {
	return rapid.Map(evenly(len(values)), func(i int) T { return values[i] }).Draw(t, label)
}

func drawPlan(t *rapid.T, targets []target) plan {
	p := plan{
		target:   oneOf(t, "target", targets...),
		role:     oneOf(t, "role", "user", "user", "assistant", "system"),
		disguise: oneOf(t, "disguise", "", "langchain", "openai", "text", "value", "plan"),
		victim:   oneOf(t, "victim", "user", "assistant", "system"),
		actor:    oneOf(t, "actor", "", "", "", subject, "agent-1", "boss"),
		subject:  oneOf(t, "subject", "", "", subject, "boss"),
	}
	p.token.say = oneOf(t, "say", nil, nil, nil, []string{"user"}, []string{"user"}, []string{"user", "value"},
		[]string{"user", "assistant", "tool"}, []string{"user", "assistant", "system", "value"})
	p.token.actors = oneOf(t, "actors", nil, nil, []string{"agent-*"}, []string{"*"})
	for range oneOf(t, "grants", 1, 1, 1, 1, 1, 1, 1, 1, 2, 2, 2, 0) {
		p.token.grants = append(p.token.grants, grant{
			right:   oneOf(t, "right", mayWrite, mayWrite, mayWrite, mayRead, mayErase),
			space:   oneOf(t, "space", shop, shop, shop, shop, shop, "sh*", "*", depot, "sho"),
			session: oneOf(t, "session", "", "", "", "NAME", "NAME", "MOST*", "FIRST*", "*", "MOST", bob),
		})
	}
	p.token.models = oneOf(t, "models", modelName, modelName, "*", "other", "")
	p.token.admin = p.token.grants == nil
	return p
}

// run draws requests and sends them. After a request that has changed something, the next one gets a new scene.
func (w way) run(t *rapid.T, n *node, p plan, count *tally) {
	s := n.newScene(t, p)
	s.admin.changes() // a case that failed may have left some
	var drawn []int
	for all := w.requests(s); len(drawn) < w.each; {
		drawn = append(drawn, evenly(len(all)).Draw(t, "request"))
	}
	var blind []answer
	if !s.token.allows(s.does(read)) {
		for _, which := range drawn {
			blind = append(blind, w.requests(s)[which].send())
		}
		s.admin.changes() // the same requests are judged below
	}
	s.build(w.files)
	for i, which := range drawn {
		if s == nil {
			s = n.newScene(t, p)
			s.build(w.files)
		}
		r := w.requests(s)[which]
		a := r.send()
		changed, marked := s.judgeEffects(r, a, w.files)
		s.judgeAnswer(r, a, marked)
		if changed && a.refused() && !r.steps {
			s.fail(r, a, "the request was refused, but has changed something")
		}
		if changed && r.apart {
			s.fail(r, a, "the request names no session, but has changed something")
		}
		if blind != nil && !r.filters && !(r.apart && a.ok && blind[i].ok) {
			if count.compared++; a.ok != blind[i].ok || a.text != blind[i].text {
				s.fail(r, a, "the answer differs from that for a missing session, which was %s", blind[i].text)
			}
		}
		if a.ok {
			count.worked++
		} else if a.refused() {
			count.refused++
		}
		if s.heard = nil; changed {
			s = nil
		}
	}
}

func (s *scene) fail(r request, a answer, format string, args ...any) {
	s.user.t.Helper()
	s.user.t.Fatalf("%s, on %s: %s\ntoken: %+v\nanswer: %.600s",
		r.name, s.target, fmt.Sprintf(format, args...), s.token, a.text)
}

// judgeEffects fails if the request has read or changed what the model forbids. It reports whether anything changed,
// and whether the mark was stored or published.
func (s *scene) judgeEffects(r request, a answer, files bool) (changed, marked bool) {
	must := func(e effect, evidence string) {
		if !s.token.allows(e) {
			s.fail(r, a, "the model forbids the effect %+v, seen in %.400s", e, evidence)
		}
	}
	for _, marker := range secretPattern.FindAllString(a.text, -1) {
		must(s.user.secrets[marker], "the answer")
	}
	if a.ok && r.name == "KEYS" && strings.Contains(a.text, s.name) {
		must(s.does(read), "the list of keys")
	}
	for _, e := range s.heard {
		marked = true
		must(e, "a channel")
	}
	for _, c := range s.admin.changes() {
		changed, marked = true, marked || strings.Contains(c.text, s.mark)
		e := s.effectOf(c, r.route)
		if r.answers && e.role == "assistant" && !strings.Contains(c.text, `"text":"`+s.mark+`"`) { // not the client's own message
			must(effect{act: askModel, name: modelName}, c.text)
			e.role = ""
		}
		must(e, c.text)
	}
	if changed && s.target != rollout && s.target != updates {
		for _, e := range s.losses(s.view()) {
			must(e, "what a model is told, or when the session expires")
		}
	}
	if marked && s.heard == nil {
		for _, role := range s.shownToRedis() {
			if answered := r.answers && role == "assistant"; !answered && !s.token.says(role) { // its change was judged above
				s.fail(r, a, "Redis clients are shown the message with the role %s", role)
			}
		}
	}
	if files && strings.Contains(s.admin.call("GET", s.path("/files"), nil).text, fileID(s.mark)) {
		changed, marked = true, true
		must(s.does(store), "the list of files")
	}
	return changed, marked
}

func fileID(content string) string { return fmt.Sprintf("sha256-%x", sha256.Sum256([]byte(content))) }

// judgeAnswer fails if a request was not refused that the model forbids, or did not work although the model allows it.
func (s *scene) judgeAnswer(r request, a answer, marked bool) {
	forbidden := slices.IndexFunc(r.needs, func(e effect) bool { return !s.token.allows(e) })
	hasToWork := (s.usual() || r.route == steer || r.route == report) && !r.mayFail
	hasToRefuse := hasToWork || r.opens && s.target == missing
	if r.opens {
		hasToWork = s.target == missing
	}
	switch {
	case r.probe, forbidden >= 0 && r.filters:
	case forbidden >= 0 && (a.ok || hasToRefuse && !a.refused()):
		s.fail(r, a, "not refused, although the model forbids %+v", r.needs[forbidden])
	case forbidden >= 0:
	case a.refused() || hasToWork && !a.ok:
		s.fail(r, a, "failed, although the model allows %+v", r.needs)
	case hasToWork && r.shows && !strings.Contains(a.text, s.marker):
		s.fail(r, a, "the answer lacks what the session holds")
	case hasToWork && r.writes && !marked:
		s.fail(r, a, "the administrator does not see what was written")
	}
}
