package options

import "flag"

// deprecatedFlagNames are the -sim flags that work, but that no list for users names.
var deprecatedFlagNames = []string{"again"}

func (o *Options) registerDeprecated() {
	flag.BoolVar(&o.Again, "sim.again", false, "Deprecated: use terrella replay FILE --smaller")
}
