package main

import (
	"os"
	"reflect"
	"regexp"
	"testing"

	"github.com/causeway-sync/causeway/core"
	"github.com/causeway-sync/causeway/edge"
	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/sync/syncconfig"
)

// TestAnnotatedConfigs: the files in configs/ are the defaults, with every key. The name is
// commented out: two machines with one file must not have one name.
func TestAnnotatedConfigs(t *testing.T) {
	t.Parallel()
	checkAnnotated(t, "../../configs/edge.yaml", edge.DefaultConfig())
	checkAnnotated(t, "../../configs/core.yaml", core.DefaultConfig())
}

func checkAnnotated[T interface{ Validate() error }](t *testing.T, path string, want T) {
	t.Helper()
	var got T
	// The file lacks the keys that only the other kind of node has.
	reflect.ValueOf(&got).Elem().FieldByName("Sync").Set(reflect.ValueOf(syncconfig.Default()))
	if err := config.Load(path, &got); err != nil {
		t.Fatal(err)
	}
	v, w := reflect.ValueOf(&got).Elem(), reflect.ValueOf(want)
	if name := v.FieldByName("Node"); name.String() != "" {
		t.Errorf("%s names the node %s", path, name)
	} else {
		name.Set(w.FieldByName("Node"))
	}
	for i := range v.NumField() {
		// An empty list and none are the same.
		if v.Field(i).Kind() == reflect.Slice && v.Field(i).Len() == 0 && w.Field(i).Len() == 0 {
			continue
		}
		if !reflect.DeepEqual(v.Field(i).Interface(), w.Field(i).Interface()) {
			t.Errorf("%s: %s = %v, the default is %v", path, v.Type().Field(i).Name, v.Field(i), w.Field(i))
		}
	}
	if err := got.Validate(); err != nil {
		t.Errorf("%s: %v", path, err)
	}
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	for _, key := range config.Keys[T]() {
		if !regexp.MustCompile(`(?m)^# .*\n#?` + key + `:`).Match(text) {
			t.Errorf("%s: %s is missing or has no comment above it", path, key)
		}
	}
}
