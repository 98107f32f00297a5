package redis

import (
	"slices"
	"strings"
)

// Delivery at least once is no bug, and a library counts attempts and names its workers. So a queue counts only through
// the effects of its jobs.

// libraryPrefixes begin the keys of asynq, rmq, taskq, Machinery, BullMQ, Resque and Celery, with
// their default settings.
var libraryPrefixes = []string{
	"asynq:", "rmq::", "taskq:", "machinery_tasks", "bull:", "resque:", "_kombu.", "celery-task-meta-",
}

// The keys of gocraft/work begin with a namespace, which the program chooses and may use for its own keys too. The key
// workMarker reveals that namespace, and the library's keys go on with one of workNames.
const workMarker = ":known_jobs"

var workNames = []string{
	"known_jobs", "jobs", "retry", "dead", "scheduled", "unique", "worker", "worker_pools", "last_periodic_enqueue",
}

// queues has the queues that readings have found. They stay queues even if a crash of the server takes the evidence.
type queues struct {
	workNamespaces []keyID
	// consumed has the streams that have had a consumer group.
	consumed map[keyID]bool
}

func newQueues() queues { return queues{consumed: make(map[keyID]bool)} }

// withoutLibraries leaves out the keys of queue libraries.
func (q *queues) withoutLibraries(ids []keyID) []keyID {
	for _, id := range ids {
		name, isMarker := strings.CutSuffix(id.name, workMarker)
		if namespace := (keyID{id.database, name}); isMarker && !slices.Contains(q.workNamespaces, namespace) {
			q.workNamespaces = append(q.workNamespaces, namespace)
		}
	}
	return slices.DeleteFunc(ids, q.isOfLibrary)
}

// libraryOf returns the prefix of a library's key with a star, as in "asynq:*", or "" for any other key.
func libraryOf(key string) string {
	for _, prefix := range libraryPrefixes {
		if strings.HasPrefix(key, prefix) {
			return prefix + "*"
		}
	}
	return ""
}

func (q *queues) isOfLibrary(id keyID) bool {
	if libraryOf(id.name) != "" {
		return true
	}
	for _, namespace := range q.workNamespaces {
		rest, isInside := strings.CutPrefix(id.name, namespace.name+":")
		name, _, _ := strings.Cut(rest, ":")
		if isInside && id.database == namespace.database && slices.Contains(workNames, name) {
			return true
		}
	}
	return false
}

func (q *queues) noteConsumed(stream key) { q.consumed[stream.keyID] = true }

func (q *queues) isConsumed(k key) bool { return k.dataType == "stream" && q.consumed[k.keyID] }
