package runner

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"strings"

	"github.com/terrella-go/terrella/internal/base/prng"
	"github.com/terrella-go/terrella/internal/failure/migrate"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/report"
	"github.com/terrella-go/terrella/internal/search"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/runner/catalogue"
	"github.com/terrella-go/terrella/internal/search/runner/options"
	"github.com/terrella-go/terrella/internal/search/runner/pipeline"
	"github.com/terrella-go/terrella/internal/search/worker"
)

// A server does what the client of a worker asks for, at one call of sim.Config.Test.
type server struct {
	*Runner
	isWarm bool
}

// serve answers requests until it is told to leave.
func (s *server) serve() {
	s.t.Helper()
	if served.Ended {
		s.t.SkipNow()
	}
	s.host.fresh = false // this is the new process
	hello := &worker.Hello{Test: s.test.Name, Call: s.test.Call, Planted: s.config.Planted, Expect: s.config.Expect}
	hello.Known = s.baseline.Len()
	served.Answer(&worker.Answer{Hello: hello})
	for q := range served.Requests {
		if q.Leave {
			return
		}
		a, err := s.answer(q)
		if err != nil {
			a = &worker.Answer{Refused: err.Error()}
		}
		if a != nil {
			served.Answer(a)
		}
		if served.Ended {
			s.t.SkipNow() // what follows in the test is for the first process
		}
	}
}

// answer carries out a request. It returns nil if there is nothing left to send.
func (s *server) answer(q worker.Request) (*worker.Answer, error) {
	switch {
	case q.End:
		served.Ended = true
	case q.Run != nil:
		return nil, s.serveRun(q.Run)
	case q.Replay != nil:
		return s.serveReplay(q.Replay)
	case q.Verify != nil:
		return s.serveVerify(q.Verify)
	case q.Keep != nil:
		return &worker.Answer{Kept: s.serveKeep(q.Keep), Spent: true}, nil
	case q.Source:
		found, err := catalogue.Source()
		return &worker.Answer{Source: found}, err
	}
	return nil, nil
}

// serveRun sends an answer for each world of a request.
func (s *server) serveRun(q *worker.Run) error {
	served.Answer(&worker.Answer{Begun: true})
	tasks, err := s.tasksOf(q)
	if err != nil {
		return err
	}
	for i, t := range tasks {
		a := s.runWorld(q, t)
		a.Number = uint64(i)
		if q.Count > 0 {
			a.Number = q.First + uint64(i)*q.Stride
		}
		// A test that has failed stays failed in the eyes of all worlds to come.
		a.Spent = s.config.Fresh || s.t.Failed()
		served.Answer(a)
		if a.Spent {
			break
		}
	}
	return nil
}

func (s *server) tasksOf(q *worker.Run) (tasks []pool.Task, _ error) {
	if q.Case != nil {
		t := pool.Task{Case: *q.Case, Options: q.Options}
		t.Stop = served.Unwanted()
		tasks = append(tasks, t)
	}
	for _, p := range q.Cases {
		c, err := p.Case()
		if err != nil {
			return nil, err
		}
		tasks = append(tasks, pool.Task{Case: c, Options: q.Options})
	}
	seeds := search.Seeds{Key: prng.Worlds(uint64(served.Base), s.test.Name), Mixed: q.Mixed}
	for i := range q.Count {
		n := q.First + i*q.Stride
		t := pool.Task{Case: seeds.Case(n), Options: q.Options}
		t.Verify = t.Verify || verified(n)
		tasks = append(tasks, t)
	}
	return tasks, nil
}

func (s *server) runWorld(q *worker.Run, t pool.Task) *worker.Answer {
	if !s.isWarm {
		s.host.test.References = cmp.Or(t.References, s.host.test.References)
		s.host.warm(t.Case)
		s.isWarm = true
	}
	o := s.host.Run(t)
	a := &worker.Answer{Outcome: o.Outcome}
	if o.Failure != nil && q.Case != nil && !q.Brief {
		a.Detail = o.Detail()
	}
	if q.Record { // only this process knows which secrets to mask
		var b bytes.Buffer
		if err := s.pipeline.Trace(o).WritePacked(&b); err != nil {
			panic(err) // it is in memory
		}
		a.Trace = b.Bytes()
	}
	return a
}

// serveReplay runs one world again, and judges what came of it.
func (s *server) serveReplay(q *worker.Replay) (*worker.Answer, error) {
	f := &options.File{Name: q.File, File: new(plan.File)}
	if q.File != "" {
		var err error
		if f.File, err = migrate.ReadFailure(q.File); err == nil {
			err = s.foreign(f)
		}
		if err != nil {
			return nil, err
		}
	} else if q.Case != nil {
		f.Plan = *q.Case
	}
	c, err := f.Plan.Case()
	if err != nil {
		return nil, err
	}
	s.want(f)
	defer s.host.program.Want(nil)
	if q.Programs {
		return s.servePrograms(c), nil
	}
	if q.Exec != nil {
		s.host.warm(c)
		last, err := s.host.program.Exec(c, q.Step, *q.Exec, served.Terminal)
		return &worker.Answer{Executed: last}, err
	}
	if q.Step > 0 {
		s.host.warm(c)
		text, err := s.host.program.Show(c, q.Step)
		return &worker.Answer{Outcome: results.Outcome{Seed: plan.Number(c.Seed)}, Report: text}, err
	}
	t := s.retry(f, c, q.Verify, !q.Brief)
	o := t.Shown()
	a := &worker.Answer{Outcome: o.Outcome, Verdict: t.Judge()}
	if o != t.Base {
		fails := plan.PlanOf(o.Case)
		a.Fails = &fails
	}
	name := s.t.Name()
	var told pipeline.Explanation
	if o.Failure != nil && o.Divergence == "" && !q.Brief {
		told = s.pipeline.ExplainSaved(s.request(o), f, t).Explanation
	}
	switch {
	case o.Divergence != "":
		a.Report = o.Divergence
	case o.Failure == nil && q.File == "" && o.Skipped != "":
		a.Report = fmt.Sprintf("sim: %s is skipped at seed %s: %s", name, options.FormatSeed(c.Seed), o.Skipped)
	case o.Halted && q.File == "":
		a.Report = fmt.Sprintf("sim: %s ends by an accepted failure at seed %s", name, options.FormatSeed(c.Seed))
	case o.Failure == nil && q.File == "":
		a.Report = fmt.Sprintf("sim: %s passes at seed %s", name, options.FormatSeed(c.Seed))
	case o.Failure == nil:
		a.Report = "sim: " + t.Passing()
	case q.File == "":
		a.Report = fmt.Sprintf("sim: %s failed at seed %s\n\n%s\nto see it again:\n%s",
			name, options.FormatSeed(c.Seed), report.Failure(o, told.Story, report.Whole), s.command(c.Seed, ""))
	default:
		a.Report = t.FailedAgain(told.Story, report.Whole) + "\nto see it again:\n" + s.command(c.Seed, f.Name)
	}
	if q.Trace == "" {
		return a, nil
	}
	if told.Run == nil {
		told.Run = s.pipeline.Record(o.Case, q.File)
	}
	if err := report.WriteRuns(q.Trace, told.Run); err != nil {
		return nil, fmt.Errorf("the trace can't be written: %w", err)
	}
	return a, nil
}

// serveKeep takes a failure through the pipeline, and leaves its files in the directory of the request.
func (s *server) serveKeep(q *worker.Keep) *worker.Kept {
	c, err := q.Case.Case()
	if err != nil {
		return &worker.Kept{Trouble: err.Error()}
	}
	s.host.fresh = s.config.Fresh
	s.host.program.Want(q.Want)
	s.host.warm(c)
	task := pool.Task{Case: c}
	if q.Swept {
		task.ListCallSites = new(worker.Survey)
	}
	o := s.host.Run(task)
	if o.Failure == nil {
		return &worker.Kept{}
	}
	result := s.runPipeline(pipeline.Request{
		First: o, Rarity: search.FoundAfter(q.Worlds), Avoid: q.Known,
		Budget: q.Work, Workers: max(q.Workers, 1), Dir: q.Dir, Brief: q.Brief,
	})
	k := &worker.Kept{Repeats: result.Confirmation.Repeats, Accepted: result.Location.AcceptedBy}
	if !k.Repeats || k.Accepted != "" {
		return k
	}
	k.Report = fmt.Sprintf("sim: %s is shrunk\n\n%s", s.t.Name(), result.Text())
	k.Minimizing, k.Explaining = result.Minimizing, result.Explaining
	if err := result.Saved.Err; err != nil {
		k.Trouble = err.Error()
		return k
	}
	k.File, _ = filepath.Rel(q.Dir, filepath.FromSlash(result.Saved.Name))
	if q.Brief {
		return k
	}
	base := strings.TrimSuffix(k.File, ".json")
	k.Trace, k.Page = base+".trace", base+".html"
	runs := s.pipeline.RecordBoth(result, filepath.Base(k.File)) // the directory is not where the file stays
	err = errors.Join(
		report.WriteRuns(filepath.Join(q.Dir, k.Trace), runs[0]),
		report.WriteRuns(filepath.Join(q.Dir, k.Page), runs...))
	if err != nil {
		k.Trouble = err.Error()
	}
	return k
}
