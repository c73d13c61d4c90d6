package main

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5/pgconn"
)

// messagesTable keeps the JSON as text, which PostgreSQL neither parses nor prints. The key is the index of the read.
const messagesTable = `CREATE TABLE messages (
	session text NOT NULL, id bigint GENERATED ALWAYS AS IDENTITY, body text NOT NULL, PRIMARY KEY (session, id))`

// dutyTables adds what an edge keeps too: an idempotency key for each call, and a row for each session with an index of activity.
const dutyTables = `ALTER TABLE messages ADD key text;
	CREATE UNIQUE INDEX ON messages (session, key) WHERE key IS NOT NULL;
	CREATE TABLE sessions (id text PRIMARY KEY, version bigint NOT NULL DEFAULT 0, updated timestamptz NOT NULL DEFAULT now());
	CREATE INDEX ON sessions (updated)`

// postgresAPI says how clients use PostgreSQL.
type postgresAPI struct {
	addr   string
	duties bool // with TLS and dutyTables
}

func (a postgresAPI) url() string {
	mode := "disable"
	if a.duties {
		mode = "require"
	}
	return "postgres://bench@" + a.addr + "/postgres?sslmode=" + mode
}

func (a postgresAPI) connect(ctx context.Context) (*pgconn.PgConn, error) {
	conn, err := pgconn.Connect(ctx, a.url())
	if err != nil {
		return nil, err
	}
	deadline, _ := ctx.Deadline() // the zero time means none
	return conn, conn.Conn().SetDeadline(deadline)
}

func (a postgresAPI) exec(ctx context.Context, sql string) error {
	conn, err := a.connect(ctx)
	if err != nil {
		return err
	}
	return errors.Join(conn.Exec(ctx, sql).Close(), conn.Close(ctx))
}

func (a postgresAPI) tidy(ctx context.Context) error {
	return errors.Join(a.exec(ctx, "VACUUM ANALYZE"), a.exec(ctx, "CHECKPOINT"))
}

// replicated reports whether the replica has applied all writes.
func (a postgresAPI) replicated(ctx context.Context) (bool, error) {
	conn, err := a.connect(ctx)
	if err != nil {
		return false, err
	}
	// The log may be flushed up to the middle of a record, which the replica cannot apply yet.
	found := conn.ExecParams(ctx, "SELECT 1 FROM pg_stat_replication WHERE pg_current_wal_flush_lsn() - replay_lsn < 65536", nil, nil, nil, nil).Read()
	return len(found.Rows) == 1, errors.Join(found.Err, conn.Close(ctx))
}

func (a postgresAPI) dial(ctx context.Context) (talker, error) {
	conn, err := a.connect(ctx)
	if err != nil {
		return nil, err
	}
	statements := map[string]string{
		"write": "INSERT INTO messages (session, body) VALUES ($1, $2)",
		"read":  fmt.Sprint("SELECT body FROM messages WHERE session = $1 ORDER BY id DESC LIMIT ", pageMessages),
	}
	if a.duties {
		statements["open"] = "INSERT INTO sessions (id) VALUES ($1)"
		statements["touch"] = "UPDATE sessions SET version = version + 1, updated = now() WHERE id = $1"
		statements["keyed"] = "INSERT INTO messages (session, body, key) VALUES ($1, $2, $3)" // a retry fails with its whole transaction
	}
	for name, sql := range statements {
		if _, err := conn.Prepare(ctx, name, sql, nil); err != nil {
			return nil, errors.Join(err, conn.Close(ctx))
		}
	}
	return &tableTalker{conn: conn, duties: a.duties}, nil
}

// tableTalker uses the lowest layer of pgx, which decodes no values. Its calls have no context to watch: the
// connection has a deadline.
type tableTalker struct {
	conn   *pgconn.PgConn
	duties bool
	latest []byte
}

func (c *tableTalker) Close() error { return c.conn.Close(context.Background()) }

func (c *tableTalker) begin(t *talk) error { return c.write(t, t.history()) }

func (c *tableTalker) write(t *talk, n int) error {
	return c.conn.ExecBatch(context.Background(), c.appends(t, n)).Close()
}

// appends returns the transaction that appends n messages.
func (c *tableTalker) appends(t *talk, n int) *pgconn.Batch {
	batch, name := new(pgconn.Batch), []byte(t.name)
	if c.duties {
		if t.length == 0 {
			batch.ExecPrepared("open", [][]byte{name}, nil, nil)
		}
		batch.ExecPrepared("touch", [][]byte{name}, nil, nil)
		batch.ExecPrepared("keyed", [][]byte{name, t.next(), []byte(rand.Text())}, nil, nil)
		n--
	}
	for range n {
		batch.ExecPrepared("write", [][]byte{name, t.next()}, nil, nil)
	}
	return batch
}

func (c *tableTalker) read(t *talk) error {
	return c.checkPage(t, c.conn.ExecPrepared(context.Background(), "read", [][]byte{[]byte(t.name)}, nil, nil))
}

func (c *tableTalker) ask(t *talk) error {
	batch := c.appends(t, 1)
	batch.ExecPrepared("read", [][]byte{[]byte(t.name)}, nil, nil)
	results, err := c.conn.ExecBatch(context.Background(), batch), errors.New("the batch returned no rows")
	for results.NextResult() {
		if rows := results.ResultReader(); len(rows.FieldDescriptions()) > 0 {
			err = c.checkPage(t, rows)
		}
	}
	return errors.Join(err, results.Close())
}

func (c *tableTalker) checkPage(t *talk, rows *pgconn.ResultReader) error {
	n := 0
	for ; rows.NextRow(); n++ {
		if n == 0 {
			c.latest = append(c.latest[:0], rows.Values()[0]...)
		}
	}
	if _, err := rows.Close(); err != nil {
		return err
	}
	return t.check(n, c.latest)
}
