package front

import (
	"crypto/tls"
	"crypto/x509"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// verifyShown checks the certificate that a client of a name gets.
func verifyShown(t *testing.T, w *webCertificate, name string, roots *x509.CertPool, at time.Time) {
	t.Helper()
	shown, err := w.config().GetCertificate(&tls.ClientHelloInfo{ServerName: name})
	if err != nil {
		t.Fatal(err)
	}
	issuer, err := x509.ParseCertificate(shown.Certificate[1])
	if err != nil {
		t.Fatal(err)
	}
	opts := x509.VerifyOptions{DNSName: name, Roots: roots, Intermediates: x509.NewCertPool(), CurrentTime: at}
	opts.Intermediates.AddCert(issuer)
	if _, err := shown.Leaf.Verify(opts); err != nil {
		t.Errorf("certificate for %q: %v", name, err)
	}
}

func TestLocalCertificate(t *testing.T) {
	t.Parallel()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	data, own := founded(t)
	n, dir := openNode(t), filepath.Join(t.TempDir(), "shop")
	c := AccessConfig{API: "0.0.0.0:7101", Data: data, Own: own, TLS: TLSConfig{LocalName: "shop.local", LocalDir: dir}}
	start := func() *webCertificate {
		w, err := newWebCertificate(t.Context(), n, c)
		must(err)
		return w
	}
	check := func(w *webCertificate, fault string) {
		t.Helper()
		w.check(t.Context())
		if got := degraded(t, n); (len(got) == 0) != (fault == "") || len(got) > 0 && !strings.Contains(got[0].Detail, fault) {
			t.Fatalf("degraded %+v, want %q", got, fault)
		}
	}

	w := start()
	if check(w, dir); checkLocal(c) == nil {
		t.Error("checkLocal accepts a missing directory")
	}
	must(os.Mkdir(dir, 0o700))
	must(checkLocal(c))
	check(w, "")
	for suffix, want := range map[string]os.FileMode{localAuthority: 0o600, localServer: 0o640, localRoot: 0o644} {
		if info, err := os.Stat(w.local.path(suffix)); err != nil || info.Mode() != want {
			t.Errorf("%s: %v, %v, want mode %v", suffix, info, err, want)
		}
	}
	root, err := os.ReadFile(w.local.path(localRoot))
	must(err)
	tablet, cluster := x509.NewCertPool(), x509.NewCertPool()
	tablet.AppendCertsFromPEM(root)
	cluster.AddCert(own.Root)
	verifyShown(t, w, "Shop.local", tablet, time.Now())
	for _, name := range []string{"", "localhost", own.Who.Name, own.Who.Name + ".local"} {
		verifyShown(t, w, name, cluster, time.Now())
	}

	// The root outlasts restarts and renewals, and the dates are the core's.
	w = start()
	verifyShown(t, w, "shop.local", tablet, time.Now())
	later := time.Now().AddDate(10, 0, 0)
	must(w.local.renew(&x509.Certificate{NotBefore: later, NotAfter: later.Add(time.Hour)}))
	verifyShown(t, w, "shop.local", tablet, later)
	file, err := tls.LoadX509KeyPair(w.local.path(localServer), w.local.path(localServer))
	if err != nil || !file.Leaf.Equal(w.local.now.Load().Leaf) {
		t.Errorf("the server's file was not renewed: %v", err)
	}

	// A file that cannot be written does not stop the API.
	must(os.Remove(w.local.path(localServer)))
	must(os.Mkdir(w.local.path(localServer), 0o700))
	w = start()
	check(w, localServer)
	verifyShown(t, w, "shop.local", tablet, time.Now())

	// A damaged authority is not replaced, and the other clients go on.
	must(os.WriteFile(w.local.path(localAuthority), root, 0o600))
	w = start()
	if check(w, "restore the file"); checkLocal(c) == nil {
		t.Error("checkLocal accepts a damaged authority")
	}
	verifyShown(t, w, "localhost", cluster, time.Now())
}

func TestLocalNameIsValidated(t *testing.T) {
	t.Parallel()
	for name, want := range map[string]bool{
		"shop.local": true, "till.store-42.internal": true, "shop.home.arpa": true,
		"": false, "local": false, ".local": false, "com": false, "shop.local.example.com": false, "*.local": false, "10.0.0.1": false,
		"Shop.local": false, "../shop.local": false, strings.Repeat("a", 60) + ".local": false,
	} {
		if err := (TLSConfig{LocalName: name, LocalDir: "shop"}).Validate(); (err == nil) != want {
			t.Errorf("Validate of %q = %v, want it accepted: %t", name, err, want)
		}
	}
	for _, c := range []TLSConfig{{LocalName: "shop.local"}, {LocalName: "shop.local", LocalDir: "shop", Certificate: "a", Key: "b"}} {
		if c.Validate() == nil {
			t.Errorf("Validate accepts %+v", c)
		}
	}
}
