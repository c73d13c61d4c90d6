package e2e

import (
	"bufio"
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

// dialRedis returns a function that sends commands with replies of one line, and returns the last reply.
func dialRedis(t *testing.T, address string) func(commands ...string) string {
	t.Helper()
	conn, err := e2etest.Dial(address)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close() })
	replies := bufio.NewReader(conn)
	return func(commands ...string) (last string) {
		t.Helper()
		for _, command := range commands {
			err := conn.SetDeadline(time.Now().Add(e2etest.Timeout))
			if err == nil {
				_, err = fmt.Fprintf(conn, "%s\r\n", command)
			}
			if err == nil {
				last, err = replies.ReadString('\n')
			}
			if err != nil || strings.HasPrefix(last, "-") {
				t.Fatalf("%s: %q, %v", command, last, err)
			}
		}
		return strings.TrimSpace(last)
	}
}

func TestRewrittenKeyKeepsItsExpiredContentForFeeds(t *testing.T) {
	e2etest.Virtual(t, testRewrittenKeyKeepsItsExpiredContentForFeeds)
}

func testRewrittenKeyKeepsItsExpiredContentForFeeds(t *testing.T) {
	c, addresses := e2etest.NewRedis(t, 1)
	node, redis := c.Sites[0].URL, dialRedis(t, addresses[0])
	registerFeed(t, node, "first")
	redis("RPUSH list toaster", "PEXPIRE list 200", "SET key fridge PX 200")
	e2etest.Await(t, "the keys to expire", func() bool { return redis("EXISTS key list") == ":0" })
	redis("SET key kettle", "RPUSH list mixer")
	wantWords(t, "a new reader", changesAt(t, node+spacePath, ""), "kettle mixer", "fridge toaster")
	wantWords(t, "the feed", changesAt(t, node+spacePath, "&feed=first"), "kettle mixer fridge toaster", "")
}

func TestExpiredKeysOfALastingSessionAreOnlyForEarlierFeeds(t *testing.T) {
	e2etest.Virtual(t, testExpiredKeysOfALastingSessionAreOnlyForEarlierFeeds)
}

func testExpiredKeysOfALastingSessionAreOnlyForEarlierFeeds(t *testing.T) {
	c, addresses := e2etest.NewRedis(t, 1)
	node, redis := c.Sites[0].URL, dialRedis(t, addresses[0])
	ann := node + e2etest.Sessions + "/ann"
	registerFeed(t, node, "first")
	redis("RPUSH message_store:ann hello", "SET agents:session:ann:messages kettle EX 3600")
	redis("SET ann fridge", "HSET agents:session:ann room toaster", "SADD agents:session:ann:counter mixer")
	registerFeed(t, node, "second")
	const lasting, brief = "kettle", "fridge toaster mixer"
	wantWords(t, "the session before the deadline", e2etest.Page(t, ann), lasting+" "+brief, "")
	keys := []string{"ann", "agents:session:ann", "agents:session:ann:counter"}
	for _, key := range keys {
		redis("PEXPIRE " + key + " 500")
	}
	e2etest.Await(t, "the keys to expire", func() bool { return redis("EXISTS "+strings.Join(keys, " ")) == ":0" })
	registerFeed(t, node, "late")

	var answer json.RawMessage
	e2etest.Call(t, "PATCH", ann+"/context", object{"a": 1}, 200, &answer)
	for what, text := range map[string]string{
		"the answer to a write": string(answer),
		"the session":           e2etest.Page(t, ann),
		"the copy":              e2etest.Page(t, ann+"/copy"),
		"the list":              e2etest.Page(t, node+e2etest.Sessions),
		"the session's changes": changesAt(t, ann, ""),
		"the space's changes":   changesAt(t, node+spacePath, ""),
		"a new feed":            changesAt(t, node+spacePath, "&feed=late"),
	} {
		wantWords(t, what, text, lasting, brief)
	}
	for _, feed := range []string{"first", "second"} {
		wantWords(t, "the "+feed+" feed", changesAt(t, node+spacePath, "&feed="+feed), lasting+" "+brief, "")
	}
}

func TestExpiredListOfALastingSessionIsOnlyForEarlierFeeds(t *testing.T) {
	e2etest.Virtual(t, testExpiredListOfALastingSessionIsOnlyForEarlierFeeds)
}

func testExpiredListOfALastingSessionIsOnlyForEarlierFeeds(t *testing.T) {
	c, addresses := e2etest.NewRedis(t, 1)
	node, redis := c.Sites[0].URL, dialRedis(t, addresses[0])
	ann := node + e2etest.Sessions + "/ann"
	registerFeed(t, node, "first")
	redis("RPUSH message_store:ann fridge", "SET ann kettle")
	registerFeed(t, node, "second")
	wantWords(t, "the messages before the deadline", e2etest.Page(t, ann+"/messages"), "fridge", "")
	redis("PEXPIRE message_store:ann 500")
	e2etest.Await(t, "the list to expire", func() bool { return redis("EXISTS message_store:ann") == ":0" })
	registerFeed(t, node, "late")

	var answer json.RawMessage
	e2etest.Call(t, "POST", ann+"/messages", object{"role": "user", "content": "mixer"}, 201, &answer)
	for what, text := range map[string]string{
		"the messages":          e2etest.Page(t, ann+"/messages"),
		"the copy":              e2etest.Page(t, ann+"/copy"),
		"the session's changes": changesAt(t, ann, ""),
		"the space's changes":   changesAt(t, node+spacePath, ""),
		"a new feed":            changesAt(t, node+spacePath, "&feed=late"),
	} {
		wantWords(t, what, text, "mixer", "fridge")
	}
	for _, feed := range []string{"first", "second"} {
		wantWords(t, "the "+feed+" feed", changesAt(t, node+spacePath, "&feed="+feed), "mixer fridge", "")
	}
	redis("RPUSH message_store:ann toaster")
	wantWords(t, "the next list", e2etest.Page(t, ann+"/messages"), "mixer toaster", "fridge")
}
