package parse

import (
	"net/http"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

func TestWaited(t *testing.T) {
	t.Parallel()
	for params, want := range map[string]*session.Waited{
		"":                          {},
		"; charset=utf-8; age=1000": {Age: time.Second, Tried: time.Second},
		`;Age="1000";tried=0`:       {Age: time.Second},
		"; tried=1000":              {},
		"; age=-1":                  nil,
		"; age=1s":                  nil,
		"; age=99999999999999":      nil,
	} {
		r := &http.Request{Header: http.Header{"Content-Type": {"application/json" + params}}}
		got, err := Waited(r)
		if CheckMediaType(r) != nil || (err != nil) != (want == nil) || want != nil && got != *want {
			t.Errorf("%q gives %v, %v; want %v", params, got, err, want)
		}
	}
}

func TestAgeHeaderComesBeforeContentType(t *testing.T) {
	t.Parallel()
	version := vclock.Of(vclock.Dot{Origin: "till~aaaaaaaa", Seq: 7}).String()
	for value, want := range map[string]*session.Waited{
		"1000":                     {Age: time.Second, Tried: time.Second},
		"1000; tried=0":            {Age: time.Second},
		"1000;tried=2000;more=x":   {Age: time.Second, Tried: time.Second},
		"1000; version=" + version: {Age: time.Second, Tried: time.Second, Version: version},
		"1000; version=?":          nil,
		"0":                        {},
		"":                         nil,
		"1000,2000":                nil,
		"tried=5":                  nil,
		"1000; tried=soon":         nil,
	} {
		got, err := Waited(&http.Request{Header: http.Header{HeaderAge: {value}, "Content-Type": {"application/json; age=7"}}})
		if (err != nil) != (want == nil) || want != nil && got != *want {
			t.Errorf("%q gives %v, %v; want %v", value, got, err, want)
		}
	}
}
