package trace

// KeepsAll reports whether the log keeps every event. Only then does it keep attachments, so ask
// first if making one is expensive.
func (l *Log) KeepsAll() bool { return l != nil && l.keep < 0 }

// Attach adds data to an event, if the log keeps all events. It keeps data itself, not a copy.
func (l *Log) Attach(number uint64, key string, data []byte) {
	if !l.KeepsAll() || number == None {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.attached = append(l.attached, Attachment{number, key, data})
}

// Run returns the events that were kept. No event may be recorded meanwhile.
func (l *Log) Run(m Meta) *Run {
	r := &Run{Meta: m}
	if l == nil {
		return r
	}
	r.Events = make([]Event, 0, len(l.ring))
	for e := range l.Events() {
		r.Events = append(r.Events, *e)
	}
	r.Attachments = append(r.Attachments, l.attached...)
	r.sortAttachments()
	return r
}

// Since calls f for the kept events from a number on, and returns the number of the next event.
func (l *Log) Since(from uint64, f func(*Event)) uint64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	for n := max(from, l.number-uint64(len(l.ring))); n < l.number; n++ {
		f(&l.ring[n%uint64(len(l.ring))])
	}
	return l.number
}
