// Package launcher runs commands in a Linux container, for developers whose own system can't run all worlds. It uses
// the command line of the container engine that they already have, and only what Docker and Podman have in common.
//
// Setup builds an image with the exact Go release, PostgreSQL and Redis (setup.go). A job then finds a container of
// that image, or starts one. It has its caches in a volume, and the user's directories at their own paths. It may write
// only to those that the job needs (workplace.go, mounts.go), and checks that the engine really shares them
// (probes.go). Variables that name things of this machine are translated (environment.go). The container can't reach
// its engine, so images come to it as archives (export.go).
//
// The engines' exec passes no signals on, and its process outlives the client. So a second exec goes with each job
// (scripts.go). It delivers signals, reports the ports that are open, and kills what is left when its input ends, which
// happens however the launcher dies (job.go). Ports are reached through further execs, since engines on macOS can't
// publish one later (ports.go).
package launcher
