package config

import (
	"fmt"
	"reflect"
	"strconv"
)

// Entry is a key with its value, written as on the command line.
type Entry struct{ Key, Text string }

// Keys returns the keys of the struct T, in the order of its fields.
func Keys[T any]() []string { return fieldsOf(reflect.TypeFor[T]()).names }

// Changed returns the keys whose value in got differs from that in base. T is a struct of single values, without lists
// or sections. [Set] reads the entries back.
func Changed[T comparable](got, base T) []Entry {
	var entries []Entry
	fields := fieldsOf(reflect.TypeFor[T]())
	for _, key := range fields.names {
		v := reflect.ValueOf(got).FieldByIndex(fields.index[key])
		if !v.Equal(reflect.ValueOf(base).FieldByIndex(fields.index[key])) {
			entries = append(entries, Entry{key, fmt.Sprint(v.Interface())})
		}
	}
	return entries
}

// Set sets one key of a struct of single values. It returns nil, or what is wrong with the entry.
func Set[T comparable](into *T, e Entry) *FieldError {
	fields := fieldsOf(reflect.TypeFor[T]())
	index, known := fields.index[e.Key]
	if !known {
		return &FieldError{Path: e.Key, Got: "an unknown key", Rule: "one of the known keys" + Nearest(e.Key, fields.names)}
	}
	v := reflect.ValueOf(into).Elem().FieldByIndex(index)
	if err := setText(v, e.Text); err != nil {
		return &FieldError{Path: e.Key, Got: strconv.Quote(e.Text), Rule: ruleOf(v.Type())}
	}
	return nil
}
