// Package serial uses a program as its own specification. Whatever faults and interleavings its
// requests meet, its data has to end up as it does when they arrive one at a time, without faults.
//
// The package runs no world. A world takes the steps of a [Scenario], and records a [History]. [Spec.Judge] compares
// that with references, which are fault-free runs of a [Script]. Each question to a [Spec] is a pure function of its
// arguments and the references. If it lacks a reference, it returns the script, and is asked again once that has run.
//
//   - profile.go finds out what each action does alone, and prepared.go in which state it does more. jobs.go finds
//     the scheduled work that follows it.
//   - scenarios.go lists the scenarios that are worth a sweep, and workers.go the calls that show a stuck worker.
//   - orders.go lists the serial orders of a history, and judge.go compares one reading with them.
//   - exemptions.go has each reason for which a reading may pass although no usual order explains it.
//     bookkeeping.go adds the attempts of job queues, and leases.go the tables that count only as locks or caches.
//   - verdict.go combines the readings of a history, and aging.go allows for what time does to them. retries.go
//     judges what a later retry does, burst.go a burst, deadlock.go an error in a race, and tokens.go short-lived rows.
//   - rollouts.go lists the stages of a deploy, and deploy.go, meanwhile.go, relay.go and migration.go judge them.
//     racing.go has one release overtake the other, and mixed.go and oldraces.go judge that.
//   - blindspots.go reports what a test would not notice. varying.go finds out why references differ, and damage.go
//     tries the judge on damaged ones.
//   - classify.go names the kind of a difference, finding.go puts it into words, and anomalies.go into data.
//
// A verdict uses only the references that it asks for, so it does not depend on which worlds have run before.
//
// Each run reads its stores before its first request, and keeps only what has changed since. A
// reference comes in up to three variations, each with its own seed and start time. They are no
// branches of the world's snapshot, for two reasons. What a process draws when it starts, such as
// its own id, would look constant in all branches, and then differ after a restart. And each storm
// would need references of its own. Most worlds need only the first variation, whose references
// branch from a snapshot of their own. The other two run from the start, and no alarm is raised
// without them. The first variation also has twins, which differ from it in one cause only; see [Twin].
//
// Sieve and Acto test the controllers of Kubernetes in a similar way.
package serial
