// Package setup has the subcommands that get a user started and look after the installation, such as doctor, env,
// pull and clean.
package setup
