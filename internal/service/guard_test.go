package service

import (
	"context"
	"errors"
	"io"
	"reflect"
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/waiting"
)

// absentNode panics when one of its methods is called.
type absentNode struct {
	Service
	Host
}

// TestEveryMethodHasARule calls each method of the node's interfaces through the guard, without a client and with a
// token of another space. A call that reaches the node panics.
func TestEveryMethodHasARule(t *testing.T) {
	t.Parallel()
	g := NewGuard(absentNode{})
	stranger := WithClient(t.Context(), claims(t, "erase:other"))
	for _, c := range []struct {
		of      reflect.Type
		guarded any
		open    []string // need no client; the guard says why
		absent  []string // only the hub of followers has them, which calls [Check]
	}{
		{reflect.TypeFor[Service](), g, []string{"Shorten", "Expand", "Follow", "Behind", "Ready"}, []string{"Page", "Lacks", "Wire"}},
		{reflect.TypeFor[FileStore](), g.Files(nil), []string{"Largest"}, nil},
		{reflect.TypeFor[Rollouts](), g.Rollouts(nil), nil, nil},
		{reflect.TypeFor[Host](), g.Host(), []string{"MayLack"}, nil},
	} {
		for m := range c.of.Methods() {
			method := reflect.ValueOf(c.guarded).MethodByName(m.Name)
			if absent := slices.Contains(c.absent, m.Name); method.IsValid() == absent {
				t.Errorf("%v.%s: the guard has it: %v, want %v", c.of, m.Name, method.IsValid(), !absent)
			}
			if !method.IsValid() || slices.Contains(c.open, m.Name) {
				continue
			}
			if err := call(t.Context(), method); !errors.Is(err, token.ErrNeeded) {
				t.Errorf("%v.%s without a client: got %v, want %v", c.of, m.Name, err, token.ErrNeeded)
			}
			if m.Name == "Spaces" { // it filters its answer instead
				continue
			}
			if err := call(stranger, method); !errors.Is(err, token.ErrMore) {
				t.Errorf("%v.%s for a stranger: got %v, want %v", c.of, m.Name, err, token.ErrMore)
			}
		}
	}
}

// call calls a method for the space shop and returns its last result.
func call(ctx context.Context, method reflect.Value) error {
	cmd := session.Command{Space: "shop", Session: "shop", Do: session.OpenSession{}}
	samples := []any{ctx, "shop", cmd, []session.Command{cmd}, DigestQuery{Space: "shop"}, waiting.Query{Spaces: []string{"shop"}}}
	var args []reflect.Value
	for in := range method.Type().Ins() {
		arg := reflect.Zero(in)
		if i := slices.IndexFunc(samples, func(s any) bool { return reflect.TypeOf(s).AssignableTo(in) }); i >= 0 {
			arg = reflect.ValueOf(samples[i])
		}
		args = append(args, arg)
	}
	results := method.Call(args)
	err, _ := results[len(results)-1].Interface().(error) // a method without an error refuses nothing
	return err
}

func TestActsOfAdministrators(t *testing.T) {
	t.Parallel()
	errReached := errors.New("reached")
	act := ForAdministrators(func(context.Context, int) (int, error) { return 0, errReached })
	backup := GuardBackup(func(context.Context, io.Writer, bool) error { return errReached })
	increment := GuardIncrement(func(context.Context, io.Writer, io.Reader, bool) error { return errReached })
	for want, ctx := range map[error]context.Context{
		token.ErrNeeded: t.Context(),
		token.ErrMore:   WithClient(t.Context(), claims(t, "erase:* status")),
		errReached:      WithClient(t.Context(), claims(t, "admin")),
	} {
		if _, err := act(ctx, 0); !errors.Is(err, want) {
			t.Errorf("act: got %v, want %v", err, want)
		}
		if err := backup(ctx, io.Discard, false); !errors.Is(err, want) {
			t.Errorf("backup: got %v, want %v", err, want)
		}
		if err := increment(ctx, io.Discard, nil, false); !errors.Is(err, want) {
			t.Errorf("increment: got %v, want %v", err, want)
		}
	}
}
