package cause

import "math"

// byChance is how often a difference that a report mentions may be due to chance.
const byChance = 0.01

// differ reports whether more runs of one kind fail than of another, beyond chance. Both kinds have had the same number
// of runs. It is the one-sided form of Fisher's exact test.
func differ(fewer, more, of int) bool {
	fails, p := fewer+more, 0.0
	for k := more; k <= min(fails, of); k++ {
		p += math.Exp(logChoose(of, k) + logChoose(of, fails-k) - logChoose(2*of, fails))
	}
	return p <= byChance
}

func logChoose(n, k int) float64 {
	logFactorial := func(n int) float64 {
		v, _ := math.Lgamma(float64(n + 1))
		return v
	}
	return logFactorial(n) - logFactorial(k) - logFactorial(n-k)
}
