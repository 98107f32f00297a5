package options

import "flag"

// deprecatedFlagNames are the -sim flags that work, but that no list for users names.
var deprecatedFlagNames = []string{"again", "suspects"}

func (o *Options) registerDeprecated() {
	flag.BoolVar(&o.Again, "sim.again", false, "Deprecated: use terrella replay FILE --smaller")
	flag.BoolVar(&o.Suspects, "sim.suspects", false,
		"Deprecated: look for a line at which a small edit fixes a failure; the timeline is right more often")
}
