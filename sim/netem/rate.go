package netem

import "math"

// leastCorrelation is where a correlation begins to count. A smaller one moves the rate by less than itself, and
// dividing by it can overflow.
const leastCorrelation = 1e-9

// Rate gives the share of decisions that hit in the long run. For the kernel's
// formula that is the chance that its correlated number is at most P:
//
//	P = 1 %, correlation 25 %: 2 in a million
//	P = 30 %, correlation 25 %: 23 %
//
// It is exact to about 1e-6, with correlations over 97 % to 1e-4. Cost: a few
// milliseconds at most.
func Rate(c Chance) float64 {
	p, rho := min(max(c.P, 0), 1), min(max(c.Correlation, 0), 1)
	switch {
	case c.MeanPreserving, p == 0, p == 1, rho < leastCorrelation:
		return p
	case rho == 1:
		return p // one number for ever: all or nothing, in the mean P
	case rho > 0.97:
		return min(max(nearlyNormal(p, rho), 0), 1)
	}
	return min(max(stationary(p, rho), 0), 1) // sums of many cells may be a rounding error beyond
}

// stationary gives the chance that x <= p where x is distributed as
// (1-rho)*u + rho*x with u uniform in [0,1).
//
// The distribution function F therefore satisfies, with G its integral,
// F(x) = rho/(1-rho) * (G(x/rho) - G((x-(1-rho))/rho)). That is applied to a
// first guess until nothing moves any more.
func stationary(p, rho float64) float64 {
	const cells = 4096
	f, g, next := make([]float64, cells+1), make([]float64, cells+1), make([]float64, cells+1)
	for i := range f {
		f[i] = nearlyNormal(float64(i)/cells, rho)
	}
	f[0], f[cells] = 0, 1
	for range 2000 {
		for i := range cells {
			g[i+1] = g[i] + (f[i]+f[i+1])/(2*cells)
		}
		moved := 0.0
		for i := range next {
			x := float64(i) / cells
			next[i] = rho / (1 - rho) * (integral(f, g, x/rho) - integral(f, g, (x-(1-rho))/rho))
			moved = max(moved, math.Abs(next[i]-f[i]))
		}
		f, next = next, f
		if moved < 1e-9 {
			break
		}
	}
	at := p * cells
	i := min(int(at), cells-1)
	return f[i] + (at-float64(i))*(f[i+1]-f[i])
}

// integral gives G(y) from F and G on the grid; F is a line between its points.
func integral(f, g []float64, y float64) float64 {
	cells := len(f) - 1
	switch {
	case y <= 0:
		return 0
	case y >= 1:
		return g[cells] + y - 1
	}
	at := y * float64(cells)
	i := min(int(at), cells-1)
	d := at - float64(i)
	return g[i] + (f[i]+d*(f[i+1]-f[i])/2)*d/float64(cells)
}

// nearlyNormal is the same chance by the normal distribution and its first
// correction (Edgeworth): a sum of many small uniform numbers.
func nearlyNormal(p, rho float64) float64 {
	variance := (1 - rho) / (1 + rho) / 12
	fourth := -math.Pow(1-rho, 4) / (1 - math.Pow(rho, 4)) / 120 // cumulant
	z := (p - 0.5) / math.Sqrt(variance)
	density := math.Exp(-z*z/2) / math.Sqrt(2*math.Pi)
	f := math.Erfc(-z/math.Sqrt2)/2 - density*fourth/(variance*variance)/24*(z*z*z-3*z)
	return min(max(f, 0), 1)
}
