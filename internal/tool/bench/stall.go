package main

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"

	"github.com/causeway-sync/causeway/internal/tool/httpraw"
)

const (
	stallValues  = 1000 // of the context, and ten times as many
	valuesAtOnce = 500
)

// stallLine measures whether a large context holds up other sessions. One client appends to a session: alone, and while
// another client changes one value of the large context again and again.
func stallLine(ctx context.Context, b *bench) error {
	edge, err := b.edge(ctx, filepath.Join(b.dir, "stall"), "")
	defer edge.stop()
	if err != nil {
		return err
	}
	host := edge.host()
	if err := errors.Join(open(host, "a", 1), open(host, "large", 1)); err != nil {
		return err
	}
	have := 0
	for _, values := range []int{stallValues, 10 * stallValues} {
		if err := callEach(host, have/valuesAtOnce, values/valuesAtOnce, moreValues); err != nil {
			return err
		}
		have = values
		if err := b.stall(host, values); err != nil {
			return fmt.Errorf("%d context values: %w", values, err)
		}
	}
	return nil
}

// moreValues adds the i-th part of the large context.
func moreValues(i int) call {
	members := make([]string, valuesAtOnce)
	for j := range members {
		members[j] = fmt.Sprintf(`"k%d":%d`, i*valuesAtOnce+j, j)
	}
	return call{"", "PATCH", "/large0/context?brief=true", "{" + strings.Join(members, ",") + "}"}
}

func (b *bench) stall(host string, values int) error {
	span := b.span / 2
	alone, err := load(host, 1, span, single)
	if err != nil {
		return err
	}
	for _, answer := range []struct{ what, query string }{{"", ""}, {", brief", "?brief=true"}} {
		var appends, changes writes
		if err := together(
			func() (err error) { appends, err = load(host, 1, span, single); return err },
			func() (err error) {
				changes, err = load(host, 1, span, func(c *httpraw.Client, _ int) []byte {
					return c.Request("POST", sessionsPath+"/large0/context/ops"+answer.query, []byte(countOne))
				})
				return err
			},
		); err != nil {
			return err
		}
		if alone.rate == 0 || appends.rate == 0 || changes.rate == 0 {
			return fmt.Errorf("a client began no request within %v", span)
		}
		b.add(row{what: fmt.Sprintf("append beside changes of a context of %d values%s: p50", values, answer.what),
			measured:  fmt.Sprintf("%s, beside changes %s", millis(appends.p50), perSecond(changes.rate)),
			reference: "alone " + millis(alone.p50), ratio: ratio(float64(appends.p50), float64(alone.p50))})
		b.add(row{what: "  p99", measured: millis(appends.p99), reference: "alone " + millis(alone.p99),
			ratio: ratio(float64(appends.p99), float64(alone.p99))})
	}
	return nil
}
