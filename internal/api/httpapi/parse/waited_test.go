package parse

import (
	"net/http"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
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
