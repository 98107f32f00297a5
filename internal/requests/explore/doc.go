// Package explore finds the requests that change a team's data, for the test that terrella init writes. It gets
// guesses and the user's answers, and tries them in worlds without faults. Only what the programs respond and store
// decides which of them are right.
//
// It takes three stages, each with new worlds:
//
//  1. A visitor sends all requests, sees which routes are closed, and looks for a way to log in (session.go).
//  2. A member who has logged in sends them again (routes.go, ids.go), and notes what each one changes (changes.go).
//  3. The writes that change the most are rehearsed, each alone and as workload.Serial will send it (choose.go,
//     rehearse.go). A write that worked only thanks to earlier ones, as a checkout needs a filled cart, gets those
//     as its setup.
//
// If no write changes anything that can be compared, the test only keeps the handlers busy during storms (load.go).
// In both cases a table says what has come of each route (table.go).
package explore
