package token_test

import (
	"crypto"
	"crypto/ed25519"
	"errors"
	"fmt"
	"reflect"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/token"
)

// TestRevocationReachesDescendants revokes each token of the longest chain, by id and by subject.
func TestRevocationReachesDescendants(t *testing.T) {
	t.Parallel()
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	begin := time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)
	parent := token.Claims{Subject: "root", Issued: begin} // of a data directory
	var chain []token.Claims
	for i := 0; ; i++ {
		at := begin.Add(time.Duration(i) * time.Minute)
		text, err := token.Sign(&token.Claims{ID: fmt.Sprint("t-", i), Subject: fmt.Sprint("agent-", i), Scope: token.Everything(),
			Cluster: "acme", Issued: at, Expires: at.Add(time.Hour), Lineage: parent.ChildLineage()}, key, nil)
		if i > token.MaxLineage {
			if !errors.Is(err, token.ErrInvalid) {
				t.Fatalf("a token behind %d others: %v", i, err)
			}
			break
		}
		if err == nil {
			parent, err = token.Check(text, []crypto.PublicKey{key.Public()}, "acme", token.At(at))
		}
		if err != nil {
			t.Fatal(err)
		}
		chain = append(chain, parent)
	}
	for i, c := range chain {
		earlier := token.Revocation{Subject: c.Subject, Before: c.Issued.Add(-time.Second)}
		for _, r := range []token.Revocation{{ID: c.ID}, {Subject: c.Subject, Before: c.Issued}, earlier} {
			var set token.Revoked
			set.Add(r, earlier, token.Revocation{Subject: "root", Before: begin})
			for j := range chain {
				if got, want := set.Hits(&chain[j]), j >= i && !reflect.DeepEqual(r, earlier); got != want {
					t.Errorf("%+v hits token %d: %v, want %v", r, j, got, want)
				}
			}
		}
	}
}

func TestExchangedTokenEndsWithTheProvidersToken(t *testing.T) {
	t.Parallel()
	at := time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)
	login := token.Claims{Subject: "ann", Provider: "https://id.example", MaxExchange: token.MaxExchanged, Issued: at}
	own, err := login.Exchanged(at.Add(time.Minute), time.Hour) // at a node that has not heard of the revocation
	if err != nil {
		t.Fatal(err)
	}
	var set token.Revoked
	set.Add(token.Revocation{Subject: "ann", Before: at})
	if !set.Hits(&own) {
		t.Errorf("the token with lineage %+v holds", own.Lineage)
	}
}
