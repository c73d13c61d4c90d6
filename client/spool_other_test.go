//go:build !windows

package client

import (
	"errors"
	"os"
	"testing"
)

// A relative directory is the one that the kernel finds when the outbox opens, wherever the program goes later.
func TestOutboxKeepsItsRelativeDirectory(t *testing.T) {
	top := t.TempDir()
	if err := errors.Join(os.MkdirAll(top+"/app/v1", 0o700), os.Symlink("app/v1", top+"/current")); err != nil {
		t.Fatal(err)
	}
	t.Chdir(top + "/current")
	o := openOutbox(t, nil, "../outbox")
	t.Chdir(top)
	if _, err := o.Append(&Session{Space: "shop", ID: "hello"}, Draft{Role: "user", Text: "Hello?"}); err != nil {
		t.Fatal(err)
	}
	if got := openOutbox(t, nil, top+"/app/outbox").Len(); got != 1 {
		t.Errorf("%d messages wait, want 1", got)
	}
}
