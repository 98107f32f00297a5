// Package vfs has the open files of a simulated machine: files of the disk, pipes, devices, and the files
// of epoll, eventfd, timerfd and inotify. It knows no process and no system call.
package vfs
