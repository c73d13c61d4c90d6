package main

import (
	"errors"
	"os"
	"reflect"
	"regexp"
	"slices"
	"strings"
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

// A node takes the keys of 0.7.0 that have no effect any more, in its file and as flags. The help does not list them.
func TestUnlistedKeys(t *testing.T) {
	t.Parallel()
	cfg, fs := core.DefaultConfig(), newFlags("core")
	flags := config.Bind(fs, &cfg)
	file := config.Parse("core.yaml", []byte("clearing: auto\nversions: auto\n"), &cfg)
	if err := errors.Join(file, fs.Parse([]string{"--versions", "short"}), flags.Apply(&cfg), cfg.Validate()); err != nil {
		t.Error(err)
	}
	if listed := flagNames(fs); slices.Contains(listed, "clearing") || slices.Contains(listed, "versions") {
		t.Errorf("the help lists %v", listed)
	}

	ofEdge := edge.DefaultConfig()
	err := errors.Join(config.Parse("edge.yaml", []byte("versions: long\n"), &ofEdge), ofEdge.Validate())
	if err == nil || !strings.Contains(err.Error(), "remove the key") {
		t.Errorf("an edge with versions: long gets %v", err)
	}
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
