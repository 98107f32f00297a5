//go:build !race

package races

const detector = false
