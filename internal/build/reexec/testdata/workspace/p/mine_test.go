//go:build mine

package p

func init() { tags = append(tags, "mine") }
