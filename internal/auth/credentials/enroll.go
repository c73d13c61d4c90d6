package credentials

import (
	"cmp"
	"crypto/rand"
	"crypto/x509"
	"errors"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/protocol/peers"
)

// Enroll makes a node of this machine a member of the cluster that was founded in the directory
// from, whose core node does not run. A node that is one already stays as it is.
func Enroll(from, data string, who trust.Identity) error {
	if Exist(data) {
		return nil
	}
	own, err := Load(from)
	if err != nil {
		return err
	}
	records, err := own.OpenRecords(from, func(error) {}) // those that cannot be read come again
	if err != nil {
		return err
	}
	who.Cluster, who.Region = own.Who.Cluster, cmp.Or(who.Region, own.Who.Region)
	i := trust.Invitation{Core: who.Role == peers.Core}
	if _, err := rand.Read(i.ID[:]); err != nil {
		return err
	}
	j, err := NewJoining(data, i)
	if err != nil {
		return err
	}
	j.Root = own.Root
	now, certificate := time.Now(), (*x509.Certificate)(nil)
	if i.Core {
		var root trust.Signer
		if root, err = RootKey(from); err == nil {
			certificate, err = trust.NewIssuer(rand.Reader, now, root, who.Name, who.Region, j.key.Public())
		}
	} else {
		certificate, err = trust.NewNode(rand.Reader, now, own.Issuer, who, j.key.Public())
	}
	if err != nil {
		return err
	}
	turn := 0
	records.Read(func(b *trust.Ledger) { turn = b.Turn(who.Name) })
	record, err := trust.SignJoined(rand.Reader, own.Issuer, i.IDText(), trust.Joined{Node: certificate.Raw, Turn: turn, At: now})
	if err != nil {
		return err
	}
	_, failed := records.Add(record)
	told := trust.JoinTold{Certificate: certificate.Raw, Issuer: own.Issuer.Certificate.Raw, Name: who.Name,
		Issuers: [][]byte{own.Issuer.Certificate.Raw}, ClusterName: own.Settings.ClusterName, Plain: own.Settings.Plain}
	records.Read(func(b *trust.Ledger) { b.Welcome(&told, who, own.Who.Region) })
	_, err = j.Take(told)
	return errors.Join(failed, err)
}
