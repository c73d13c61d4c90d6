package syncconfig

import (
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/protocol"
)

// TestDeclarations holds each key to the rules in the comment of [Keys].
func TestDeclarations(t *testing.T) {
	t.Parallel()
	single := []reflect.Kind{reflect.Bool, reflect.Int, reflect.Int64, reflect.Uint64, reflect.Float64, reflect.String}
	for field, standard := range reflect.ValueOf(Default()).Fields() {
		if !field.IsExported() || field.Tag.Get("yaml") == "" || field.Tag.Get("help") == "" {
			t.Errorf("%s must be exported, with a yaml tag and a help tag", field.Name)
		}
		if role := Role(field.Tag.Get("role")); role != "" && role != Edge && role != Core {
			t.Errorf("%s has the role %q, want edge, core or none", field.Name, role)
		}
		if !slices.Contains(single, field.Type.Kind()) || field.Type == reflect.TypeFor[time.Duration]() {
			t.Errorf("%s is a %s, want a flag, number, text, value.Bytes or value.Duration", field.Name, field.Type)
		}
		if standard.Kind() == reflect.Bool && standard.Bool() {
			t.Errorf("%s is true by default, so nobody can turn it off", field.Name)
		}
	}
	for _, keys := range []Keys{{}, Default()} {
		if err := keys.Validate(); err != nil {
			t.Errorf("%+v: %v", keys, err)
		}
	}
}

// The configuration files of 0.7.0 set these keys. A value that asks for what nodes no longer do is refused.
func TestKeysWithoutEffect(t *testing.T) {
	t.Parallel()
	for _, err := range []error{CheckClearing("auto"), CheckVersions(""), CheckVersions("auto"), CheckVersions("short")} {
		if err != nil {
			t.Error(err)
		}
	}
	for key, err := range map[string]error{"clearing": CheckClearing("legacy"), "versions": CheckVersions("long")} {
		if err == nil || !strings.Contains(err.Error(), "remove the key") {
			t.Errorf("%s: got %v, want the advice to remove the key", key, err)
		}
	}
}

func TestRolesAndDefaults(t *testing.T) {
	t.Parallel()
	type keys struct {
		Both, Unset int
		AtEdge      int `role:"edge"`
		AtCore      int `role:"core"`
	}
	standard, given := keys{1, 2, 3, 4}, keys{10, 0, 30, 40}
	for role, want := range map[Role]keys{Edge: {10, 2, 30, 4}, Core: {10, 2, 3, 40}} {
		if got := overlay(standard, given, role); got != want {
			t.Errorf("%s runs with %+v, want %+v", role, got, want)
		}
	}
}

func TestMachines(t *testing.T) {
	t.Parallel()
	plain := Settings{Keys: Default()}
	if got, want := plain.EdgeMachine(), protocol.DefaultEdgeConfig(); !reflect.DeepEqual(got, want) {
		t.Errorf("the defaults give %+v, want %+v", got, want)
	}
	want := protocol.DefaultCoreConfig()
	want.Freeing = protocol.FreeInNewCluster
	if got := plain.CoreMachine(); !reflect.DeepEqual(got, want) {
		t.Errorf("the defaults give %+v, want %+v", got, want)
	}
	s := Settings{Keys: Default(), Neighbours: true, History: time.Hour + time.Microsecond, LinkTimeout: time.Minute, PackFrames: true}
	if m := s.EdgeMachine(); !m.Near || m.History != time.Hour || m.Quiet != 2*time.Minute {
		t.Errorf("%+v gives %+v", s, m)
	}
	if m := s.CoreMachine(); !m.Packs {
		t.Errorf("%+v gives %+v", s, m)
	}
}
