// Package explore finds the requests that change a team's data, for the test that terrella init writes. It gets
// guesses and the user's answers, and tries them in worlds without faults. Only what the programs respond and store
// decides which of them are right.
//
// It takes three stages, each with new worlds:
//
//  1. An anonymous client sends all requests, sees which routes are protected, and looks for a way to log in
//     (session.go).
//  2. An authenticated client sends them again (routes.go, ids.go), and notes what each one changes (changes.go).
//  3. The writes that change the most get a dry run, each alone and as workload.Serial will send it (choose.go,
//     dryrun.go). A write that worked only thanks to earlier ones, as a checkout needs a filled cart, gets those
//     as its setup.
//
// A request whose response others refer to, as ${orders.id} does, is their producer. A [requests.Graph] records that
// for all accepted requests, and is the same graph by which workload.Serial sends producers first.
//
// If no write changes anything that can be compared, the test only keeps the handlers busy during storms (load.go).
// In both cases a table says what has come of each route (table.go).
package explore
