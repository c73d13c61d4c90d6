package front

import (
	"crypto/rand"
	"crypto/x509"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/trust"
)

// moveTo gives the machine of a certificate other addresses.
func moveTo(w *webCertificate, addrs ...string) {
	w.addresses.machine = func() (list []net.IP) {
		for _, a := range addrs {
			list = append(list, net.ParseIP(a))
		}
		return list
	}
}

func TestCoreCertificateFollowsAddress(t *testing.T) {
	t.Parallel()
	data, own := founded(t)
	w, err := newWebCertificate(t.Context(), openNode(t), AccessConfig{API: "0.0.0.0:7001", Data: data, Own: own})
	if err != nil {
		t.Fatal(err)
	}
	renews := func(addrs ...string) bool {
		before := w.leaf()
		moveTo(w, addrs...)
		w.check(t.Context())
		return w.leaf() != before
	}
	for _, addr := range []string{"10.201.0.7", "fd00:201::7"} {
		if !renews(addr) || w.leaf().VerifyHostname(addr) != nil {
			t.Fatalf("at %s the certificate names %v", addr, w.leaf().IPAddresses)
		}
	}
	for what, addrs := range map[string][]string{"a former address": {"10.201.0.7"}, "no address": nil,
		"a public address": {"203.0.113.9"}, "a container": {"fe80::201"}} {
		if renews(addrs...) {
			t.Errorf("%s caused a new certificate", what)
		}
	}
	for i := range 3 * maxFormer {
		w.addresses.spent = time.Time{} // as after a quiet time
		renews(net.IPv4(10, 202, 0, byte(i+1)).String())
	}
	if got := w.leaf().IPAddresses; len(got) != 2+1+maxFormer || w.leaf().VerifyHostname("10.202.0.47") != nil {
		t.Errorf("the certificate names %v, want loopback, the present address and the last %d", got, maxFormer)
	}
	count := 0
	for i := range 10 * renewBurst {
		if renews(net.IPv4(10, 203, 0, byte(i+1)).String()) {
			count++
		}
	}
	if count < renewBurst-1 || count > 2*renewBurst {
		t.Errorf("%d renewals for addresses that never settle, want about %d", count, renewBurst)
	}
}

// An edge that starts at a new address without the core goes on with its certificate, says what that lacks, and asks.
func TestEdgeCertificateFollowsAddress(t *testing.T) {
	t.Parallel()
	data, own := founded(t)
	issuer := own.Issuer
	own.Issuer = trust.Signer{} // as an edge, which has none
	n := openNode(t)
	start := func(api string, addrs ...string) *webCertificate {
		w, err := newWebCertificate(t.Context(), n, AccessConfig{API: api, Data: data, Own: own})
		if err != nil {
			t.Fatal(err)
		}
		moveTo(w, addrs...)
		return w
	}
	reachCore := func(w *webCertificate) {
		ask, take, err := w.ask()
		if err != nil {
			t.Fatal(err)
		}
		key, err := x509.ParsePKIXPublicKey(ask.Key)
		if err != nil {
			t.Fatal(err)
		}
		made, err := trust.NewWeb(rand.Reader, time.Now(), issuer, "till-7", ask.Addresses, key)
		if err == nil {
			err = take(trust.WebTold{Certificate: made.Raw, Issuer: issuer.Certificate.Raw})
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	reachCore(start("0.0.0.0:7101", "192.168.10.20"))
	w := start("0.0.0.0:7101", "10.42.0.7")
	if w.check(t.Context()); !w.wanted() || w.leaf() == nil || len(degraded(t, n)) != 0 {
		t.Fatalf("at a new address: wanted %t, degraded %+v", w.wanted(), degraded(t, n))
	}
	w.unfit = w.unfit.Add(-2 * addressPatience)
	if w.check(t.Context()); len(degraded(t, n)) != 1 || !strings.Contains(degraded(t, n)[0].Detail, "10.42.0.7") {
		t.Errorf("cut off for long: degraded %+v, want the address named", degraded(t, n))
	}
	reachCore(w)
	if w.check(t.Context()); w.wanted() || w.leaf().VerifyHostname("10.42.0.7") != nil || len(degraded(t, n)) != 0 {
		t.Errorf("with the core: wanted %t, names %v, degraded %+v", w.wanted(), w.leaf().IPAddresses, degraded(t, n))
	}
	if start("0.0.0.0:7101", "192.168.10.20").wanted() || start("10.42.0.7:7101", "10.42.0.7", "10.9.9.9").wanted() {
		t.Error("want no new certificate for a former address, nor for one at which the API does not listen")
	}
	w = start("10.43.0.1:7101")
	if reachCore(w); w.leaf().VerifyHostname("10.43.0.1") != nil {
		t.Errorf("the certificate names %v, want the address for which the node waits", w.leaf().IPAddresses)
	}
}
