// Package audit is a plug-in.
package audit

import "example.com/stacks/internal/plugins"

func init() { plugins.Names = append(plugins.Names, "audit") }
