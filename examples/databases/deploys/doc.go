// Package deploys has a small blog whose next release changes its tables, in ways that are safe and in ways that are
// not. Its tests send the same requests at each stage of that deploy, and have no check of their own. Others check the
// deploy of a wallet whose locks change, and that of a shop with a compose file, from a git revision.
package deploys
