// Package jobs has what the workers under cmd share with those who give them work. Each job is an invoice to send.
package jobs

// Topic is the name of the jobs in each queue.
const Topic = "invoices"

// An Invoice is a job for River.
type Invoice struct{ Name string }

// Kind tells River which worker does the job.
func (Invoice) Kind() string { return Topic }
