package variables

import (
	"crypto/rand"
	"sync"
)

// Instance tells this process from all others.
var Instance = sync.OnceValue(rand.Text)
