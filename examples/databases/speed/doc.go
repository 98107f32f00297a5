// Package speed measures what the real PostgreSQL and Redis cost in a world:
//
//	go test ./speed -run xxx -bench . -benchtime 5x
package speed
