package front

import (
	"crypto/rand"
	"crypto/x509"
	"errors"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/trust"
)

func TestWrongClockFetchesOneWebCertificate(t *testing.T) {
	t.Parallel()
	data, own := founded(t)
	issuer := own.Issuer
	own.Issuer = trust.Signer{}
	w, err := newWebCertificate(t.Context(), openNode(t), AccessConfig{Data: data, Own: own})
	if err != nil {
		t.Fatal(err)
	}
	for _, months := range []int{5, -5} {
		ask, take, err := w.ask()
		key, failed := x509.ParsePKIXPublicKey(ask.Key)
		if err := errors.Join(err, failed); err != nil {
			t.Fatal(err)
		}
		made, err := trust.NewWeb(rand.Reader, time.Now().AddDate(0, months, 0), issuer, "till-7", ask.Addresses, key)
		if err != nil {
			t.Fatal(err)
		}
		if err := take(trust.WebTold{Certificate: made.Raw, Issuer: issuer.Certificate.Raw}); err != nil || w.wanted() {
			t.Errorf("%d months apart: %v, another is wanted at once: %t", months, err, w.wanted())
		}
		if w.fetched.Store(new(time.Now().Add(-refetchWeb))); !w.wanted() {
			t.Errorf("%d months apart: no other is wanted after %v", months, refetchWeb)
		}
	}
}
