package releases

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

// The HTTP API still has the calls, parameters, members, statuses and problem codes that the last release described.
func TestAPI(t *testing.T) {
	t.Parallel()
	node := NewEdge(t, "edge-1").Start(today(t)).URL
	now, codes := value(t, []byte(e2etest.Page(t, node+"/openapi.json"))).(object), problemCodes(t, node)
	d := differences{old: value(t, readFile(t, Last.path(t, "openapi.json"))).(object), now: now, seen: map[string]bool{}}
	d.calls()
	if len(d.seen) < 50 {
		t.Errorf("%d schemas compared, want 50 or more", len(d.seen))
	}
	for line := range strings.Lines(string(readFile(t, Last.path(t, "codes.txt")))) {
		if code := strings.TrimSpace(line); !slices.Contains(codes, code) {
			d.fail("the problem code %s is gone", code)
		}
	}
	checkRemovals(t, d.found)
}

// problemCodes returns the problem codes that a node documents, each after its status, as in "400 malformed_json".
func problemCodes(t *testing.T, node string) (codes []string) {
	t.Helper()
	row := regexp.MustCompile(`<td>(\d+)(?:</td>)?<td><code>(\w+)</code>`)
	for _, m := range row.FindAllStringSubmatch(e2etest.Page(t, node+"/docs"), -1) {
		codes = append(codes, m[1]+" "+m[2])
	}
	if len(codes) == 0 {
		t.Fatal("/docs lists no problem codes")
	}
	return codes
}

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
		d.seen[key] = true
		at = name // the same for each call that uses the schema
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
