package main

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/region"
	"github.com/causeway-sync/causeway/internal/testing/browsertest"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/need"
)

// devPorts is the base port of a running causeway dev.
type devPorts int

func (p devPorts) url(offset int) string { return fmt.Sprintf("http://%s:%d", devHost, int(p)+offset) }

// prints waits until a command at the node with this offset prints something that matches the pattern.
func (p devPorts) prints(t *testing.T, offset int, pattern string, args ...string) {
	t.Helper()
	want := regexp.MustCompile(pattern)
	within(t, fmt.Sprintf("%v at offset %d prints %s", args, offset, pattern), func() bool {
		_, out, _ := cli(t, "", append(args, "--node", p.url(offset))...)
		return want.MatchString(out)
	})
}

// TestDevRegions: writes cross between the regions unless their link is cut, also after a restart at other ports.
func TestDevRegions(t *testing.T) {
	t.Parallel()
	data := t.TempDir()
	for _, session := range []string{"first", "second"} {
		crossRegions(t, data, session)
	}
	for regions, want := range map[string]string{"1": "was made with --regions 2", "0": "1 or 2", "3": "1 or 2"} {
		code, _, errs := cli(t, "", "dev", "--data", data, "--base-port", fmt.Sprint(freeBase(t)), "--regions", regions)
		if code == 0 || !strings.Contains(errs, want) {
			t.Errorf("--regions %s: exit %d, %q, want %q", regions, code, errs, want)
		}
	}
}

func crossRegions(t *testing.T, data, session string) {
	at := devPorts(freeBase(t))
	defer dev(t, int(at), data, "--regions", "2")()
	at.prints(t, 101, `(?s)region +eu\n.*attached to eu-1`, "status")
	at.prints(t, 102, `(?s)region +us\n.*attached to us-1`, "status")
	ok(t, "session", "create", "--node", at.url(101), session)
	at.prints(t, 101, `"durability":"remote"`, "session", "append", "--json", "--durability", "remote", session, "user", "Hello")
	at.prints(t, 102, "Hello", "session", "get", "first")
	const level = `\neu +1 +1 +0 ops, .* now\n`
	at.prints(t, 2, level, "status") // ops are counted only once the link in this direction has begun

	say(t, "PUT", at.url(0)+"/links/eu-us", "", `{"up":false}`)
	ok(t, "session", "append", "--node", at.url(102), session, "user", "Apart")
	at.prints(t, 2, `(?s)region_away.*\neu +1 +1 +[1-9]\d* ops`, "status")
	at.prints(t, 102, "attached to us-1", "status")
	if out := ok(t, "session", "get", "--node", at.url(101), session); strings.Contains(out, "Apart") {
		t.Errorf("a write crossed the cut link:\n%s", out)
	}
	say(t, "PUT", at.url(0)+"/links/eu-us", "", `{"up":true,"latency":"40ms"}`)
	at.prints(t, 101, "Apart", "session", "get", session)
	at.prints(t, 2, level, "status")

	e2etest.Call(t, "PUT", at.url(0)+"/regions/mars", json.RawMessage(`{"up":false}`), 404, nil)
	e2etest.Call(t, "PUT", at.url(0)+"/regions/eu", json.RawMessage(`{"latency":"1s"}`), 400, nil)
}

// TestRegionsInPages: a person cuts the regions apart and takes one away in the chat, and the console shows it.
//
//test:norace tests pages, with the same nodes as other tests
func TestRegionsInPages(t *testing.T) {
	t.Parallel()
	need.Full(t)
	browsertest.Path(t)
	at := devPorts(freeBase(t))
	defer dev(t, int(at), t.TempDir(), "--regions", "2", "--log", "error")()
	at.prints(t, 1, `\nus .* now\n`, "status")
	ann := operator{chatter{browsertest.Open(t, at.url(0)+"/chat/?name=Ann", 760, 600), t}}
	o := openConsole(t, at.url(1)+"/console/")
	ann.sees("connected to edge-1 in region eu")
	ann.writes("Is my parcel here?")
	at.prints(t, 102, "parcel", "session", "get", "hello")
	at.prints(t, 1, `\nus +1 +1 +0 ops, `, "status")
	o.sees("Regions", "linked")

	ann.presses("eu-us is linked")
	ann.sees("eu-us is cut off", "the other region gets your messages later")
	ann.writes("Anybody there?")
	o.sees("Region us is away.", "1 change", "so its edges are")
	o.looksRight("apart")

	ann.presses("eu is up")
	ann.sees("region eu is away")
	at.prints(t, 101, "attached to us-1", "status")
	ann.sees("edge-1 has failed over to region us")
	at.prints(t, 102, "Anybody there", "session", "get", "hello")
	ann.looksRight("failed-over")

	ann.presses("eu is away")
	ann.presses("eu-us is cut off")
	o.sees("linked", "in region us")
	time.Sleep(region.ReturnAfter) // the edge waits so long before it returns to its usual region
	o.sees("Edges: all 2 are well")
	o.seesNo("Region us is away.")
	o.looksRight("healed")
}

// TestDeskAcrossRegions: staff in one region serve a customer of the other region, also while the regions are apart.
//
//test:norace tests pages, with the same nodes as other tests
func TestDeskAcrossRegions(t *testing.T) {
	t.Parallel()
	need.Full(t)
	browsertest.Path(t)
	at, data := devPorts(freeBase(t)), t.TempDir()
	defer dev(t, int(at), data, "--regions", "2", "--log", "error")()
	at.prints(t, 101, "attached to eu-1", "status")
	at.prints(t, 1, `\nus .* now\n`, "status")
	ok(t, "cluster", "place", "clinic", "eu", "--pin", "--data", filepath.Join(data, "eu-1"))
	say(t, "POST", at.url(1)+"/v1/spaces/clinic/sessions", "Ann", `{"id": "visit"}`)
	photo := e2etest.Attach(t, at.url(101), "hello", grayPhoto(t))
	hello := at.url(101) + e2etest.Sessions + "/hello"
	say(t, "POST", hello+"/messages", "Ann", fmt.Sprintf(`{"role": "user", "content": [{"type": "file", "file": {"file_id": %q, "media_type": "image/png"}}]}`, photo))
	e2etest.Converge(t, "default", at.url(101), at.url(2))

	o := openConsole(t, at.url(2)+"/console/#session/clinic/visit")
	o.sees("is not served in region us", at.url(1))
	o.Eval(`location.hash = "session/default/hello"`)
	o.Until(`document.querySelector("main img")?.naturalWidth === 1200`)

	say(t, "PUT", at.url(0)+"/links/eu-us", "", `{"up":false}`)
	o.presses("Take over")
	o.sees("console took over")
	o.writes("I will send a new kettle.")
	o.sees("console (human)")
	say(t, "POST", hello+"/messages", "agent", `{"role": "assistant", "content": "Anything else?"}`)
	say(t, "PUT", at.url(0)+"/links/eu-us", "", `{"up":true}`)
	o.sees("Anything else?", "without knowing that a person had taken over")

	o.Go(at.url(1) + "/console/#session/default/hello")
	o.sees("I will send a new kettle.", "console took over")
	o.presses("Hand back")
	o.seesNo("console took over")
	o.Go(at.url(2) + "/console/#session/default/hello")
	o.sees("I will send a new kettle.")
	o.seesNo("console took over")
}
