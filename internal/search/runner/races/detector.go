//go:build race

package races

const detector = true
