package network

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/need"
	"github.com/causeway-sync/causeway/internal/testing/nodetest"
)

// TestConsoleOverHTTPS: staff use the console from another machine, in a browser that checks certificates. The node shows
// the cluster's certificate under its own name, and that of its own authority under tls.local_name.
func TestConsoleOverHTTPS(t *testing.T) {
	t.Parallel()
	need.Integrations(t)
	need.Tool(t, "certutil")
	need.Tool(t, "nsenter")
	l := newLAN(t, "example.net", "core", "desk")
	core, desk := l.hosts["core"], l.hosts["desk"]
	l.addName("hq.internal", "core")
	core.write("core.yaml", fmt.Sprintf("api: 0.0.0.0:7001\nclock: {chrony: off}\ntls: {local_name: hq.internal, local_dir: %q}\n", core.dir))
	l.enter("core$ causeway cluster found acme --data data --name core", "core$ causeway core --config core.yaml --data data --name core")
	var token string
	nodetest.Await(t, "the core makes a token", func() bool {
		var err error
		token, err = core.run(nil, l.causeway, "token", "create", "sue", "--scope", "write:default,status", "--data", "data")
		return err == nil
	})
	clusterRoot := core.write("root.crt", core.must(nil, l.causeway, "cluster", "root", "show", "--data", "data"))

	for _, c := range []struct{ name, root, other string }{
		{"core", clusterRoot, "hq.internal"},
		{"hq.internal", filepath.Join(core.dir, "hq.internal.root.crt"), "core"},
	} {
		page := desk.browse("about:blank", desk.homeThatTrusts(c.root))
		if got := page.Refusal("https://" + c.other + ":7001/"); !strings.Contains(got, "ERR_CERT_AUTHORITY_INVALID") {
			t.Fatalf("a browser with the root for %s says %q to %s", c.name, got, c.other)
		}
		sees := func(text string) { page.Until(fmt.Sprintf("document.body.innerText.includes(%q)", text)) }
		enter := func(field, text string) {
			page.Until(fmt.Sprintf("document.querySelector(%q)", field))
			page.Eval(fmt.Sprintf("document.querySelector(%q).focus()", field))
			page.Type(text)
			page.Enter()
		}
		page.Go("https://" + c.name + ":7001/")
		enter("input[name=token]", token)
		sees("Disk of core")

		page.Eval(fmt.Sprintf(`import("./causeway.js").then(async ({ Client }) => {
			const customer = new Client({ nodes: [location.origin], token: %q });
			window.chat = customer.session(%q, { open: {} });
			await chat.append({ role: "user", content: "Is my parcel here?" });
			location.hash = "session/default/" + chat.id;
		})`, token, c.name))
		sees("Is my parcel here?")
		// No poll reads a conversation again that has not changed, so the photo appears only if the page follows the session.
		page.Eval(`(async () => {
			const canvas = new OffscreenCanvas(48, 32);
			canvas.getContext("2d");
			await chat.append({ role: "user", content: [await chat.putFile(await canvas.convertToBlob(), { name: "parcel.png" })] });
		})()`)
		page.Until(`document.querySelector("main img")?.naturalWidth === 48`)
		enter(".reply textarea", "It is on shelf 3.")
		sees("sue (human)")
	}
}

// homeThatTrusts returns a new home directory, whose browser accepts the certificates of a root.
func (h *host) homeThatTrusts(root string) string {
	h.t.Helper()
	home := h.t.TempDir()
	store := filepath.Join(home, ".pki", "nssdb")
	if err := os.MkdirAll(store, 0o700); err != nil {
		h.t.Fatal(err)
	}
	h.must(nil, "certutil", "-d", "sql:"+store, "-A", "-t", "C,,", "-n", "root", "-i", root)
	return home
}
