package concurrency

import (
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
)

// These bugs need more than a few switches of goroutines. One goroutine has to stand still while
// others do much work, or many have to keep in step.
var unevenBugs = []Bug{
	{Name: "a segment is deleted between lookup and read", Family: traditional,
		Run: deletedSegment, Fails: `^segment \d+ is gone$`},
	{Name: "the first of many members is counted before it is listed", Family: traditional,
		Run: firstMember, Fails: "^there are members, and the list is empty$"},
	{Name: "an update is dropped after ten conflicts", Family: traditional,
		Run: tenConflicts, Fails: "^the bonus is lost$"},
	{Name: "twelve workers each hold one buffer and need two", Family: channel,
		Run: twoBuffers, Fails: "^deadlock"},
	{Name: "a long job ends before it is marked as running", Family: traditional,
		Run: markedLate, Fails: "^the job is running for ever$"},
	{Name: "a short and a long upload both finish last", Family: traditional,
		Run: bothLast, Fails: "^the album is published 2 times$"},
	{Name: "a request's number is used again while it is open", Family: traditional,
		Run: wrappedNumber, Fails: "^the report got the answer to a ping$"},
	{Name: "a watcher falls behind the history that is kept", Family: messages,
		Run: slowWatcher, Fails: `^the watcher has seen \d+ of 100 changes$`},
}

// together runs functions at the same time, and waits for them.
func together(all ...func()) {
	var wg sync.WaitGroup
	for _, f := range all {
		wg.Go(f)
	}
	wg.Wait()
}

// crowd runs a function n times at the same time, and waits for that.
func crowd(n int, f func()) {
	var wg sync.WaitGroup
	for range n {
		wg.Go(f)
	}
	wg.Wait()
}

// A log keeps its three newest segments. A reader looks up the newest, and trusts that it stays.
func deletedSegment(mistake bool) (err error) {
	const perSegment, kept = 25, 3
	var records guarded[int]
	write := func() {
		for range 100 {
			records.update(func(n *int) { *n++ })
		}
	}
	read := func() {
		for {
			segment := records.get() / perSegment
			if segment > records.get()/perSegment-kept {
				return
			}
			if mistake {
				err = fmt.Errorf("segment %d is gone", segment)
				return
			}
		}
	}
	together(write, read)
	return err
}

// Twenty members join a group. A balancer picks one as soon as their number is above zero.
func firstMember(mistake bool) (err error) {
	var count atomic.Int32
	var list guarded[[]string]
	join := func() {
		if mistake {
			count.Add(1)
		} else {
			defer count.Add(1)
		}
		list.update(func(l *[]string) { *l = append(*l, "member") })
	}
	pick := func() {
		if count.Load() > 0 && len(list.get()) == 0 {
			err = errors.New("there are members, and the list is empty")
		}
	}
	together(func() { crowd(20, join) }, pick)
	return err
}

// An optimistic update starts over when somebody else has written. It gives up without an error.
func tenConflicts(mistake bool) error {
	var points guarded[int]
	play := func() {
		for range 40 {
			points.update(func(n *int) { *n++ })
		}
	}
	award := func() {
		for try, done := 0, false; !done && (try < 10 || !mistake); try++ {
			old := points.get()
			points.update(func(n *int) {
				if done = *n == old; done {
					*n += 100
				}
			})
		}
	}
	together(play, award)
	if points.get() != 140 {
		return errors.New("the bonus is lost")
	}
	return nil
}

// A pool has as many buffers as there are workers. Each worker needs one to read and one to write.
func twoBuffers(mistake bool) error {
	const workers = 12
	taken := make(chan struct{}, workers)
	var taking sync.Mutex
	takeTwo := func() {
		if !mistake {
			taking.Lock()
			defer taking.Unlock()
		}
		taken <- struct{}{}
		taken <- struct{}{}
	}
	crowd(workers, func() {
		for range 10 {
			takeTwo()
			<-taken
			<-taken
		}
	})
	return nil
}

// A job of 200 steps is started, and then marked as running.
func markedLate(mistake bool) error {
	var state guarded[string]
	var progress guarded[int]
	if !mistake {
		state.set("running")
	}
	var job sync.WaitGroup
	job.Go(func() {
		for step := range 200 {
			progress.set(step)
		}
		state.set("done")
	})
	if mistake {
		state.set("running")
	}
	job.Wait()
	if state.get() != "done" {
		return errors.New("the job is running for ever")
	}
	return nil
}

// An album is published by the upload that finishes last. One upload is ten times as long as the other.
func bothLast(mistake bool) error {
	var open, published atomic.Int32
	open.Store(2)
	upload := func(chunks int) func() {
		return func() {
			var sent guarded[int]
			for chunk := range chunks {
				sent.set(chunk)
			}
			left := open.Add(-1)
			if mistake {
				left = open.Load()
			}
			if left == 0 {
				published.Add(1)
			}
		}
	}
	together(upload(4), upload(40))
	if n := published.Load(); n != 1 {
		return fmt.Errorf("the album is published %d times", n)
	}
	return nil
}

// Answers are stored under the number of their request. The number has eight bits.
func wrappedNumber(mistake bool) (err error) {
	var next atomic.Uint64
	var answers sync.Map
	call := func(request string) any {
		number := next.Add(1)
		if mistake {
			number %= 256
		}
		answers.Store(number, request)
		answer, _ := answers.Load(number)
		return answer
	}
	ping := func() {
		for range 300 {
			call("ping")
		}
	}
	report := func() {
		if answer := call("report"); answer != "report" {
			err = fmt.Errorf("the report got the answer to a %s", answer)
		}
	}
	together(ping, report)
	return err
}

// A store keeps 64 changes for a watcher, and drops what does not fit.
func slowWatcher(mistake bool) error {
	changes, watching := make(chan int, 64), make(chan struct{})
	seen := 0
	write := func() {
		defer close(changes)
		<-watching
		for change := range 100 {
			if !mistake || len(changes) < cap(changes) {
				changes <- change
			}
		}
	}
	watch := func() {
		close(watching)
		for range changes {
			seen++
		}
	}
	together(write, watch)
	if seen != 100 {
		return fmt.Errorf("the watcher has seen %d of 100 changes", seen)
	}
	return nil
}
