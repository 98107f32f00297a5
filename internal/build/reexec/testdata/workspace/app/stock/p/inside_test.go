package p

func inside(f func()) { f() }
