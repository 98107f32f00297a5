// Package cards is a plug-in.
package cards

import "example.com/stacks/internal/plugins"

func init() { plugins.Names = append(plugins.Names, "cards") }
