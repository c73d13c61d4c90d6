package main

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"text/tabwriter"
	"time"
)

// row is one line of the table.
type row struct{ what, measured, reference, ratio string }

type table struct{ rows []row }

func (t *table) add(r row) { t.rows = append(t.rows, r) }

func (t *table) print(w io.Writer) error {
	tw := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	fmt.Fprintln(tw, "figure\tmeasured\treference, same run\tratio")
	for _, r := range t.rows {
		fmt.Fprintf(tw, "%s\t%s\t%s\t%s\n", r.what, r.measured, r.reference, r.ratio)
	}
	return tw.Flush()
}

// median gives the middle of v, which it sorts.
func median[T cmp.Ordered](v []T) T {
	slices.Sort(v)
	return v[len(v)/2]
}

// quantile gives the q-th part of v, which it sorts.
func quantile(v []time.Duration, q float64) time.Duration {
	if len(v) == 0 {
		return 0
	}
	slices.Sort(v)
	return v[min(int(q*float64(len(v))), len(v)-1)]
}

func perSecond(v float64) string { return fmt.Sprintf("%.0f/s", v) }

func millis(d time.Duration) string {
	return fmt.Sprintf("%.2f ms", float64(d)/float64(time.Millisecond))
}

func ratio(of, to float64) string { return fmt.Sprintf("%.2f", of/to) }

// sample is one measured value.
type sample struct {
	what  string
	value float64
	unit  string
}

func duration(what string, d time.Duration) sample {
	return sample{what, float64(d) / float64(time.Millisecond), "ms"}
}

func megabytes(what string, bytes int64) sample {
	return sample{what, float64(bytes) / (1 << 20), "MB"}
}

// tenfold compares the figures at n and at 10 n of something. grow adds those in [from, to) and measures.
func (b *bench) tenfold(of string, n int, grow func(from, to int) ([]sample, error)) error {
	few, err := grow(0, n)
	if err != nil {
		return fmt.Errorf("%d %s: %w", n, of, err)
	}
	many, err := grow(n, 10*n)
	if err != nil {
		return fmt.Errorf("%d %s: %w", 10*n, of, err)
	}
	b.compare(fmt.Sprint(10*n, " ", of), many, fmt.Sprint("with ", n), few)
	return nil
}

// compare adds a row for each figure, beside the same figure of another case.
func (b *bench) compare(what string, figures []sample, other string, references []sample) {
	for i, f := range figures {
		b.add(row{what: what + ": " + f.what, measured: fmt.Sprintf("%.2f %s", f.value, f.unit),
			reference: fmt.Sprintf("%s: %.2f %s", other, references[i].value, f.unit), ratio: ratio(f.value, references[i].value)})
	}
}
