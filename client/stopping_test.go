package client

import (
	"bytes"
	"io"
	"net/http"
	"slices"
	"strconv"
	"sync/atomic"
	"testing"
	"time"
)

// asksToWait answers with the status and Retry-After so many times, and then takes the write.
func asksToWait(times int32, answer string) http.Handler {
	var asked atomic.Int32
	return http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if asked.Add(1) > times {
			answerAs(w, "ok")
			return
		}
		w.Header().Set("Retry-After", "3")
		answerAs(w, answer)
	})
}

// TestRetryAfterHoldsForOneNode: the wait comes only before a node that asked for it is asked again.
func TestRetryAfterHoldsForOneNode(t *testing.T) {
	t.Parallel()
	const stops, limits = "503 unavailable", "429 rate_limited"
	for name, c := range map[string]struct {
		nodes []http.Handler
		long  []bool // of each pause
	}{
		"another node is there": {[]http.Handler{asksToWait(1, stops), asksToWait(0, "")}, []bool{false}},
		"no other node":         {[]http.Handler{asksToWait(1, stops)}, []bool{true}},
		"the other is dead":     {[]http.Handler{asksToWait(1, stops), away502}, []bool{false, true}},
		"the other has a quota": {[]http.Handler{away502, asksToWait(1, limits)}, []bool{false, true}},
	} {
		client, pauses := dial(t, c.nodes...)
		_, err := client.Session("default", "s").Append(t.Context(), Draft{Role: "user", Text: "hello"})
		var long []bool
		for _, d := range pauses.list {
			long = append(long, d >= 3*time.Second)
		}
		if err != nil || !slices.Equal(long, c.long) {
			t.Errorf("%s: pauses %v, error %v; want those long: %v", name, pauses.list, err, c.long)
		}
	}
}

// TestEmptySuccessIsNoFile: a proxy may answer 200 and nothing else.
func TestEmptySuccessIsNoFile(t *testing.T) {
	t.Parallel()
	empty := http.HandlerFunc(func(http.ResponseWriter, *http.Request) {})
	c, _ := dial(t, empty, guestNetwork, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = io.WriteString(w, "parcel")
	}))
	file, err := c.Session("default", "s").OpenFile(t.Context(), "sha256-00")
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	if got, err := io.ReadAll(file); err != nil || string(got) != "parcel" {
		t.Errorf("file is %q, %v", got, err)
	}
}

// TestEmptySuccessOfAnUploadIsRetried: whichever request of an upload gets the empty answer.
func TestEmptySuccessOfAnUploadIsRetried(t *testing.T) {
	t.Parallel()
	for _, method := range []string{http.MethodPost, http.MethodHead, http.MethodPatch} {
		c, _ := dial(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if _, err := io.Copy(io.Discard, r.Body); err != nil || r.Method == method {
				return
			}
			w.Header().Set("Location", "/upload")
			w.Header().Set("Upload-Offset", strconv.FormatInt(r.ContentLength, 10))
			answerAs(w, "ok")
		}), http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { answerAs(w, "410 session_erased") }))
		_, err := c.Session("default", "s").PutFile(t.Context(), bytes.NewReader(make([]byte, partBytes+1)))
		if !IsCode(err, "session_erased") {
			t.Errorf("%s: error %v, want the answer of the second node", method, err)
		}
	}
}
