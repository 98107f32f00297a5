//go:build terrella || terrella_engine

package sim

import _ "github.com/terrella-go/terrella/internal/world/engine" // it sets api.Linked
