package hooks

// AddSettings tells a *sim.World of settings that are in no container's variables or arguments, so that it can
// mask the secret ones. Each is "NAME=value", or a command line with NUL between its arguments.
var AddSettings func(world any, settings ...string)
