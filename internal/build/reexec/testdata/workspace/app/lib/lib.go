package lib

// Answer returns 42.
func Answer() int { return 42 }
