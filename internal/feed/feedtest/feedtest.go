// Package feedtest has what tests of change feeds need: certificates of a private authority, and a NATS server.
package feedtest

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"net"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// Certificates are the PEM files of a private authority and of one certificate that it signed. The certificate
// is good for a server at 127.0.0.1 and for a client.
type Certificates struct {
	CA, Cert, Key string
	Both          string      // key and certificate in one file
	Server        *tls.Config // demands a client certificate
}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// File writes a file that only its owner can read, and returns its path.
func File(t testing.TB, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "file")
	check(t, os.WriteFile(path, []byte(text), 0o600))
	return path
}

// NewCertificates makes a new authority.
func NewCertificates(t testing.TB) Certificates {
	t.Helper()
	caKey, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	check(t, err)
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	check(t, err)
	from, until := time.Now().Add(-time.Hour), time.Now().Add(24*time.Hour)
	ca := &x509.Certificate{Subject: pkix.Name{CommonName: "test authority"}, NotBefore: from, NotAfter: until,
		IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign}
	leaf := &x509.Certificate{Subject: pkix.Name{CommonName: "test"}, NotBefore: from, NotAfter: until,
		IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)}, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth}}
	encode := func(kind string, der []byte, err error) string {
		check(t, err)
		return string(pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der}))
	}
	der, err := x509.CreateCertificate(rand.Reader, ca, ca, caKey.Public(), caKey)
	caText := encode("CERTIFICATE", der, err)
	der, err = x509.CreateCertificate(rand.Reader, leaf, ca, key.Public(), caKey)
	certText := encode("CERTIFICATE", der, err)
	der, err = x509.MarshalPKCS8PrivateKey(key)
	keyText := encode("PRIVATE KEY", der, err)
	pair, err := tls.X509KeyPair([]byte(certText), []byte(keyText))
	check(t, err)
	pool := x509.NewCertPool()
	pool.AppendCertsFromPEM([]byte(caText))
	return Certificates{CA: File(t, caText), Cert: File(t, certText), Key: File(t, keyText), Both: File(t, keyText+certText),
		Server: &tls.Config{Certificates: []tls.Certificate{pair}, ClientCAs: pool, ClientAuth: tls.RequireAndVerifyClientCert}}
}

// NATS is a NATS server with a stream for the subjects changes.>.
type NATS struct {
	Server *server.Server
	Stream jetstream.Stream
}

// StartNATS starts the server on loopback. login is what the test's own connection needs.
func StartNATS(t testing.TB, o *server.Options, stream jetstream.StreamConfig, login ...nats.Option) NATS {
	t.Helper()
	o.Host, o.Port, o.JetStream, o.StoreDir, o.NoLog, o.NoSigs = "127.0.0.1", -1, true, t.TempDir(), true, true
	srv, err := server.NewServer(o)
	check(t, err)
	go srv.Start()
	t.Cleanup(func() {
		srv.Shutdown()
		srv.WaitForShutdown()
	})
	if !srv.ReadyForConnections(time.Minute) {
		t.Fatal("the NATS server does not start")
	}
	nc, err := nats.Connect("", append(login, nats.InProcessServer(srv), nats.Timeout(time.Minute))...)
	check(t, err)
	t.Cleanup(nc.Close)
	js, err := jetstream.New(nc, jetstream.WithDefaultTimeout(time.Minute))
	check(t, err)
	stream.Name, stream.Subjects = "CHANGES", []string{"changes.>"}
	s, err := js.CreateStream(t.Context(), stream)
	check(t, err)
	return NATS{srv, s}
}

// Messages returns all messages of the stream, in their order.
func (n NATS) Messages(t testing.TB) []*jetstream.RawStreamMsg {
	t.Helper()
	info, err := n.Stream.Info(t.Context())
	check(t, err)
	list := make([]*jetstream.RawStreamMsg, info.State.LastSeq)
	for i := range list {
		list[i], err = n.Stream.GetMsg(t.Context(), uint64(i+1))
		check(t, err)
	}
	return list
}
