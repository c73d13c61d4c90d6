package e2e

import (
	"crypto/rand"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/storetest"
)

// The core knows only one asker, and erases her session whole. A second person has asked at a site that is cut off. His
// turns go on under the session's name, also one that is so long that it lies in a file. Her words and her context go.
//
//test:norace searches many files
func TestErasureKeepsAnAskerWhomItHadNotSeen(t *testing.T) {
	e2etest.Virtual(t, testErasureKeepsAnAskerWhomItHadNotSeen)
}

func testErasureKeepsAnAskerWhomItHadNotSeen(t *testing.T) {
	c := e2etest.NewFounded(t, 1)
	shop, address, name := c.Sites[0], rand.Text(), rand.Text()
	opening := map[string]any{"id": "team", "context": map[string]any{"address": address}}
	e2etest.Call(t, "POST", c.CoreURL+e2etest.Sessions, opening, http.StatusCreated, nil)
	early := askAs(t, c.CoreURL, name, 1, "")
	c.Converge("default", c.URLs()...)
	shop.Cut(false)
	late := askAs(t, shop.URL, name, 1, "")
	kept, long := askAs(t, shop.URL, "bob", 2, ""), askAs(t, shop.URL, "bob", 1, strings.Repeat(" and so on", 40_000))

	var answer service.ErasedInSpace
	e2etest.Call(t, "POST", c.CoreURL+erasuresPath, map[string]any{"label": "user=" + name}, http.StatusOK, &answer)
	e2etest.Call(t, "GET", c.CoreURL+e2etest.Sessions+"/team", nil, http.StatusGone, nil)
	shop.Cut(true)
	c.FinishErasure(t, erasuresPath+"/"+answer.ID)
	c.Converge("default", c.URLs()...)
	for _, data := range []string{c.CoreConfig.Data, shop.Dir} {
		contents := readable(t, data, "")
		for _, hers := range []string{early, late, address, name} {
			if paths := storetest.Holding(contents, hers); paths != nil {
				t.Errorf("the report is finished, and %s is in %q", hers, paths)
			}
		}
	}
	next := askAs(t, c.CoreURL, "bob", 1, "")
	c.Converge("default", c.URLs()...)
	for _, node := range c.URLs() {
		if teamShows(t, node, kept) != 2 || teamShows(t, node, long) != 1 || teamShows(t, node, next) != 1 {
			t.Errorf("%s lacks questions of the other asker", node)
		}
	}

	e2etest.Call(t, "POST", c.CoreURL+erasuresPath, map[string]any{"label": "user=bob"}, http.StatusOK, nil)
	e2etest.Call(t, "GET", c.CoreURL+e2etest.Sessions+"/team", nil, http.StatusGone, nil)
}

func TestLongestNameIsUsedAgain(t *testing.T) { e2etest.Virtual(t, testLongestNameIsUsedAgain) }

func testLongestNameIsUsedAgain(t *testing.T) {
	c := e2etest.NewFounded(t, 1)
	name := strings.Repeat("a", session.MaxNameBytes)
	url := c.CoreURL + e2etest.Sessions + "/" + name
	for _, text := range []string{"first", "second", "third"} {
		e2etest.Call(t, "POST", c.CoreURL+e2etest.Sessions, map[string]any{"id": name}, http.StatusCreated, nil)
		e2etest.Call(t, "POST", url+"/messages", map[string]any{"role": "user", "content": text}, http.StatusCreated, nil)
		c.Converge("default", c.URLs()...)
		if got := e2etest.Texts(e2etest.Messages(t, c.Sites[0].URL, "default", name)); !slices.Equal(got, []string{`"` + text + `"`}) {
			t.Errorf("the edge shows %q, want %q", got, text)
		}
		e2etest.Do(t, "DELETE", url, nil, nil)
		e2etest.Call(t, "GET", url, nil, http.StatusGone, nil)
	}
}
