package e2e

import (
	"bufio"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/edge"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/search"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/storetest"
)

const (
	annsSpace = "/v1/spaces/driver-7"
	annsChat  = annsSpace + "/sessions/shift"
	visitIdle = 2 * time.Minute
)

// addVan adds an edge that has its own space by name, and those of the drivers by a prefix.
func addVan(t *testing.T, c *e2etest.Cluster, name string, changes ...func(*edge.Config)) *e2etest.Site {
	t.Helper()
	c.Grants = []trust.Grant{{Space: name, Write: true}, {Space: "driver-*", Write: true}}
	s := c.AddSiteWith(name, func(cfg *edge.Config) {
		cfg.Spaces, cfg.GuestIdle = []string{name}, config.Duration(visitIdle)
		for _, change := range changes {
			change(cfg)
		}
	})
	awaitAttached(t, s)
	return s
}

func awaitAttached(t *testing.T, s *e2etest.Site) {
	t.Helper()
	s.Cut(true)
	e2etest.Await(t, s.Name+" to attach", func() bool { return e2etest.StatusOf(t, s.URL).Link.State == "attached" })
}

// tellAs opens a session with the label user, and appends a message of that person.
func tellAs(t *testing.T, node, path, user, text string, headers ...string) (m e2etest.Message) {
	t.Helper()
	sessions, id, _ := strings.CutLast(path, "/")
	opening := map[string]any{"id": id, "labels": map[string]string{"user": user}}
	if status, code := e2etest.Try(t, node+sessions, opening, nil, headers...); status != 201 && code != "session_exists" {
		t.Fatalf("open %s at %s: %d %s", path, node, status, code)
	}
	e2etest.Call(t, "POST", node+path+"/messages", map[string]any{"role": "user", "content": text}, 201, &m, headers...)
	return m
}

func awaitText(t *testing.T, url, text string) {
	t.Helper()
	e2etest.Await(t, url+" to have "+text, func() bool { return strings.Contains(e2etest.Page(t, url), text) })
}

// storesSpace asks without beginning a visit.
func storesSpace(t *testing.T, s *e2etest.Site, space string) bool {
	t.Helper()
	for _, one := range e2etest.StatusOf(t, s.URL).Spaces {
		if one.Space == space {
			return one.Ops > 0
		}
	}
	return false
}

func isOnDisk(t *testing.T, s *e2etest.Site, text string) bool {
	t.Helper()
	files := storetest.ReadFiles(t, s.Dir)
	for path, content := range files {
		files[path] = append(content, search.TextsIn(content)...)
	}
	return storetest.Holding(files, text) != nil
}

func endVisit(t *testing.T, s *e2etest.Site, wait string, want int) (state service.VisitState) {
	t.Helper()
	e2etest.Call(t, "DELETE", s.URL+annsSpace+"/visit?wait="+wait, nil, want, &state)
	return state
}

func TestPrefixGrantFetchesOnlyWhatIsAskedFor(t *testing.T) {
	e2etest.Virtual(t, func(t *testing.T) {
		c := e2etest.NewFounded(t, 0)
		for _, space := range []string{"driver-7", "driver-8", "office"} {
			tellAs(t, c.CoreURL, "/v1/spaces/"+space+"/sessions/shift", "ann", "in "+space)
		}
		van := addVan(t, c, "van-1")
		awaitText(t, van.URL+annsChat+"/messages", "in driver-7")
		tellAs(t, van.URL, annsChat, "ann", "from the van")
		awaitText(t, c.CoreURL+annsChat+"/messages", "from the van")
		if status, code := e2etest.Do(t, "GET", van.URL+"/v1/spaces/office/sessions", nil, nil); status < 400 || status > 499 {
			t.Errorf("a space beyond the prefix gives %d %s", status, code)
		}
		<-time.After(time.Minute)
		if !storesSpace(t, van, "driver-7") || storesSpace(t, van, "driver-8") || storesSpace(t, van, "office") {
			t.Errorf("the van stores %+v, want only the space that was asked for", e2etest.StatusOf(t, van.URL).Spaces)
		}

		// Signals have subjects for each space, which no prefix can name.
		events, err := http.Get(van.URL + annsChat + "/events?signals=true")
		if err != nil {
			t.Fatal(err)
		}
		defer events.Body.Close()
		heard := make(chan struct{})
		go func() {
			for lines := bufio.NewScanner(events.Body); lines.Scan(); {
				if strings.Contains(lines.Text(), `"typing"`) {
					close(heard)
					return
				}
			}
		}()
		e2etest.Await(t, "a signal of the core", func() bool {
			e2etest.Try(t, c.CoreURL+annsChat+"/signals", map[string]any{"kind": "typing"}, nil)
			select {
			case <-heard:
				return true
			default:
				return false
			}
		})
	})
}

func TestEndedVisitLeavesNoWordAndLosesNone(t *testing.T) {
	e2etest.Virtual(t, func(t *testing.T) {
		c := e2etest.NewFounded(t, 0)
		van := addVan(t, c, "van-1")
		tellAs(t, van.URL, annsChat, "ann", "I prefer country roads.")
		tellAs(t, van.URL, "/v1/spaces/van-1/sessions/log", "van", "The tank is full.")
		cutOff(t, van)
		tellAs(t, van.URL, annsChat, "ann", "Said in a tunnel.")
		api := e2etest.Admin(t, van.URL, van.Dir).Session("driver-7", "shift")
		photo, err := api.PutFile(e2etest.Context(t), strings.NewReader("a photo of the dent"))
		if err != nil {
			t.Fatal(err)
		}
		part := map[string]any{"type": "file", "file": map[string]any{"file_id": photo.ID}}
		e2etest.Call(t, "POST", van.URL+annsChat+"/messages", map[string]any{"role": "user", "content": []any{part}}, 201, nil)

		if state := endVisit(t, van, "20s", 202); state.Waits != "core" {
			t.Errorf("a van that is cut off says %+v", state)
		}
		van.Run.End(t)
		c.StartSite(van)
		<-time.After(3 * visitIdle)
		if !isOnDisk(t, van, "Said in a tunnel.") {
			t.Fatal("a van that is cut off has deleted its copy")
		}

		awaitAttached(t, van)
		e2etest.Await(t, "the copy to leave the disk", func() bool {
			return !slices.ContainsFunc([]string{"country roads", "in a tunnel", "photo of the dent"}, func(text string) bool { return isOnDisk(t, van, text) })
		})
		awaitText(t, c.CoreURL+annsChat+"/messages", "Said in a tunnel.")
		awaitText(t, c.CoreURL+annsChat+"/files/"+photo.ID, "a photo of the dent")
		awaitText(t, van.URL+"/v1/spaces/van-1/sessions/log/messages", "The tank is full.")
		e2etest.Call(t, "DELETE", van.URL+"/v1/spaces/van-1/visit", nil, 404, nil)

		// She comes back, and the van goes on with the feed that it has deleted.
		tellAs(t, van.URL, annsChat, "ann", "Here I am again.")
		awaitText(t, c.CoreURL+annsChat+"/messages", "Here I am again.")
		c.Converge("driver-7", c.CoreURL, van.URL)
		if got := e2etest.Messages(t, van.URL, "driver-7", "shift"); len(got) != 4 || e2etest.StatusOf(t, van.URL).InMode("feed_forked") {
			t.Errorf("the van shows %q in the modes %v", e2etest.Texts(got), e2etest.StatusOf(t, van.URL).Degraded)
		}
		endVisit(t, van, "25s", 200)
		e2etest.Await(t, "the second copy to leave the disk", func() bool { return !isOnDisk(t, van, "Here I am again.") })
	})
}

// The copy of a directory stands for the disk after a power cut.
func TestFreshVisitOutlastsAPowerCut(t *testing.T) {
	e2etest.Virtual(t, func(t *testing.T) {
		c := e2etest.NewFounded(t, 0)
		van := addVan(t, c, "van-1")
		tellAs(t, van.URL, annsChat, "ann", "I have just come.")
		<-time.After(50 * time.Millisecond)
		disk := filepath.Join(t.TempDir(), "van-1")
		e2etest.CopyTo(t, disk, van.Dir)
		van.Cut(false)
		van.Run.End(t)
		van.Config.Data = disk
		c.StartSite(van)
		if page := e2etest.Page(t, van.URL+annsChat+"/messages"); !strings.Contains(page, "just come") {
			t.Errorf("offline after a power cut, the van answers %s", page)
		}
	})
}

func TestOnlyUseRenewsAVisit(t *testing.T) {
	e2etest.Virtual(t, func(t *testing.T) {
		c := e2etest.NewFounded(t, 0)
		van := addVan(t, c, "van-1")
		for range 4 {
			tellAs(t, van.URL, annsChat, "ann", "Still driving.")
			<-time.After(visitIdle * 2 / 3)
			if !storesSpace(t, van, "driver-7") {
				t.Fatal("the van has deleted a space that is in use")
			}
		}
		for range 5 {
			van.Run.End(t)
			c.StartSite(van)
			e2etest.Do(t, "GET", van.URL+annsChat, nil, nil, "Causeway-Visit", "none")
			tellAs(t, c.CoreURL, annsChat, "ann", "Said elsewhere.")
			<-time.After(visitIdle / 2)
		}
		if status, code := e2etest.Do(t, "GET", van.URL+annsChat, nil, nil, "Causeway-Visit", "none"); code != "space_not_found" || storesSpace(t, van, "driver-7") {
			t.Errorf("after restarts and requests without a visit, the van answers %d %s, and stores %+v", status, code, e2etest.StatusOf(t, van.URL).Spaces)
		}
		cutOff(t, van)
		if _, code := e2etest.Do(t, "GET", van.URL+annsChat, nil, nil); code != "space_away" {
			t.Errorf("offline and without a copy, the van answers %s", code)
		}
	})
}

func TestVanDecidesItsCallsUntilTheVisitEnds(t *testing.T) {
	e2etest.Virtual(t, func(t *testing.T) {
		c := e2etest.NewFounded(t, 0)
		van, next := addVan(t, c, "van-1"), addVan(t, c, "van-2")
		tellAs(t, van.URL, annsChat, "ann", "Pay the toll.")
		calls := []map[string]any{{"id": "c0", "name": "pay", "arguments": map[string]any{"n": 0}}, {"id": "c1", "name": "pay", "arguments": map[string]any{"n": 1}}}
		e2etest.Call(t, "POST", van.URL+annsChat+"/messages", map[string]any{"role": "assistant", "content": "", "tool_calls": calls}, 201, nil)
		awaitText(t, next.URL+annsChat+"/messages", "c1")
		claim := func(node, call string) int {
			status, _ := e2etest.Try(t, node+annsChat+"/tools/"+call+"/claim", map[string]any{"by": node}, nil)
			return status
		}

		cutOff(t, van)
		if here, there := claim(van.URL, "c0"), claim(next.URL, "c0"); here != 202 || there != 503 {
			t.Errorf("the author of a call answers %d while it is cut off, and another van %d", here, there)
		}
		awaitAttached(t, van)
		endVisit(t, van, "25s", 200)
		cutOff(t, van)
		if taken, open := claim(next.URL, "c0"), claim(next.URL, "c1"); taken != 409 || open != 201 {
			t.Errorf("after the visit, a claimed call gives %d and an open one %d", taken, open)
		}

		// The van has a copy again, and must not decide the calls that it has handed over.
		calls[0]["id"], calls[1]["id"] = "c2", "c3"
		awaitAttached(t, van)
		e2etest.Call(t, "POST", van.URL+annsChat+"/messages", map[string]any{"role": "assistant", "content": "", "tool_calls": calls}, 201, nil)
		endVisit(t, van, "25s", 200)
		awaitText(t, van.URL+annsChat+"/messages", "c3")
		cutOff(t, van)
		if here, there := claim(van.URL, "c2"), claim(next.URL, "c2"); here != 503 || there != 201 {
			t.Errorf("in a later visit, the author of a call answers %d while it is cut off, and another van %d", here, there)
		}
	})
}

func TestErasureReportKnowsWhichVanHasACopy(t *testing.T) {
	e2etest.Virtual(t, func(t *testing.T) {
		c := e2etest.NewFounded(t, 0)
		left, away := addVan(t, c, "van-1"), addVan(t, c, "van-2")
		tellAs(t, left.URL, annsChat, "ann", "I prefer country roads.")
		awaitText(t, away.URL+annsChat+"/messages", "country roads")
		endVisit(t, left, "25s", 200)
		cutOff(t, away)
		var erasure struct{ ID string }
		e2etest.Call(t, "POST", c.CoreURL+annsSpace+"/erasures", map[string]string{"label": "user=ann"}, 200, &erasure)
		path := annsSpace + "/erasures/" + erasure.ID
		stateOf := func(node string) string {
			var report service.ErasureReport
			e2etest.Call(t, "GET", c.CoreURL+path, nil, 200, &report)
			for _, n := range report.Nodes {
				if n.Node == node {
					return n.State
				}
			}
			return ""
		}
		e2etest.Await(t, "the report to clear the first van", func() bool { return stateOf("van-1") == "no_copy" })
		if isOnDisk(t, left, "country roads") {
			t.Error("the report says no_copy of a van that has her words")
		}
		<-time.After(3 * visitIdle)
		if state := stateOf("van-2"); state != "not_heard" {
			t.Errorf("a van that is cut off with a copy is %q", state)
		}
		awaitAttached(t, away)
		c.FinishErasure(t, path)
		if isOnDisk(t, away, "country roads") {
			t.Error("the report is finished while a van has her words")
		}
	})
}

func TestFormerlyListedSpaceStaysAndGetsErasures(t *testing.T) {
	e2etest.Virtual(t, func(t *testing.T) {
		c := e2etest.NewCluster(t, 0)
		van := addVan(t, c, "van-1", func(cfg *edge.Config) {
			cfg.Spaces, cfg.Privacy.EraseWithin = []string{"driver-7"}, config.Duration(time.Minute)
		})
		tellAs(t, van.URL, annsChat, "ann", "I prefer country roads.")
		tellAs(t, van.URL, annsSpace+"/sessions/other", "bob", "I prefer motorways.")
		c.Converge("driver-7", c.CoreURL, van.URL)
		van.Run.End(t)
		van.Config.Spaces = []string{"van-1"}
		c.StartSite(van)
		e2etest.Call(t, "DELETE", c.CoreURL+annsChat, nil, 200, nil)
		<-time.After(2 * visitIdle)
		e2etest.Await(t, "the erasure", func() bool { return !isOnDisk(t, van, "country roads") })
		if !storesSpace(t, van, "driver-7") {
			t.Error("the van has deleted a copy that no visit brought")
		}
	})
}

func TestCoreSaysWhichSitesHaveAWrite(t *testing.T) {
	e2etest.Virtual(t, func(t *testing.T) {
		c := e2etest.NewFounded(t, 0)
		near, far := addVan(t, c, "van-1"), addVan(t, c, "van-2")
		addVan(t, c, "van-3") // which has never had her space
		first := tellAs(t, c.CoreURL, annsChat, "ann", "Good morning.")
		for _, van := range []*e2etest.Site{near, far} {
			awaitText(t, van.URL+annsChat+"/messages", "Good morning.")
		}
		sitesSay := func(q client.SitesQuery, want string) {
			t.Helper()
			sites, err := e2etest.Admin(t, c.CoreURL, c.CoreConfig.Data).Session("driver-7", "shift").Sites(e2etest.Context(t), q)
			var got []string
			for _, s := range sites {
				got = append(got, s.Node+" "+s.State)
			}
			if strings.Join(got, ", ") != want || err != nil {
				t.Errorf("sites for %+v: %q, %v; want %s", q, got, err, want)
			}
		}
		sitesSay(client.SitesQuery{Wait: 20 * time.Second}, "van-1 stored, van-2 stored")
		cutOff(t, far)
		<-time.After(time.Minute)
		order := tellAs(t, c.CoreURL, annsChat, "ann", "Go to the depot.")
		sitesSay(client.SitesQuery{Version: order.Version, Site: "van-1", Wait: 20 * time.Second}, "van-1 stored")
		sitesSay(client.SitesQuery{Wait: time.Second}, "van-1 stored, van-2 not_yet")
		sitesSay(client.SitesQuery{Version: first.Version}, "van-1 stored, van-2 stored")
		if _, err := e2etest.Admin(t, near.URL, near.Dir).Session("driver-7", "shift").Sites(e2etest.Context(t), client.SitesQuery{}); !client.IsCode(err, "bad_query") {
			t.Errorf("an edge answers %v", err)
		}

		c.Core.End(t)
		c.StartCore()
		e2etest.AwaitReady(t, c.CoreURL)
		sitesSay(client.SitesQuery{Site: "van-2"}, "van-2 unknown")
		far.Cut(true)
		sitesSay(client.SitesQuery{Site: "van-2", Wait: 50 * time.Second}, "van-2 stored")
	})
}
