//go:build ignore && go1.28

package runtime

// Go 1.28 has renamed sudog. The other inserts keep the name that the older releases have.
type sudog = waitingG

func (q *waitq) dequeueSudoG(sg *sudog) { q.dequeueWaitingG(sg) }
