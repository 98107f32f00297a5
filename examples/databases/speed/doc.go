// Package speed measures what servers cost in a world:
//
//	go test ./speed -run xxx -bench . -benchtime 5x
package speed
