package redisapi

import (
	"os"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/causeway-sync/causeway/internal/api/luascript"
)

// scriptPeers returns a connection to a node and one to redis-server.
func scriptPeers(t *testing.T) (ours, theirs *client) {
	t.Helper()
	return run(t, &Server{scriptTime: time.Hour})("all"), dialUnix(t, redis(t))
}

//test:system runs redis-server
func TestScriptsLikeRedis(t *testing.T) {
	t.Parallel()
	ours, theirs := scriptPeers(t)
	text, err := os.ReadFile("testdata/scripts.txt")
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(text)) {
		script, anyError := strings.CutPrefix(strings.TrimSpace(line), "~")
		if script == "" || script[0] == '#' {
			continue
		}
		args := []string{"EVAL", script, "2", "k1", "k2", "3", "010", "a b"}
		got, want := ours.do(args...), theirs.do(args...)
		if anyError && strings.HasPrefix(got, "-ERR") && strings.HasPrefix(want, "-ERR") {
			continue
		}
		if got != want || anyError {
			t.Errorf("%s\n gives %s\n Redis %s", script, got, want)
		}
	}
}

//test:system runs redis-server
func TestScriptCommandsLikeRedis(t *testing.T) {
	t.Parallel()
	ours, theirs := scriptPeers(t)
	const incr, get = "return(redis.call('incr',KEYS[1]))", "return(redis.call('get',KEYS[1]))"
	sha := luascript.SHA([]byte(incr))
	for line := range strings.SplitSeq(strings.NewReplacer("$incr", incr, "$get", get, "$sha", sha, "$SHA", strings.ToUpper(sha)).Replace(
		"EVALSHA $sha 1 n; SCRIPT EXISTS $sha; SCRIPT LOAD $incr; SCRIPT EXISTS x $sha; EVALSHA $sha 1 n; EVALSHA $SHA 1 n;"+
			"EVAL_RO $get 1 n; EVAL_RO $incr 1 n; EVALSHA_RO $sha 1 n; SCRIPT FLUSH; EVALSHA $sha 1 n; EVAL $incr 1 n; EVALSHA $sha 1 n;"+
			"EVAL $get x; EVAL $get -1; EVAL $get 2 n; EVAL $get; SCRIPT; SCRIPT LOAD; SCRIPT EXISTS; SCRIPT FLUSH x; SCRIPT KILL; SCRIPT x;"+
			"SCRIPT FLUSH ASYNC; MULTI; EVALSHA $sha 1 n; SCRIPT LOAD $incr; INCR n; EVALSHA $sha 1 n; EVAL error('x') 0; GET n; EXEC;"+
			"EVAL #!lua~flags=no-writes|$incr 1 n; EVAL #!lua|$incr 1 n; EVAL local~a|error('x') 0"), ";") {
		args := strings.Fields(line)
		for i := range args {
			args[i] = strings.NewReplacer("~", " ", "|", "\n").Replace(args[i])
		}
		if got, want := ours.do(args...), theirs.do(args...); got != want {
			t.Errorf("%q\n gives %s\n Redis %s", args, got, want)
		}
	}
}

// The pattern matcher is our own, so it is compared on drawn patterns too.
//
//test:system runs redis-server
func TestScriptPatternsLikeRedis(t *testing.T) {
	t.Parallel()
	ours, theirs := scriptPeers(t)
	const script = `local s, p, all = ARGV[1], ARGV[2], {}
		local function try(...) local r = {pcall(...)} return r[1] and r or "error" end
		return {try(string.find, s, p), try(string.match, s, p, 2), try(string.gsub, s, p, "<%1>"),
			try(function() for a in s:gmatch(p) do all[#all + 1] = a end return all end)}`
	joined := func(parts string) *rapid.Generator[string] {
		return rapid.Map(rapid.SliceOfN(rapid.SampledFrom(strings.Fields(parts)), 0, 8), func(s []string) string { return strings.Join(s, "") })
	}
	subjects := joined("a a b B 1 ( ) - ] ^ .")
	patterns := joined("a a b . . * + - ? ( ) () (a) (.-) ^ $ %a %A %d %l %u %p %w %x %. % %1 %b() %f[a] [ab] [^a] [a-c] [%d-] []] [ ]")
	rapid.Check(t, func(t *rapid.T) {
		for range 10 {
			args := []string{"EVAL", script, "0", subjects.Draw(t, "subject"), patterns.Draw(t, "pattern")}
			if got, want := ours.do(args...), theirs.do(args...); got != want {
				t.Fatalf("%q gives %s, Redis %s", args[3:], got, want)
			}
		}
	})
}
