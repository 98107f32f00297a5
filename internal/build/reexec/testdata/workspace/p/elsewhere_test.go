//go:build elsewhere

package p

import _ "github.com/terrella-go/terrella/app.example/elsewhere"
