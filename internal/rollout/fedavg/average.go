package fedavg

import (
	"fmt"
	"math"
	"slices"
)

// MostNorm is how many times the median change, and the median number of examples, a single update may have. What is more does not
// count.
const MostNorm = 10

// Update is what a node has learned. Read gives its model, twice: there is not memory for all at once.
type Update struct {
	Node     string
	Examples uint64
	Read     func() (*Model, error)
}

// LeftOut is an update without effect.
type LeftOut struct {
	Node string `json:"node"`
	Why  string `json:"why"`
}

// Average gives the mean of the updates of a model, weighted by their examples, and names those that have no effect. It is
// an error if none has any.
func Average(base *Model, updates []Update) (*Model, []LeftOut, error) {
	var left []LeftOut
	var good []Update
	var norms, examples []float64
	for _, u := range updates {
		m, err := u.Read()
		if err == nil {
			err = base.Fits(m)
		}
		if err == nil && u.Examples == 0 {
			err = fmt.Errorf("%w: it rests on no examples", ErrModel)
		}
		if err != nil {
			left = append(left, LeftOut{u.Node, err.Error()})
			continue
		}
		good, norms, examples = append(good, u), append(norms, base.distance(m)), append(examples, float64(u.Examples))
	}
	if len(good) == 0 {
		return nil, left, fmt.Errorf("%w: none of %d updates counts", ErrModel, len(updates))
	}
	mostNorm, mostExamples := MostNorm*median(norms), MostNorm*median(examples)
	var total float64
	for i := range examples {
		examples[i] = min(examples[i], mostExamples)
		total += examples[i]
	}
	var from []float64
	for _, x := range base.numbers {
		from = append(from, x)
	}
	sum := make([]float64, len(from))
	for k, u := range good {
		m, err := u.Read()
		if err != nil {
			return nil, left, err
		}
		part := 1.0
		if norms[k] > mostNorm {
			part = mostNorm / norms[k]
		}
		for i, x := range m.numbers {
			if part < 1 {
				x = from[i] + part*(x-from[i])
			}
			sum[i] += examples[k] / total * x
		}
	}
	return base.with(sum), left, nil
}

// median is the lower one of the numbers that are not zero, zero without any.
func median(list []float64) float64 {
	list = slices.DeleteFunc(slices.Clone(list), func(x float64) bool { return x == 0 })
	if len(list) == 0 {
		return 0
	}
	slices.Sort(list)
	return list[(len(list)-1)/2]
}

// distance is the Euclidean norm of the change from one model to another.
func (m *Model) distance(to *Model) float64 {
	from := make([]float64, 0, len(m.data)/4)
	for _, x := range m.numbers {
		from = append(from, x)
	}
	var sum float64
	for i, x := range to.numbers {
		sum += (x - from[i]) * (x - from[i])
	}
	return math.Sqrt(sum)
}
