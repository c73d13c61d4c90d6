package golden

import (
	"cmp"
	"encoding/json"
	"reflect"
	"slices"
	"strings"
	"time"
)

// fill sets v and everything in it. Each value follows from the JSON name of its field, so a new field changes no other value.
// outer lists the structs around v: a struct inside itself stays empty.
func fill(v reflect.Value, name string, outer []reflect.Type) {
	switch t := v.Type(); {
	case t == reflect.TypeFor[time.Time]():
		v.Set(reflect.ValueOf(time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)))
	case t == reflect.TypeFor[json.RawMessage]():
		v.SetBytes([]byte("{}"))
	case t.Kind() == reflect.Struct:
		if slices.Contains(outer, t) {
			return
		}
		for field, value := range v.Fields() {
			if field.IsExported() || field.Anonymous {
				tag, _, _ := strings.Cut(field.Tag.Get("json"), ",")
				fill(value, cmp.Or(tag, field.Name), append(outer, t))
			}
		}
	case t.Kind() == reflect.Pointer:
		v.Set(reflect.New(t.Elem()))
		fill(v.Elem(), name, outer)
	case t.Kind() == reflect.Slice:
		v.Set(reflect.MakeSlice(t, 1, 1))
		fill(v.Index(0), name, outer)
	case t.Kind() == reflect.Array:
		fill(v.Index(0), name, outer)
	case t.Kind() == reflect.Map:
		key, value := reflect.New(t.Key()).Elem(), reflect.New(t.Elem()).Elem()
		fill(key, "key", outer)
		fill(value, name, outer)
		v.Set(reflect.MakeMap(t))
		v.SetMapIndex(key, value)
	case t.Kind() == reflect.String:
		v.SetString(name)
	case t.Kind() == reflect.Bool:
		v.SetBool(true)
	default: // a number; an integer drops the fraction
		v.Set(reflect.ValueOf(float64(len(name)) + 0.5).Convert(t))
	}
}
