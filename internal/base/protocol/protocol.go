// Package protocol says what the commands of a protocol do to a server's data. The search uses that to decide where
// faults are worth injecting, and reports use it to tell reads from writes, so the two can't disagree.
//
// Worlds call this package, so it has no map and no other state.
package protocol

// IsSafeMethod reports whether a method of HTTP is meant to change nothing (RFC 9110, section 9.2.1, and RFC 10008).
func IsSafeMethod(method string) bool {
	switch method {
	case "GET", "HEAD", "OPTIONS", "QUERY":
		return true
	}
	return false
}

// IsSQLQuery reports whether a statement of PostgreSQL or MySQL with the given first word only reads. A SELECT that
// calls a function may write all the same.
func IsSQLQuery(keyword string) bool {
	switch keyword {
	case "SELECT", "SHOW", "FETCH":
		return true
	}
	return false
}

// IsMongoQuery reports whether a command of MongoDB only reads.
func IsMongoQuery(command string) bool {
	switch command {
	case "find", "aggregate", "count", "distinct", "explain", "listCollections", "listDatabases", "listIndexes":
		return true
	}
	return false
}
