//go:build lone

package p

import "lone.example"

func init() { tags = append(tags, lone.Name) }
