//go:build linux

package system

import (
	"fmt"
	"io"
	"os"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

var times = []program{
	timeZones, localTime, clocks, monotonicTime, sleepsAndTimers, tickers, timeOfFiles, clockErrors,
	timeFormats, sleepByHand, timeOfDay, timesOfContents, timesOfChanges,
}

func timeZones(out io.Writer) {
	moment := time.Date(2024, 7, 1, 12, 0, 0, 0, time.UTC)
	for _, name := range []string{"Europe/Berlin", "America/New_York", "Asia/Kolkata", "UTC", "",
		"Nowhere/Town", "../x"} {
		zone, err := time.LoadLocation(name)
		report(out, name, err)
		if err == nil {
			fmt.Fprintln(out, moment.In(zone).Format(time.RFC1123Z))
		}
	}
}

// localTime sets the time zone as the environment of a container does.
func localTime(out io.Writer) {
	check(os.Setenv("TZ", "Asia/Tokyo"))
	t := time.Unix(0, 0)
	fmt.Fprintln(out, t, t.Location(), t.Hour())
	t = must(time.ParseInLocation(time.DateTime, "2024-01-01 00:00:00", time.Local))
	fmt.Fprintln(out, t.Unix())
}

func clocks(out io.Writer) {
	var a, b unix.Timespec
	report(out, "real", unix.ClockGettime(unix.CLOCK_REALTIME, &a))
	fmt.Fprintln(out, time.Since(time.Unix(a.Unix())).Abs() < time.Minute)
	check(unix.ClockGettime(unix.CLOCK_MONOTONIC, &a))
	time.Sleep(5 * time.Millisecond)
	check(unix.ClockGettime(unix.CLOCK_MONOTONIC, &b))
	fmt.Fprintln(out, b.Nano()-a.Nano() >= 5e6)
	report(out, "boot", unix.ClockGettime(unix.CLOCK_BOOTTIME, &a))
	report(out, "resolution", unix.ClockGetres(unix.CLOCK_MONOTONIC, &a))
}

func monotonicTime(out io.Writer) {
	a := time.Now()
	time.Sleep(10 * time.Millisecond)
	b := time.Now()
	fmt.Fprintln(out, b.After(a), b.Sub(a) >= 10*time.Millisecond, a.Round(0).Equal(a),
		a.Year() >= 2000)
	fmt.Fprintln(out, a.Location(), time.Until(a) < 0)
}

func sleepsAndTimers(out io.Writer) {
	began := time.Now()
	t := time.NewTimer(20 * time.Millisecond)
	<-t.C
	fmt.Fprintln(out, time.Since(began) >= 20*time.Millisecond, t.Stop(), t.Reset(time.Hour), t.Stop())
	fired := make(chan bool)
	time.AfterFunc(time.Millisecond, func() { fired <- true })
	fmt.Fprintln(out, <-fired)
	time.Sleep(-1)
	fmt.Fprintln(out, time.Since(began) < time.Hour)
}

func tickers(out io.Writer) {
	began := time.Now()
	t := time.NewTicker(2 * time.Millisecond)
	for range 5 {
		<-t.C
	}
	t.Stop()
	fmt.Fprintln(out, time.Since(began) >= 10*time.Millisecond)
}

func timeOfFiles(out io.Writer) {
	before := time.Now().Add(-time.Second)
	check(os.WriteFile("a", nil, 0o644))
	time.Sleep(20 * time.Millisecond)
	check(os.WriteFile("b", nil, 0o644))
	a, b := must(os.Stat("a")).ModTime(), must(os.Stat("b")).ModTime()
	fmt.Fprintln(out, a.Before(b), a.After(before), !b.After(time.Now()))
	s := must(os.Stat("a")).Sys().(*syscall.Stat_t)
	fmt.Fprintln(out, s.Ctim.Sec == a.Unix(), s.Mtim.Sec == a.Unix())
	only := []unix.Timespec{{Nsec: unix.UTIME_NOW}, {Nsec: unix.UTIME_OMIT}}
	report(out, "touch", unix.UtimesNanoAt(unix.AT_FDCWD, "a", only, 0))
	fmt.Fprintln(out, must(os.Stat("a")).ModTime().Equal(a))
}

func clockErrors(out io.Writer) {
	var t unix.Timespec
	report(out, "unknown clock", unix.ClockGettime(99, &t))
	report(out, "too long", unix.Nanosleep(&unix.Timespec{Nsec: 2e9}, nil))
	report(out, "negative", unix.Nanosleep(&unix.Timespec{Sec: -1}, nil))
}

func timeFormats(out io.Writer) {
	t := time.Unix(1e9, 0).UTC()
	fmt.Fprintln(out, t, t.Weekday(), t.YearDay(), t.Truncate(time.Hour).Format(time.Kitchen))
	_, err := time.Parse(time.RFC3339, "yesterday")
	report(out, "parse", err)
}

func sleepByHand(out io.Writer) {
	began := time.Now()
	report(out, "sleep", uninterrupted(func() error {
		return unix.Nanosleep(&unix.Timespec{Nsec: 5e6}, nil)
	}))
	fmt.Fprintln(out, time.Since(began) >= 5*time.Millisecond)
	deadline := unix.NsecToTimespec(time.Now().Add(5 * time.Millisecond).UnixNano())
	report(out, "until", uninterrupted(func() error {
		return unix.ClockNanosleep(unix.CLOCK_REALTIME, unix.TIMER_ABSTIME, &deadline, nil)
	}))
	fmt.Fprintln(out, time.Since(began) >= 10*time.Millisecond)
}

func timeOfDay(out io.Writer) {
	var t syscall.Timeval
	report(out, "time of day", syscall.Gettimeofday(&t))
	fmt.Fprintln(out, time.Since(time.Unix(t.Unix())).Abs() < time.Minute)
	var seconds syscall.Time_t
	now, err := syscall.Time(&seconds)
	report(out, fmt.Sprint(now == seconds, time.Now().Unix()-int64(now) < 2), err)
}

// stat returns what Linux tells of a file.
func stat(name string) *syscall.Stat_t {
	s := new(syscall.Stat_t)
	check(syscall.Lstat(name, s))
	return s
}

func timesOfContents(out io.Writer) {
	old := time.Unix(1e9, 5)
	f := must(os.Create("a"))
	step := func(what string, g func()) {
		check(os.Chtimes("a", old, old))
		g()
		s := stat("a")
		fmt.Fprintln(out, what, "mtime changed:", s.Mtim.Nano() != old.UnixNano(), "atime changed:", s.Atim.Nano() != old.UnixNano(), s.Size)
	}
	step("write", func() { f.Write([]byte("abc")) })
	step("write nothing", func() { f.Write(nil) })
	step("truncate same", func() { f.Truncate(3) })
	step("os.Truncate same", func() { os.Truncate("a", 3) })
	step("truncate less", func() { f.Truncate(2) })
	step("chmod", func() { f.Chmod(0o600) })
	step("rename", func() { os.Rename("a", "b"); os.Rename("b", "a") })
	step("link", func() { os.Link("a", "b"); os.Remove("b") })
	step("O_TRUNC", func() { g, _ := os.OpenFile("a", os.O_RDWR|os.O_TRUNC, 0); g.Close() })
	step("O_TRUNC empty", func() { g, _ := os.OpenFile("a", os.O_RDWR|os.O_TRUNC, 0); g.Close() })
	step("create", func() { g, _ := os.Create("a"); g.Close() })
	step("sync", func() { f.Sync() })
	step("chtimes zero atime", func() { os.Chtimes("a", time.Time{}, time.Unix(5, 0)) })
	step("chtimes zero mtime", func() { os.Chtimes("a", time.Unix(5, 0), time.Time{}) })
	step("chtimes before 1970", func() { report(out, "x", os.Chtimes("a", time.Unix(-5, 3), time.Unix(-7, 999))) })
	fmt.Fprintln(out, must(os.Stat("a")).ModTime().UnixNano())
	step("chtimes far", func() { report(out, "x", os.Chtimes("a", time.Unix(1e10, 3), time.Unix(5e9, 999))) })
	fmt.Fprintln(out, must(os.Stat("a")).ModTime().UnixNano())
}

func timesOfChanges(out io.Writer) {
	f := must(os.Create("a"))
	check(os.Mkdir("d", 0o755))
	step := func(what string, g func()) {
		before := stat("a").Ctim.Nano()
		time.Sleep(20 * time.Millisecond)
		g()
		fmt.Fprintln(out, what, stat("a").Ctim.Nano() != before)
	}
	step("nothing", func() {})
	step("write", func() { f.Write([]byte("abc")) })
	step("chmod", func() { f.Chmod(0o600) })
	step("chmod same", func() { f.Chmod(0o600) })
	step("link", func() { os.Link("a", "b") })
	step("unlink", func() { os.Remove("b") })
	step("rename", func() { os.Rename("a", "d/a"); os.Rename("d/a", "a") })
	step("chtimes", func() { os.Chtimes("a", time.Unix(1, 0), time.Unix(1, 0)) })
	step("read", func() { os.ReadFile("a") })
}
