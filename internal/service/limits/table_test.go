package limits_test

import (
	"bytes"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/api/httpapi/exchange"
	"github.com/causeway-sync/causeway/internal/api/httpapi/parse"
	"github.com/causeway-sync/causeway/internal/api/redisapi"
	"github.com/causeway-sync/causeway/internal/auth/audit"
	"github.com/causeway-sync/causeway/internal/auth/authn"
	"github.com/causeway-sync/causeway/internal/auth/provider"
	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/service/limits"
	"github.com/causeway-sync/causeway/internal/session"
)

// limit is one row of the table: the input, its limit, and what a client gets past the limit.
type limit struct{ what, most, past string }

type section struct {
	title  string
	limits []limit
}

// table lists all limits. Each value comes from the constant that enforces it.
func table() []section {
	return []section{
		{"Requests", append([]limit{
			{"a body", size(exchange.MaxBodyBytes), "`body_too_large`"},
			{"a body that may carry [large values](../develop/files.md#large-values)", "`limits.file_bytes` and " + size(exchange.MaxBodyBytes) +
				" more; at most three eighths of the memory for requests", "`body_too_large`"},
			{"nesting of JSON", count(session.MaxJSONDepth) + " levels", "`too_deep`"},
			{"memory for requests and answers", "a quarter of `limits.memory`, at least " + size(limits.MinBudget), "`memory_share`"},
			{"a long poll", span(parse.MaxWait), "ends then"},
		}, requestLimits()...)},
		{"HTTP/2", http2Limits()},
		{"Sessions", sessionLimits()},
		{"Files", fileLimits()},
		{"Live updates", liveLimits()},
		{"Files that commands read", commandLimits()},
		{"Between nodes", nodeLimits()},
		{"Redis", []limit{
			{"connections", count(redisapi.MaxClients) + ", and a quarter of the file descriptors", "`ERR max number of clients reached`"},
			{"connections that have yet to show a token", count(redisapi.MaxGuests) + "; fewer with little memory or few descriptors",
				"the oldest gets `NOAUTH` and is closed"},
			{"time to show a token", span(redisapi.GuestTime), "`NOAUTH`, closed"},
			{"a command before `AUTH`", count(redisapi.MaxGuestArgs) + " arguments, " + size(redisapi.MaxGuestCommand),
				"`ERR Protocol error`, closed"},
			{"a command", count(redisapi.MaxArgs) + " arguments, " + size(redisapi.MaxCommand),
				"`ERR command too large`; for too many arguments `ERR Protocol error`, closed"},
			{"an argument", size(redisapi.MaxArg), "`ERR command too large`"},
			{"an inline command", size(redisapi.MaxLine), "`ERR Protocol error`, closed"},
			{"time to send a command", span(redisapi.HalfCommand), "closed"},
			{"a reply, also that of `EXEC`", size(redisapi.MaxReply), "`ERR reply too large`"},
			{"time to take a reply", span(redisapi.SlowReader), "closed"},
			{"commands after `MULTI`", count(redisapi.MaxQueued), "`ERR more than … commands`, then `EXECABORT`"},
			{"bytes after `MULTI`", size(redisapi.MaxQueuedBytes), "`ERR transaction too large`, then `EXECABORT`"},
			{"messages and sessions that `EXEC` reads", count(redisapi.MaxVisits), "`ERR transaction reads too much`"},
			{"commands of an `EXEC` that fail after they began to write", count(redisapi.MaxUndone), "`EXECABORT`"},
			{"members of the sets that a command combines", count(redisapi.MaxVisits), "`ERR sets too large to combine`"},
			{"watched keys", size(redisapi.MaxWatchedBytes) + ", about 10,000 keys", "`ERR too many watched keys`"},
			{"name of a channel or connection", size(redisapi.MaxName), "`ERR name too long`"},
			{"a pattern", size(redisapi.MaxPattern), "`ERR pattern too long`"},
			{"wildcards of a pattern", count(redisapi.MaxWildcards), "`ERR pattern too complex`"},
			{"subscriptions of a connection", count(redisapi.MaxSubscriptions), "`ERR too many subscriptions`"},
			{"different patterns of a client", count(redisapi.MaxPatterns), "`ERR too many patterns`"},
			{"unread messages of a subscriber", size(redisapi.MaxPending), "closed, with a warning in the log"},
			{"memory for connections, commands, replies and subscriptions", "the client's share, as for requests", "`ERR memory_share`"},
		}},
		{"Lua scripts", scriptLimits()},
		{"Tokens and audit", []limit{
			{"a token", size(token.MaxBytes), "`token_invalid`"},
			{"a token of an identity provider", size(token.MaxProviderBytes), "`token_invalid`"},
			{"keys of an identity provider", size(provider.KeysBytes), "the earlier keys stay"},
			{"keys in a provider's set", count(token.MaxProviderKeys), "later ones are left out"},
			{"fetches of keys for tokens with an unknown key", count(provider.KeysBurst) + ", then one in " + span(provider.KeysGap), "`token_invalid`"},
			{"the wait for such a fetch", span(provider.KeysWait), "`unavailable`"},
			{"tokens from which a token descends", count(token.MaxLineage), "`invalid_body`"},
			{"new tokens, by the clients of one subject", count(authn.TokensPerSecond) + " a second, " + count(authn.TokensAtOnce) + " at once", "`rate_limited`"},
			{"new tokens, by all descendants of one token", count(authn.TokenFamilyShare) + " times as many", "`rate_limited`"},
			{"a field of an audit line", size(audit.MaxFieldBytes) + "; a scope " + size(audit.MaxScopeBytes) + "; a list " + count(audit.MaxListItems) + " items", "is cut"},
			{"audit lines about refusals in " + span(audit.RefusalWindow), count(audit.MaxRefusals) + "; of one address " + count(audit.MaxClientRefusals), "one line counts the rest"},
			{"feeds of other nodes that get audit lines, for one edge in " + span(audit.CarriedWindow), count(audit.MaxCarriedFeeds), "one line counts the other frames"},
			{"an audit file", size(audit.MaxFileBytes), "is [rotated](security.md#bounds)"},
		}},
	}
}

// size writes bytes in the largest unit that divides them.
func size(n int) string {
	for _, u := range []struct {
		name  string
		shift int
	}{{"GiB", 30}, {"MiB", 20}, {"KiB", 10}} {
		if n%(1<<u.shift) == 0 {
			return count(n>>u.shift) + " " + u.name
		}
	}
	return count(n) + " bytes"
}

// count writes a number with commas between thousands.
func count(n int) string {
	if n < 1000 {
		return strconv.Itoa(n)
	}
	return fmt.Sprintf("%s,%03d", count(n/1000), n%1000)
}

// span writes a duration in the largest unit of which it is a multiple.
func span(d time.Duration) string {
	for _, u := range []struct {
		name string
		unit time.Duration
	}{{"days", 24 * time.Hour}, {"h", time.Hour}, {"min", time.Minute}, {"s", time.Second}} {
		if d > u.unit && d%u.unit == 0 {
			return count(int(d/u.unit)) + " " + u.name
		}
	}
	return d.String()
}

const page = "../../../docs/reference/limits.md"

// TestDocumentedLimits keeps the table of docs/reference/limits.md equal to the code. UPDATE=1 writes it.
func TestDocumentedLimits(t *testing.T) {
	var b strings.Builder
	for _, s := range table() {
		fmt.Fprintf(&b, "\n## %s\n\n| input | limit | past the limit |\n|---|---|---|\n", s.title)
		for _, l := range s.limits {
			fmt.Fprintf(&b, "| %s | %s | %s |\n", l.what, l.most, l.past)
		}
	}
	text, want := withTable(t, "limits", b.String()+"\n")
	if os.Getenv("UPDATE") != "" {
		if err := os.WriteFile(page, want, 0o644); err != nil {
			t.Fatal(err)
		}
	} else if !bytes.Equal(text, want) {
		t.Errorf("%s differs from the code; run UPDATE=1 go test ./internal/service/limits -run Documented and read the change", page)
	}
}

// withTable returns the page as it is, and with the named table replaced.
func withTable(t *testing.T, name, table string) (text, replaced []byte) {
	t.Helper()
	text, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	begin, end := []byte("<!-- "+name+" -->\n"), []byte("<!-- end of "+name+" -->\n")
	before, rest, ok1 := bytes.Cut(text, begin)
	_, after, ok2 := bytes.Cut(rest, end)
	if !ok1 || !ok2 {
		t.Fatalf("%s has no place for the table of %s", page, name)
	}
	return text, slices.Concat(before, begin, []byte(table), end, after)
}
