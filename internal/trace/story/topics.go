package story

import (
	"regexp"
	"slices"
	"strings"
	"sync"
)

// rare is how much heavier a topic gets that few deeds are about.
const rare = 3

// rate makes topics heavier that few deeds are about, and drops those that many are about.
func (h *history) rate(topics map[string]int) {
	deeds := make(map[string]int)
	for _, d := range h.deeds {
		for w := range topicsOf(d.topics) {
			if topics[w] > 0 {
				deeds[w]++
			}
		}
	}
	for w := range topics {
		switch n := deeds[w]; {
		case n <= 2*often:
			topics[w] *= rare
		case n > len(h.deeds)/4:
			delete(topics, w)
		}
	}
}

func topicsOf(text string) map[string]bool {
	all := make(map[string]bool)
	for _, w := range word().FindAllString(text, -1) {
		all[strings.Trim(w, ".-")] = true
	}
	return all
}

// shared adds up the topics that a text has.
func shared(text string, topics map[string]int) (sum int) {
	for w := range topicsOf(text) {
		sum += topics[w]
	}
	return sum
}

var word = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`[\pL\pN][\pL\pN_.-]*`) })

// topics returns the words that the story is about: those of the operations that contradict each
// other, of those that clients were given, and of the failure.
func (h *history) topics(suspects []uint64, ops []string) map[string]int {
	topics := make(map[string]int)
	add := func(text string, weight int) {
		for _, w := range word().FindAllString(strings.ToLower(text), -1) {
			if w = strings.Trim(w, ".-"); w != "" && !common[w] {
				topics[w] = max(topics[w], weight)
			}
		}
	}
	for _, d := range h.deeds {
		if d.Kind == Operation && slices.Contains(suspects, d.First) {
			add(d.Text+" "+d.Result, 2)
		}
	}
	if len(ops) <= mostOf {
		for _, op := range ops {
			add(op, 1)
		}
	}
	add(headline(detail(h.failed, "message")), 1)
	return topics
}

// common are words that say nothing of what a failure is about.
var common = map[string]bool{
	"the": true, "did": true, "not": true, "come": true, "true": true, "false": true, "want": true, "within": true,
	"and": true, "of": true, "is": true, "was": true, "it": true, "in": true, "to": true, "at": true, "id": true,
	"ok": true, "read": true, "write": true, "get": true, "put": true, "set": true, "a": true, "value": true,
	"key": true, "error": true, "has": true, "had": true, "for": true, "no": true, "by": true, "an": true, "be": true,
	"or": true, "null": true,
}
