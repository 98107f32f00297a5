// Package databases has four mistakes that services make at the border to PostgreSQL and Redis, each in a
// file of its own, beside its fix. This code knows nothing of Terrella. Its tests run it against the real
// servers, by package sim/services.
package databases
