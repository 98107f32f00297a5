package races_test

import (
	"reflect"
	"testing"

	"github.com/terrella-go/terrella/internal/search/runner/races"
)

func TestFirst(t *testing.T) {
	const report = `==================
WARNING: DATA RACE
Write at 0x00c000018530 by goroutine 41:
  runtime.mapassign_faststr()
      /go/src/internal/runtime/maps/runtime_faststr.go:263 +0x0
  example.com/shop/stock.(*Store).Put()
      /home/me/shop/stock/stock.go:17 +0x3c
  example.com/shop/stock.TestStore.func1.1()
      /home/me/shop/stock/stock_test.go:30 +0x3c

Previous atomic read at 0x00c000018530 by main goroutine:
  sync/atomic.LoadInt64()
      /go/src/runtime/race_amd64.s:204 +0xb
  example.com/shop/stock.(*Store).Get(0x1)
      /home/me/shop/stock/stock.go:23 +0x77

Goroutine 41 (running) created at:
  example.com/shop/stock.TestStore.func1()
      /home/me/shop/stock/stock_test.go:29 +0x77
==================
`
	got := races.First(report + report)
	put, get := races.Frame{"example.com/shop/stock.(*Store).Put", "stock/stock.go", 17}, races.Frame{"example.com/shop/stock.(*Store).Get", "stock/stock.go", 23}
	want := []races.Access{
		{"write", []races.Frame{put, {"example.com/shop/stock.TestStore.func1.1", "stock/stock_test.go", 30}}},
		{"atomic read", []races.Frame{{"sync/atomic.LoadInt64", "runtime/race_amd64.s", 204}, get}},
	}
	if !reflect.DeepEqual(got, want) {
		t.Fatalf("got\n%+v\nwant\n%+v", got, want)
	}
	if got[0].Place() != put || got[1].Place() != get {
		t.Errorf("the places are %+v and %+v", got[0].Place(), got[1].Place())
	}
	if got := races.First("what is this?"); len(got) != 0 {
		t.Errorf("in other text there is %+v", got)
	}
}
