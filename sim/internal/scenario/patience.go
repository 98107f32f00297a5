package scenario

import (
	"github.com/terrella-go/terrella/internal/serial"
	"github.com/terrella-go/terrella/internal/serial/state"
	"github.com/terrella-go/terrella/internal/worker"
)

// judgePatiently gives a system whose data looks wrong hours to put that right. Meanwhile, its data is
// compared with that of some stage.
//
// Time can also hide a difference. A row that was never written is not missed once a cleanup job has
// removed it from the reference too, and a wrong result is not seen once the login has expired. So a
// difference counts if it was there at each reading that could show it.
func (c *check) judgePatiently(meanwhile serial.Stage) {
	var lasting serial.Verdict
	if c.err == nil { // the data may be right after all, by a reference that only a verdict asks for
		lasting = c.verdict(meanwhile)
	}
	late := c.err != nil || !lasting.DataIsRight()
	reads := c.reads()
	for _, leap := range manyLeaps {
		c.pass(leap, patient)
		v := c.readAndJudge(meanwhile)
		if c.err != nil || v.DataIsRight() && c.reads() < reads {
			continue
		}
		lasting, reads = lasting.Lasting(v), c.reads()
		if !lasting.DataIsRight() && lasting.Findings[0].Kind == worker.StaleRead {
			c.report(v)
		}
		if c.inside.Failed() {
			return
		}
		if late && v.DataIsRight() {
			c.inside.NoteRecovery(c.sinceHealing(), true)
			late = false
		}
	}
	switch last := c.readAndJudge(serial.AfterHours); {
	case c.err != nil:
		c.failToRecover(c.sinceHealing(), c.err.Error())
	case last.DataIsRight() && !lasting.DataIsRight():
		c.report(lasting)
	case last.DataIsRight() && late:
		c.inside.NoteRecovery(c.sinceHealing(), true)
		c.report(last)
	default:
		c.report(last)
	}
}

// reads returns how many GET requests the latest reading has.
func (c *check) reads() int { return len(c.state.Only(state.Read)) }

// readAndJudge is like looksRight, but asks for a verdict.
func (c *check) readAndJudge(at serial.Stage) serial.Verdict {
	c.state, c.err = c.stored()
	if c.err != nil {
		return serial.Verdict{}
	}
	if v := c.verdict(at); !v.DataIsRight() && c.history.Scenario.Stored {
		return v
	}
	c.state = append(c.state, c.results()...)
	return c.verdict(at)
}
