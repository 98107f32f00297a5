// A program that has to be found out.
#include "cases.h"

CASE(whereItRuns) { say("on a node: %d", !!strstr(readFile("/proc/version"), "terrella")); }
