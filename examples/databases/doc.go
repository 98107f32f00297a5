// Package databases holds examples that run on the real PostgreSQL and Redis, by package sim/services.
// Each directory has one mistake that services make at the border to their database, and its fix.
package databases
