package campaign

import "time"

// A job is what a session is for: to run worlds of a target, or to find the targets of a root.
type job struct {
	root   *root
	target *target // nil while the root's targets are to be found out
	over   bool    // there is nothing left to do

	// What is known of it, by which it has its share.
	failures uint64 // worlds that have failed
	news     uint64 // which of these was the last that was of a new bucket, from 1; 0 if none is known to be

	weight   float64       // its share of the time, to those of the others
	pass     time.Duration // the time that it has had, each piece divided by the weight of then
	sessions int           // that go on
	rest     time.Time     // when it is worth another visit; zero if it always is
	had      time.Duration // time, in all
	silent   int           // workers in a row that have ended before they came to it
	tries    int           // how often there was no world in time
	came     bool          // a worker has come to a world, wanted or not
	why      string        // why the latest worker did not
	inOrder  bool          // that worker has passed all the same
}

// String names the test.
func (j *job) String() string {
	if j.target != nil {
		return j.target.String()
	}
	return j.root.String()
}

// A scheduler divides the time of workers among jobs by what they may still find. It is stride
// scheduling: the job with the least pass is next, and its pass grows with the time that it gets,
// more slowly the greater its weight. In the long run each job has its share, however long its
// worlds take.
//
// It never decides which worlds a target has, nor their order: these follow from seed and number.
type scheduler struct {
	now  func() time.Time
	jobs []*job
	pass time.Duration // of the job that was sent for last: who comes late begins here
}

// The weights.
const (
	weightFresh  = 1.0      // a job none of whose worlds has failed
	weightFailed = 0.5      // a job with few failures
	weightLeast  = 1.0 / 64 // the lowest weight, so that no job starves
	weightSilent = 0.125    // a test that did not reach a world in time
	// halvedBy is how many failures of known buckets halve a weight.
	halvedBy = 8
)

func (j *job) weigh() float64 {
	switch {
	case j.target == nil && j.tries > 0:
		return weightSilent
	case j.failures == 0:
		return weightFresh
	}
	w := weightFailed
	for n := (j.failures - j.news) / halvedBy; n > 0 && w > weightLeast; n-- {
		w /= 2
	}
	return max(w, weightLeast)
}

// add adds a job, level with the others.
func (s *scheduler) add(j *job) {
	j.pass, j.weight = s.pass, j.weigh()
	s.jobs = append(s.jobs, j)
}

// next returns the job for the next session, or nil if there is none now. The session lasts until
// left is called.
func (s *scheduler) next() *job {
	now := s.now()
	var best *job
	var first time.Duration
	for _, j := range s.jobs {
		if j.over || now.Before(j.rest) || j.target == nil && j.sessions > 0 {
			continue
		}
		if !j.rest.IsZero() { // what it has not had while it rested is not made up for
			j.rest, j.pass = time.Time{}, max(j.pass, s.pass)
		}
		// Those who are there already will have had a slice each.
		if at := j.pass + divide(time.Duration(j.sessions)*slice, j.weight); best == nil || at < first {
			best, first = j, at
		}
	}
	if best != nil {
		best.sessions++
		s.pass = max(s.pass, best.pass)
	}
	return best
}

func (s *scheduler) left(j *job) { j.sessions-- }

func (s *scheduler) spend(j *job, took time.Duration) {
	j.had += took
	j.pass += divide(took, j.weight)
	s.reweigh(j)
}

func (s *scheduler) delay(j *job, d time.Duration) {
	if until := s.now().Add(d); j.rest.Before(until) {
		j.rest = until
	}
}

// fail records a failed world, and returns its place among the job's failures, from 1.
func (s *scheduler) fail(j *job) uint64 {
	j.failures++
	s.reweigh(j)
	return j.failures
}

// learn records that a failure has opened a new bucket. That may be known late: failures after it
// are not new.
func (s *scheduler) learn(j *job, failure uint64) {
	j.news = max(j.news, failure)
	s.reweigh(j)
}

// reweigh updates the weight of a job. What the job has had beyond its share stays the same.
func (s *scheduler) reweigh(j *job) {
	was := j.weight
	j.weight = j.weigh()
	if ahead := j.pass - s.pass; ahead > 0 {
		j.pass = s.pass + divide(ahead, j.weight/was)
	}
}

func divide(d time.Duration, by float64) time.Duration { return time.Duration(float64(d) / by) }

func (s *scheduler) sessions() (n int) {
	for _, j := range s.jobs {
		n += j.sessions
	}
	return n
}

// over reports whether no job has anything left to do.
func (s *scheduler) over() bool {
	for _, j := range s.jobs {
		if !j.over {
			return false
		}
	}
	return true
}
