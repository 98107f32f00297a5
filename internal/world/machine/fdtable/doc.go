// Package fdtable has the numbers by which a process knows its open files.
package fdtable
