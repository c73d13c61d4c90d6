package main

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5/pgconn"
)

// messagesTable keeps the JSON as text, which PostgreSQL neither parses nor prints. The key is the index of the read.
const messagesTable = `CREATE TABLE messages (
	session text NOT NULL, id bigint GENERATED ALWAYS AS IDENTITY, body text NOT NULL, PRIMARY KEY (session, id))`

// postgresAPI is the address of PostgreSQL.
type postgresAPI string

func (a postgresAPI) connect(ctx context.Context) (*pgconn.PgConn, error) {
	conn, err := pgconn.Connect(ctx, "postgres://bench@"+string(a)+"/postgres?sslmode=disable")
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

func (a postgresAPI) dial(ctx context.Context) (talker, error) {
	conn, err := a.connect(ctx)
	if err != nil {
		return nil, err
	}
	for name, sql := range map[string]string{
		"write": "INSERT INTO messages (session, body) VALUES ($1, $2)",
		"read":  fmt.Sprint("SELECT body FROM messages WHERE session = $1 ORDER BY id DESC LIMIT ", pageMessages),
	} {
		if _, err := conn.Prepare(ctx, name, sql, nil); err != nil {
			return nil, errors.Join(err, conn.Close(ctx))
		}
	}
	return &tableTalker{conn: conn}, nil
}

// tableTalker uses the lowest layer of pgx, which decodes no values. Its calls have no context to watch: the
// connection has a deadline.
type tableTalker struct {
	conn   *pgconn.PgConn
	latest []byte
}

func (c *tableTalker) Close() error { return c.conn.Close(context.Background()) }

func (c *tableTalker) begin(t *talk) error { return c.write(t, t.history()) }

func (c *tableTalker) write(t *talk, n int) error {
	var batch pgconn.Batch // one transaction
	for range n {
		batch.ExecPrepared("write", [][]byte{[]byte(t.name), t.next()}, nil, nil)
	}
	return c.conn.ExecBatch(context.Background(), &batch).Close()
}

func (c *tableTalker) read(t *talk) error {
	return c.checkPage(t, c.conn.ExecPrepared(context.Background(), "read", [][]byte{[]byte(t.name)}, nil, nil))
}

func (c *tableTalker) ask(t *talk) error {
	var batch pgconn.Batch
	batch.ExecPrepared("write", [][]byte{[]byte(t.name), t.next()}, nil, nil)
	batch.ExecPrepared("read", [][]byte{[]byte(t.name)}, nil, nil)
	results, err := c.conn.ExecBatch(context.Background(), &batch), errors.New("the batch returned no rows")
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
