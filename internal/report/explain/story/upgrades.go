package story

// maxUpgrades is how many a story shows.
const maxUpgrades = 10

// upgrades returns the last ones before the failure. Nothing is known about their part in it, since no twin lacks them.
func (t *builder) upgrades() (events []Event) {
	for _, u := range t.Run.Upgrades {
		if u.At > t.failed.At {
			break
		}
		next := t.EventAt(u.At)
		events = append(events, Event{Kind: Process, At: u.At, Node: u.Node, Text: u.Text, First: next, Last: next})
	}
	return events[max(len(events)-maxUpgrades, 0):]
}
