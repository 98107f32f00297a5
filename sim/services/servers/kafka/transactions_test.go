package main

import "testing"

// The beginnings of scripts, by the state that they lead to. The producer p has the epoch 0.
const (
	inEmpty          = "init p -> epoch 0;"
	inOngoing        = inEmpty + "add p t; write p -> at 0;"
	inCompleteCommit = inOngoing + "commit p;"
	inCompleteAbort  = inOngoing + "abort p;"
	inPrepareCommit  = threeBrokers + inCompleteCommit
	inPrepareAbort   = threeBrokers + inCompleteAbort
)

// Each request in each state, as in TransactionCoordinator.scala.
func TestTransitionsOfTransactions(t *testing.T) {
	const concurrent, invalid, fenced = " -> CONCURRENT_TRANSACTIONS", " -> INVALID_TXN_STATE", " -> PRODUCER_FENCED"
	const unknown, abortable = " -> INVALID_PRODUCER_ID_MAPPING", " -> TRANSACTION_ABORTABLE"
	const none = "TRANSACTIONAL_ID_NOT_FOUND"
	scripts := make(map[string]string)
	for _, c := range []struct{ from, begin, request, to string }{
		{"Dead", "", "init p -> epoch 0", "Empty"},
		{"Dead", "init p plain -> epoch 0;", "bump p -> epoch 0", "Empty"},
		{"Dead", "", "add p t" + unknown, none},
		{"Dead", "", "add-group p" + unknown, none},
		{"Dead", "", "commit p" + unknown, none},
		{"Dead", "", "abort p" + unknown, none},
		{"Dead", "init p plain -> epoch 0;", "write p" + unknown, none},
		{"Dead", "", "offer p 1" + unknown, none},

		{"Empty", inEmpty, "init q -> epoch 1", "Empty"},
		{"Empty", inEmpty, "bump p -> epoch 1", "Empty"},
		{"Empty", inEmpty, "add p t", "Ongoing"},
		{"Empty", inEmpty, "add p t,missing -> OPERATION_NOT_ATTEMPTED", "Empty"},
		{"Empty", inEmpty, "add p missing -> UNKNOWN_TOPIC_OR_PARTITION", "Empty"},
		{"Empty", inEmpty, "add-group p", "Ongoing"},
		{"Empty", inEmpty, "commit p" + invalid, "Empty"},
		{"Empty", inEmpty, "abort p" + invalid, "Empty"},
		{"Empty", inEmpty, "write p" + abortable, "Empty"},
		{"Empty", inEmpty, "write p old" + invalid, "Empty"},
		{"Empty", inEmpty, "offer p 1" + abortable, "Empty"},
		{"Empty", inEmpty, "wait 169h", none},

		{"Ongoing", inOngoing, "init q" + concurrent, "CompleteAbort"},
		{"Ongoing", inOngoing, "bump p" + concurrent, "CompleteAbort"},
		{"Ongoing", inOngoing, "add p t", "Ongoing"},
		{"Ongoing", inOngoing, "add p u", "Ongoing"},
		{"Ongoing", inOngoing, "add-group p", "Ongoing"},
		{"Ongoing", inOngoing, "commit p", "CompleteCommit"},
		{"Ongoing", inOngoing, "abort p", "CompleteAbort"},
		{"Ongoing", inOngoing, "send p" + invalid, "Ongoing"},
		{"Ongoing", inOngoing, "offer p 1 old" + invalid, "Ongoing"},
		{"Ongoing", inOngoing, "wait 59s", "Ongoing"},
		{"Ongoing", inOngoing, "wait 61s", "CompleteAbort"},
		{"Ongoing", inOngoing, "restart", "Ongoing"},

		{"PrepareCommit", inPrepareCommit, "init q" + concurrent, "PrepareCommit"},
		{"PrepareCommit", inPrepareCommit, "add p t" + concurrent, "PrepareCommit"},
		{"PrepareCommit", inPrepareCommit, "commit p" + concurrent, "PrepareCommit"},
		{"PrepareCommit", inPrepareCommit, "abort p" + invalid, "PrepareCommit"},
		{"PrepareCommit", inPrepareCommit, "write p -> NOT_ENOUGH_REPLICAS", "PrepareCommit"},
		{"PrepareCommit", inPrepareCommit, "replicate", "CompleteCommit"},
		{"PrepareCommit", inPrepareCommit, "wait 169h", "PrepareCommit"},
		{"PrepareAbort", inPrepareAbort, "bump p" + concurrent, "PrepareAbort"},
		{"PrepareAbort", inPrepareAbort, "add-group p" + concurrent, "PrepareAbort"},
		{"PrepareAbort", inPrepareAbort, "commit p" + invalid, "PrepareAbort"},
		{"PrepareAbort", inPrepareAbort, "abort p" + concurrent, "PrepareAbort"},
		{"PrepareAbort", inPrepareAbort, "replicate", "CompleteAbort"},
		{"PrepareAbort", threeBrokers + inOngoing + "wait 61s;", "commit p" + fenced, "PrepareAbort"},

		{"CompleteCommit", inCompleteCommit, "init q -> epoch 1", "Empty"},
		{"CompleteCommit", inCompleteCommit, "bump p -> epoch 1", "Empty"},
		{"CompleteCommit", inCompleteCommit, "add p t", "Ongoing"},
		{"CompleteCommit", inCompleteCommit, "commit p", "CompleteCommit"},
		{"CompleteCommit", inCompleteCommit, "abort p" + invalid, "CompleteCommit"},
		{"CompleteCommit", inCompleteCommit, "write p" + abortable, "CompleteCommit"},
		{"CompleteCommit", inCompleteCommit, "wait 169h", none},
		{"CompleteCommit", inCompleteCommit, "restart; commit p", "CompleteCommit"},
		{"CompleteAbort", inCompleteAbort, "init q -> epoch 1", "Empty"},
		{"CompleteAbort", inCompleteAbort, "bump p -> epoch 1", "Empty"},
		{"CompleteAbort", inCompleteAbort, "add-group p", "Ongoing"},
		{"CompleteAbort", inCompleteAbort, "commit p" + invalid, "CompleteAbort"},
		{"CompleteAbort", inCompleteAbort, "abort p", "CompleteAbort"},
		{"CompleteAbort", inCompleteAbort, "wait 169h", none},
	} {
		scripts[c.from+": "+c.request] = c.begin + c.request + "; transaction -> " + c.to
	}
	runScripts(t, scripts)
}

func TestEpochsOfProducers(t *testing.T) {
	const isFenced = `bump p -> PRODUCER_FENCED; add p t -> PRODUCER_FENCED; add-group p -> PRODUCER_FENCED
		commit p -> PRODUCER_FENCED; abort p -> PRODUCER_FENCED
		write p -> INVALID_PRODUCER_EPOCH; offer p 1 -> INVALID_PRODUCER_EPOCH
		bump p old -> INVALID_PRODUCER_EPOCH; add p t old -> INVALID_PRODUCER_EPOCH
		add-group p old -> INVALID_PRODUCER_EPOCH; commit p old -> INVALID_PRODUCER_EPOCH;`
	runScripts(t, map[string]string{
		"a timeout fences for good": inOngoing + "wait 61s;" + isFenced + "restart;" + isFenced +
			"read -> up to 2, 1 aborted; init q -> epoch 2",
		"a new instance fences": inOngoing + "init q -> CONCURRENT_TRANSACTIONS; init q -> epoch 2;" +
			isFenced,
		"a new epoch in a transaction fences its own producer": inOngoing + "bump p -> CONCURRENT_TRANSACTIONS;" +
			isFenced,
		"a zombie that asks for an epoch aborts its successor": inEmpty + `init q -> epoch 1; add q t
			bump p -> CONCURRENT_TRANSACTIONS; commit q -> PRODUCER_FENCED`,
		"another producer ID aborts nothing": inOngoing + `init q plain -> epoch 0; bump q -> PRODUCER_FENCED
			commit p`,
		"a lost answer is repeated": inEmpty + `copy p retry; copy p late; bump p -> epoch 1; bump retry -> epoch 1
			bump p -> epoch 2; bump late -> PRODUCER_FENCED`,
		"but not after a restart": inEmpty + "copy p retry; bump p -> epoch 1; restart; bump retry -> PRODUCER_FENCED",
		"nor by another coordinator": threeBrokers + inEmpty +
			"copy p retry; bump p -> epoch 1; move; bump retry -> PRODUCER_FENCED; bump p -> epoch 2",
		"nor after a timeout": inEmpty + `copy p retry; bump p -> epoch 1; add p t; wait 61s
			bump retry -> PRODUCER_FENCED`,
		"the last epoch leads to a new ID": inEmpty + `exhaust; init p -> epoch 32766; copy p retry; copy p old
			bump p -> epoch 0; bump retry -> epoch 0; add old t -> INVALID_PRODUCER_ID_MAPPING; add retry t`,
		"the last epoch can be fenced": inEmpty + `exhaust; init p -> epoch 32766; add p t; wait 61s
			bump p -> PRODUCER_FENCED; init q -> epoch 0`,
		"timeouts have bounds": `-transaction.max.timeout.ms=5000; init p 0s -> INVALID_TRANSACTION_TIMEOUT
			init p 5001ms -> INVALID_TRANSACTION_TIMEOUT; init p 5s -> epoch 0`,
		"the time runs from the first partition": inEmpty +
			"wait 1h; add p t; wait 40s; add p u; wait 21s; commit p -> PRODUCER_FENCED",
		"and a restart does not stop it":    inOngoing + "wait 40s; restart; wait 21s; commit p -> PRODUCER_FENCED",
		"each transaction has its own time": inOngoing + "wait 40s; commit p; add p t; wait 40s; commit p",
		"a commit shows the records": inOngoing +
			"read -> up to 0, 0 aborted; restart; commit p; read -> up to 2, 0 aborted",
		"the first batch needs the coordinator": threeBrokers + inEmpty +
			"add p t; wait 5s; write p -> NOT_ENOUGH_REPLICAS; replicate; write p -> at 0",
	})
}

func TestProducersExpire(t *testing.T) {
	const soon = "-transactional.id.expiration.ms=20000;" +
		"-transaction.remove.expired.transaction.cleanup.interval.ms=5000;"
	const retry = "init p plain -> epoch 0; copy p retry; send p -> at 0;"
	runScripts(t, map[string]string{
		"an unused transactional ID": soon + inCompleteCommit + `wait 19s; transaction -> CompleteCommit; wait 2s
			add p t -> INVALID_PRODUCER_ID_MAPPING; restart; add p t -> INVALID_PRODUCER_ID_MAPPING
			bump p -> epoch 0; add p t`,
		"not in a transaction": soon + inOngoing + "wait 50s; commit p",
		"in spite of a restart": soon + inEmpty + `wait 15s; restart; wait 6s
			add p t -> INVALID_PRODUCER_ID_MAPPING`,
		"a log knows a retry for a day": retry + "wait 23h; send retry -> at 0",
		"and then takes it again":       retry + "wait 25h; send retry -> at 1",
		"or sooner": "-producer.id.expiration.ms=10000; -producer.id.expiration.check.interval.ms=1000;" + retry +
			"wait 11s; send retry -> at 1",
	})
}
