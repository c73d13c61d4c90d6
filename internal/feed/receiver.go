package feed

import (
	"crypto/pbkdf2"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"net/url"
	"strings"
)

// DefaultName is the name of a feed that was given none. Two commands can use it by accident, so its position is stored
// with a hash of the receiver's address.
const DefaultName = "default"

var errOtherReceiver = errors.New("the feed without a name has its position for another address. " +
	"Give a new receiver its own --name. If the same receiver has moved, add --name " + DefaultName)

// hashRounds makes it slow to guess a secret in the path or the query of an address from the stored hash.
const hashRounds = 100_000

// identifyReceiver sets the hash that the feed stores with its position. It refuses the position of another receiver.
func (f *Feed) identifyReceiver(at *positionSession) (err error) {
	if f.Name != DefaultName || f.shared { // a feed of all spaces must be given its name
		return nil
	}
	stored := at.Context.Receiver
	salt, _, hashed := strings.Cut(stored, ":")
	if !hashed {
		salt = rand.Text()
	}
	if f.receiver, err = hashAddress(f.Address, salt); err != nil {
		return err
	}
	if hashed && f.receiver != stored && at.Context.Since != "" && !f.Named {
		return errOtherReceiver
	}
	return nil
}

// hashAddress returns "SALT:HASH". It leaves out the login and a broker's options, which do not choose the receiver.
func hashAddress(address, salt string) (string, error) {
	u, err := url.Parse(address)
	if err != nil {
		return "", errNoURL
	}
	receiver := url.URL{Scheme: u.Scheme, Host: strings.ToLower(u.Host), Path: u.Path}
	if u.Scheme == "http" || u.Scheme == "https" {
		receiver.RawQuery = u.RawQuery
	}
	hash, err := pbkdf2.Key(sha256.New, receiver.String(), []byte(salt), hashRounds, 16)
	if err != nil {
		return "", fmt.Errorf("hash the receiver's address: %w", err)
	}
	return fmt.Sprintf("%s:%x", salt, hash), nil
}
