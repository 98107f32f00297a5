package turn

// Point is the scheduling point of an operation that a program asks of a simulated disk or network.
// It comes before the operation takes any Lock. Inside a system call it does nothing, for that has
// had its point.
func Point() { point() }
