package services

import (
	"context"
	"fmt"
	"net/http"
	"strconv"
	"sync"
	"time"
)

// A locker lends a lock, for a second at most. Each loan has a higher number than those before it.
type locker struct {
	mu    sync.Mutex
	loan  int
	until time.Time
}

func (l *locker) run(ctx context.Context) error {
	if err := load("loan", &l.loan); err != nil {
		return err
	}
	mux := http.NewServeMux()
	mux.HandleFunc("POST /loans", func(w http.ResponseWriter, _ *http.Request) {
		l.mu.Lock()
		defer l.mu.Unlock()
		if time.Now().Before(l.until) {
			http.Error(w, "somebody else has the lock", http.StatusConflict)
			return
		}
		if err := save("loan", l.loan+1); err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}
		l.loan, l.until = l.loan+1, time.Now().Add(time.Second)
		fmt.Fprint(w, l.loan)
	})
	mux.HandleFunc("DELETE /loans/{loan}", func(_ http.ResponseWriter, r *http.Request) {
		l.mu.Lock()
		defer l.mu.Unlock()
		if r.PathValue("loan") == strconv.Itoa(l.loan) {
			l.until = time.Time{}
		}
	})
	return serve(ctx, mux)
}

// A stock is the number of goods in a warehouse. Whoever changes it has the lock.
type stock struct {
	anyLoan bool // the mistake: requests of those whose loan is over are carried out, too

	mu   sync.Mutex
	kept struct {
		Goods int
		Loan  int // the latest that was seen
	}
}

func (s *stock) run(ctx context.Context) error {
	if err := load("stock", &s.kept); err != nil {
		return err
	}
	mux := http.NewServeMux()
	mux.HandleFunc("GET /stock/{loan}", func(w http.ResponseWriter, r *http.Request) {
		s.answer(w, r, func(goods int) int { return goods })
	})
	mux.HandleFunc("PUT /stock/{loan}/{goods}", func(w http.ResponseWriter, r *http.Request) {
		goods, err := strconv.Atoi(r.PathValue("goods"))
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		s.answer(w, r, func(int) int { return goods })
	})
	return serve(ctx, mux)
}

// answer changes the number of goods for the holder of a loan, and tells it.
func (s *stock) answer(w http.ResponseWriter, r *http.Request, change func(int) int) {
	loan, err := strconv.Atoi(r.PathValue("loan"))
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if loan < s.kept.Loan && !s.anyLoan {
		http.Error(w, "the lock belongs to somebody else now", http.StatusConflict)
		return
	}
	next := s.kept
	next.Goods, next.Loan = change(next.Goods), max(next.Loan, loan)
	if err := save("stock", next); err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	s.kept = next
	fmt.Fprint(w, next.Goods)
}

// A gate is where goods arrive. There are several.
type gate struct{ locker, stock string }

func (g *gate) run(ctx context.Context) error {
	mux := http.NewServeMux()
	mux.HandleFunc("POST /goods", func(w http.ResponseWriter, r *http.Request) {
		if err := g.arrive(r.Context()); err != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
		}
	})
	return serve(ctx, mux)
}

// arrive adds one to the stock.
func (g *gate) arrive(ctx context.Context) error {
	loan, err := call(ctx, http.MethodPost, "http://"+g.locker+"/loans", "")
	if err != nil {
		return err
	}
	defer call(ctx, http.MethodDelete, "http://"+g.locker+"/loans/"+loan, "")
	answer, err := call(ctx, http.MethodGet, "http://"+g.stock+"/stock/"+loan, "")
	if err != nil {
		return err
	}
	goods, err := strconv.Atoi(answer)
	if err != nil {
		return err
	}
	time.Sleep(50 * time.Millisecond) // a barcode is read
	_, err = call(ctx, http.MethodPut, fmt.Sprintf("http://%s/stock/%s/%d", g.stock, loan, goods+1), "")
	return err
}
