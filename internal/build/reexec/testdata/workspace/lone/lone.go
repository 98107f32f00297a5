package lone

// Name is all there is.
const Name = "lone"
