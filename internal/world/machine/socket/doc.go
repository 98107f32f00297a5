// Package socket makes the sockets of the simulated network open files, with the addresses, options and
// messages of Linux.
package socket
