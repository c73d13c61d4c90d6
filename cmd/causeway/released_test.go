package main

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/core"
	"github.com/causeway-sync/causeway/edge"
	"github.com/causeway-sync/causeway/internal/run/config"
)

// The files of testdata/released say what the released version offers. They
// change when a version is released, and never to make a test pass.

func released(t *testing.T, name string, into any) {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("testdata", "released", name))
	if err != nil {
		t.Fatal(err)
	}
	if err := json.Unmarshal(text, into); err != nil {
		t.Fatalf("%s: %v", name, err)
	}
}

// TestReleasedFlags: each released command is there with each of its flags,
// and each key of the configuration.
func TestReleasedFlags(t *testing.T) {
	t.Parallel()
	var commands map[string][]string
	released(t, "flags.json", &commands)
	for command, flags := range commands {
		code, out, errs := cli(t, "", append(strings.Fields(command), "--help")...)
		if code != 0 {
			t.Errorf("causeway %s --help: exit %d\n%s", command, code, errs)
			continue
		}
		there := map[string]bool{}
		for line := range strings.Lines(out + errs) {
			if name, ok := strings.CutPrefix(strings.TrimSpace(line), "-"); ok {
				there[strings.Fields(name)[0]] = true
			}
		}
		for _, flag := range flags {
			if !there[flag] {
				t.Errorf("causeway %s: the released flag --%s is gone", command, flag)
			}
			if command != "edge" && command != "core" || flag == "config" {
				continue
			}
			if err := readKey(command, strings.ReplaceAll(flag, "-", "_")); err != nil {
				t.Errorf("causeway %s: a released configuration key is gone: %v", command, err)
			}
		}
	}
}

// readKey reads a configuration that has a key without a value.
func readKey(role, path string) error {
	keys := strings.Split(path, ".")
	text := strings.Join(keys, ": {") + ": " + strings.Repeat("}", len(keys)-1)
	if role == "edge" {
		cfg := edge.DefaultConfig()
		return config.Parse("edge.yaml", []byte(text), &cfg)
	}
	cfg := core.DefaultConfig()
	return config.Parse("core.yaml", []byte(text), &cfg)
}

// TestReleasedAPI: what is written against the released description of the API
// goes on: calls, parameters, members, statuses and codes are there.
func TestReleasedAPI(t *testing.T) {
	t.Parallel()
	_, url := fakeNode(t)
	read := func(path string) []byte {
		res, err := http.Get(url + path)
		if err != nil {
			t.Fatal(err)
		}
		defer res.Body.Close()
		text, err := io.ReadAll(res.Body)
		if err != nil || res.StatusCode != http.StatusOK {
			t.Fatalf("GET %s: %d %v", path, res.StatusCode, err)
		}
		return text
	}
	var old, now object
	released(t, "openapi.json", &old)
	if err := json.Unmarshal(read("/openapi.json"), &now); err != nil {
		t.Fatal(err)
	}
	d := differences{old: old, now: now, seen: map[string]bool{}}
	d.calls()
	for _, fault := range d.found {
		t.Error(fault)
	}
	if len(d.seen) < 50 {
		t.Errorf("%d schemas compared, want 50 or more", len(d.seen))
	}
	codes, err := os.ReadFile("testdata/released/codes.txt")
	if err != nil {
		t.Fatal(err)
	}
	page := string(read("/docs"))
	for line := range strings.Lines(string(codes)) {
		status, code, _ := strings.Cut(strings.TrimSpace(line), " ")
		if !strings.Contains(page, "<td>"+status+"</td><td><code>"+code+"</code>") {
			t.Errorf("the released problem code %s with status %s is gone", code, status)
		}
	}
}

// object is a part of an OpenAPI document.
type object = map[string]any

func under(n object, name string) object {
	child, _ := n[name].(object)
	return child
}

func texts(v any) (all []string) {
	if list, ok := v.([]any); ok {
		for _, one := range list {
			all = append(all, fmt.Sprint(one))
		}
	} else if v != nil {
		all = append(all, fmt.Sprint(v))
	}
	return all
}

// lacks gives the first of want that have lacks.
func lacks(have, want []string) string {
	for _, one := range want {
		if !slices.Contains(have, one) {
			return one
		}
	}
	return ""
}

// differences collects what a newer description no longer promises.
type differences struct {
	old, now object
	seen     map[string]bool // schemas that were compared, by name and direction
	found    []string
}

func (d *differences) fail(format string, args ...any) {
	d.found = append(d.found, fmt.Sprintf(format, args...))
}

func (d *differences) calls() {
	for path, methods := range under(d.old, "paths") {
		for method, op := range methods.(object) {
			call := strings.ToUpper(method) + " " + path
			was, is := op.(object), under(under(under(d.now, "paths"), path), method)
			if is == nil {
				d.fail("%s is gone", call)
				continue
			}
			d.parameters(call, was, is)
			d.content(call+": body", under(was, "requestBody"), under(is, "requestBody"), true)
			for status, answer := range under(was, "responses") {
				next := under(under(is, "responses"), status)
				if next == nil {
					d.fail("%s: status %s is gone", call, status)
					continue
				}
				d.content(call+": answer "+status, answer.(object), next, false)
			}
		}
	}
}

func (d *differences) parameters(call string, was, is object) {
	byName := func(op object) map[string]object {
		all := map[string]object{}
		list, _ := op["parameters"].([]any)
		for _, p := range list {
			p := p.(object)
			all[fmt.Sprint(p["in"], " parameter ", p["name"])] = p
		}
		return all
	}
	old, now := byName(was), byName(is)
	for name, p := range old {
		if now[name] == nil {
			d.fail("%s: %s is gone", call, name)
			continue
		}
		d.schema(call+": "+name, under(p, "schema"), under(now[name], "schema"), true)
	}
	for name, p := range now {
		if p["required"] == true && (old[name] == nil || old[name]["required"] != true) {
			d.fail("%s: %s is required", call, name)
		}
	}
}

func (d *differences) content(at string, was, is object, sent bool) {
	if sent && is["required"] == true && was["required"] != true {
		d.fail("%s is required", at)
	}
	for media, body := range under(was, "content") {
		next := under(under(is, "content"), media)
		if next == nil {
			d.fail("%s: %s is gone", at, media)
			continue
		}
		d.schema(at, under(body.(object), "schema"), under(next, "schema"), sent)
	}
}

// schema compares what clients send, which may be less strict, or what they
// get, which may say more.
func (d *differences) schema(at string, was, is object, sent bool) {
	resolve := func(doc, s object) (object, string) {
		ref, _ := s["$ref"].(string)
		name := strings.TrimPrefix(ref, "#/components/schemas/")
		if name == "" {
			return s, ""
		}
		return under(under(under(doc, "components"), "schemas"), name), name
	}
	was, name := resolve(d.old, was)
	is, _ = resolve(d.now, is)
	if name != "" {
		key := fmt.Sprint(name, sent)
		if d.seen[key] {
			return
		}
		d.seen[key], at = true, at+" ("+name+")"
	}
	wide, narrow := texts(is["type"]), texts(was["type"])
	more, less := texts(was["required"]), texts(is["required"])
	if !sent {
		wide, narrow, more, less = narrow, wide, less, more
	}
	if len(wide) > 0 && (len(narrow) == 0 || lacks(wide, narrow) != "") {
		d.fail("%s: type %v became %v", at, was["type"], is["type"])
	}
	if member := lacks(more, less); member != "" {
		d.fail("%s: it changed whether %s is always there", at, member)
	}
	if value := lacks(texts(is["enum"]), texts(was["enum"])); value != "" && is["enum"] != nil {
		d.fail("%s: value %s is gone", at, value)
	}
	for member, s := range under(was, "properties") {
		next := under(under(is, "properties"), member)
		if next == nil {
			d.fail("%s: member %s is gone", at, member)
			continue
		}
		d.schema(at+"."+member, s.(object), next, sent)
	}
	for _, part := range []string{"items", "additionalProperties"} {
		if s, next := under(was, part), under(is, part); s != nil && next != nil {
			d.schema(at+"[]", s, next, sent)
		}
	}
	old, _ := was["oneOf"].([]any)
	now, _ := is["oneOf"].([]any)
	for i, s := range old {
		if i >= len(now) {
			d.fail("%s: form %d is gone", at, i+1)
			continue
		}
		d.schema(at, s.(object), now[i].(object), sent)
	}
}
