package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/tool/bench/httpraw"
	"github.com/causeway-sync/causeway/internal/tool/launch/ports"
)

const (
	couchDatabase = "/messages"
	couchAdmin    = "bench" // the name and the password

	// couchArguments name no Erlang node, so that no epmd starts. Idle schedulers do not spin, which would count as work.
	couchArguments = "-noinput +Bd +SDio 16 +sbwt none +sbwtdcpu none +sbwtdio none\n"

	// couchSettings has the directory, the port and the administrator. One shard suits a small machine, and the
	// replicator's batches are twice its default.
	couchSettings = `[couchdb]
single_node = true
database_dir = %[1]s
view_index_dir = %[1]s
[smoosh]
state_dir = %[1]s
[cluster]
n = 1
q = 1
[chttpd]
bind_address = 127.0.0.1
port = %[2]s
[admins]
%[3]s = %[3]s
[replicator]
worker_batch_size = 1000
startup_jitter = 1
socket_options = [{nodelay, true}, {keepalive, true}]
[log]
level = error
`
)

// couchPair is two servers of CouchDB. The edge pushes and pulls continuously.
type couchPair struct {
	edge, core *process
	link       *way
}

// couchDefaults returns the file with CouchDB's default settings.
func (b *bench) couchDefaults() (string, error) {
	program, err := exec.LookPath(b.couchdb)
	if err != nil {
		return "", err
	}
	program, err = filepath.EvalSymlinks(program)
	if err != nil {
		return "", err
	}
	file, err := filepath.Abs(filepath.Join(program, "../../etc/default.ini"))
	if err == nil {
		_, err = os.Stat(file)
	}
	return file, err
}

func (s *stage) startCouchPair(ctx context.Context) (*pair, error) {
	core, err := s.startCouch(ctx, "core")
	if err != nil {
		return nil, err
	}
	edge, err := s.startCouch(ctx, "edge")
	if err != nil {
		return nil, err
	}
	link, err := s.linkTo(ctx, core.host())
	c := couchPair{edge, core, link}
	return &pair{server: edge, core: core, dial: c.dial, replication: c, link: link}, err
}

// startCouch starts a server with an empty database that needs no login.
func (s *stage) startCouch(ctx context.Context, name string) (*process, error) {
	addr, err1 := s.ports.Address(ports.Loopback)
	defaults, err2 := s.couchDefaults()
	dir := filepath.Join(s.dir, name)
	if err := errors.Join(err1, err2, os.Mkdir(dir, 0o700), os.WriteFile(dir+".args", []byte(couchArguments), 0o600),
		os.WriteFile(dir+".ini", fmt.Appendf(nil, couchSettings, dir, portOf(addr), couchAdmin), 0o600)); err != nil {
		return nil, err
	}
	c := exec.Command(s.couchdb)
	c.Env = append(os.Environ(), "HOME="+dir, "COUCHDB_ARGS_FILE="+dir+".args", "COUCHDB_INI_FILES="+defaults+" "+dir+".ini")
	url := "http://" + addr
	p, err := s.serve(ctx, c, nil, func() error { return askCouch(ctx, "GET", url+"/_users", "", nil) })
	if err != nil {
		return nil, err
	}
	p.url = url
	if err := askCouch(ctx, "PUT", url+couchDatabase, "", nil); err != nil {
		return nil, err
	}
	return p, askCouch(ctx, "PUT", url+couchDatabase+"/_security", "{}", nil)
}

// askCouch makes a request as the administrator. Unless into is nil, it gets the answer.
func askCouch(ctx context.Context, method, url, body string, into any) error {
	req, err := http.NewRequestWithContext(ctx, method, url, strings.NewReader(body))
	if err != nil {
		return err
	}
	req.SetBasicAuth(couchAdmin, couchAdmin)
	req.Header.Set("Content-Type", "application/json")
	res, err := http.DefaultClient.Do(req)
	if err != nil {
		return err
	}
	defer res.Body.Close()
	answer, err := io.ReadAll(res.Body)
	if err != nil || res.StatusCode/100 != 2 {
		return errors.Join(err, fmt.Errorf("%s %s: %s: %.300s", method, url, res.Status, answer))
	}
	if into == nil {
		return nil
	}
	return json.Unmarshal(answer, into)
}

func (c couchPair) replicate(ctx context.Context) error {
	near, far := c.edge.url+couchDatabase, "http://"+c.link.proxy.Addr()+couchDatabase
	start := func(source, target string) error {
		return askCouch(ctx, "POST", c.edge.url+"/_replicate", fmt.Sprintf(`{"source":%q,"target":%q,"continuous":true}`, source, target), nil)
	}
	return errors.Join(start(near, far), start(far, near))
}

// couchInfo is what this program reads about a database.
type couchInfo struct {
	Documents  uint64 `json:"doc_count"`
	Compacting bool   `json:"compact_running"`
	Sizes      struct{ File int64 }
}

func (c couchPair) count(_ context.Context, at *process) (uint64, error) {
	var info couchInfo
	err := fetch(at.url+couchDatabase, &info) // without a login, whose hash takes processor time
	return info.Documents, err
}

// fill writes one message of every session in each call. The documents are the same as those of single calls.
func (c couchPair) fill(ctx context.Context, talks []talk, n int) error {
	for range n {
		body := bulkBody(len(talks), func(i int) *talk { return &talks[i] })
		var results []struct{ Error string }
		if err := askCouch(ctx, "POST", c.edge.url+couchDatabase+"/_bulk_docs", string(body), &results); err != nil {
			return err
		}
		for _, r := range results {
			if r.Error != "" {
				return fmt.Errorf("CouchDB refused a document: %s", r.Error)
			}
		}
	}
	return nil
}

// bulkBody makes a request for n documents, each with the next message of a session.
func bulkBody(n int, session func(i int) *talk) []byte {
	documents := make([][]byte, n)
	for i := range documents {
		documents[i] = nextDocument(session(i))
	}
	return fmt.Appendf(nil, `{"docs":[%s]}`, bytes.Join(documents, []byte(",")))
}

// diskBytes returns the sizes of both databases after a compaction.
func (c couchPair) diskBytes(ctx context.Context) (edge, core int64, err error) {
	compact := func(p *process, size *int64) error {
		if err := askCouch(ctx, "POST", p.url+couchDatabase+"/_compact", "", nil); err != nil {
			return err
		}
		return until(ctx, syncLimit, func() (bool, error) {
			time.Sleep(time.Second) // the compaction begins after the answer
			var info couchInfo
			err := fetch(p.url+couchDatabase, &info)
			*size = info.Sizes.File
			return !info.Compacting, err
		})
	}
	err = together(func() error { return compact(c.edge, &edge) }, func() error { return compact(c.core, &core) })
	return edge, core, err
}

// nextDocument makes the next message, with an id that sorts by session and time.
func nextDocument(t *talk) []byte {
	id := fmt.Appendf(nil, `{"_id":"%s:%x%04x",`, t.name, time.Now().UnixMilli(), t.length)
	return append(id, t.next()[1:]...)
}

func (c couchPair) dial(ctx context.Context) (talker, error) {
	conn, err := dialWithin(ctx, c.edge.host())
	if err != nil {
		return nil, err
	}
	return couchTalker{httpraw.New(conn, c.edge.host(), "")}, nil
}

// couchTalker keeps each message in a document.
type couchTalker struct{ client *httpraw.Client }

func (c couchTalker) Close() error { return c.client.Conn.Close() }

func (c couchTalker) do(method, path string, body []byte, want int) error {
	status, err := c.client.Do(c.client.Request(method, couchDatabase+path, body))
	if err == nil && status != want {
		err = fmt.Errorf("%s %s: status %d: %.300s", method, path, status, c.client.Body)
	}
	return err
}

func (c couchTalker) begin(t *talk) error { return c.write(t, t.history()) }

func (c couchTalker) write(t *talk, n int) error {
	if n == 1 {
		return c.do("POST", "", nextDocument(t), http.StatusCreated)
	}
	return c.do("POST", "/_bulk_docs", bulkBody(n, func(int) *talk { return t }), http.StatusCreated)
}

func (c couchTalker) read(t *talk) error {
	query := fmt.Sprintf("include_docs=true&buffer_response=true&descending=true&limit=%d&start_key=%%22%s:g%%22&end_key=%%22%[2]s:%%22",
		pageMessages, t.name)
	if err := c.do("GET", "/_all_docs?"+query, nil, http.StatusOK); err != nil {
		return err
	}
	page := c.client.Body
	latest := page[max(0, bytes.IndexByte(page, markSign)):] // the page begins with the latest message
	latest, _, _ = bytes.Cut(latest, []byte(`"`))
	return t.check(bytes.Count(page, []byte{markSign}), latest)
}

func (c couchTalker) ask(*talk) error {
	return errors.New("CouchDB cannot write and read in one round trip")
}
