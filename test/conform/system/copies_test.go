//go:build linux

package system

import (
	"bytes"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"net"
	"os"

	"golang.org/x/sys/unix"
)

var copies = []program{
	fileToConn, connToFile, connToConn, connToUnixSocket, fileToFile, partOfFileToConn, pipeToFile,
	pipeToConn, sendFileByHand, spliceByHand, appendedCopy, copyToClosed, fileToPipe,
}

func bigData() []byte {
	b := make([]byte, 3<<20+17)
	for i := range b {
		b[i] = byte(i * i >> 7)
	}
	return b
}

// received reads a connection to its end in another goroutine.
func received(r io.Reader) chan string {
	sum := make(chan string, 1)
	go func() {
		h := crc32.NewIEEE()
		n, err := io.Copy(h, r)
		sum <- fmt.Sprintf("%d %x %v", n, h.Sum32(), err)
	}()
	return sum
}

func fileToConn(out io.Writer) {
	check(os.WriteFile("f", bigData(), 0o644))
	f := must(os.Open("f"))
	defer f.Close()
	c, s := connect()
	sum := received(s)
	n, err := io.Copy(c, f)
	report(out, fmt.Sprint(n), err)
	check(c.Close())
	fmt.Fprintln(out, <-sum)
}

func connToFile(out io.Writer) {
	c, s := connect()
	go func() {
		must(c.Write(bigData()))
		check(c.Close())
	}()
	f := must(os.Create("f"))
	n, err := io.Copy(f, s)
	report(out, fmt.Sprint(n), err)
	check(f.Close())
	fmt.Fprintf(out, "%x\n", crc32.ChecksumIEEE(must(os.ReadFile("f"))))
}

// connToConn is what a proxy does.
func connToConn(out io.Writer) {
	client, front := connect()
	back, server := connect()
	go func() {
		must(io.Copy(back, front))
		check(back.CloseWrite())
	}()
	sum := received(server)
	must(client.Write(bigData()))
	check(client.CloseWrite())
	fmt.Fprintln(out, <-sum)
	check(errors.Join(client.Close(), front.Close(), back.Close(), server.Close()))
}

func connToUnixSocket(out io.Writer) {
	client, front := connect()
	back, server := unixConnect()
	go func() {
		must(io.Copy(back, front))
		check(back.Close())
	}()
	sum := received(server)
	must(client.Write(bigData()))
	check(client.Close())
	fmt.Fprintln(out, <-sum)
}

func fileToFile(out io.Writer) {
	check(os.WriteFile("a", bigData(), 0o644))
	a, b := must(os.Open("a")), must(os.Create("b"))
	defer a.Close()
	defer b.Close()
	n, err := io.Copy(b, a)
	report(out, fmt.Sprint(n), err)
	fmt.Fprintln(out, bytes.Equal(must(os.ReadFile("b")), bigData()))
	n, err = io.Copy(b, a)
	report(out, fmt.Sprint("at the end ", n), err)
}

func partOfFileToConn(out io.Writer) {
	check(os.WriteFile("f", bigData(), 0o644))
	f := must(os.Open("f"))
	defer f.Close()
	c, s := connect()
	sum := received(s)
	must(f.Seek(1000, io.SeekStart))
	n, err := io.CopyN(c, f, 1_000_000)
	report(out, fmt.Sprint(n), err)
	fmt.Fprintln(out, must(f.Seek(0, io.SeekCurrent)))
	n, err = io.CopyN(c, f, 10<<20)
	report(out, fmt.Sprint(n), err)
	check(c.Close())
	fmt.Fprintln(out, <-sum)
}

func pipeToFile(out io.Writer) {
	r, w := must2(os.Pipe())
	go func() {
		must(w.Write(bigData()))
		check(w.Close())
	}()
	f := must(os.Create("f"))
	defer f.Close()
	n, err := io.Copy(f, r)
	report(out, fmt.Sprint(n), err)
	fmt.Fprintln(out, must(f.Stat()).Size())
}

func pipeToConn(out io.Writer) {
	r, w := must2(os.Pipe())
	go func() {
		must(w.Write(bigData()))
		check(w.Close())
	}()
	c, s := connect()
	sum := received(s)
	n, err := io.Copy(c, r)
	report(out, fmt.Sprint(n), err)
	check(c.Close())
	fmt.Fprintln(out, <-sum)
}

func sendFileByHand(out io.Writer) {
	check(os.WriteFile("a", []byte("0123456789"), 0o644))
	a, b := must(os.Open("a")), must(os.Create("b"))
	defer a.Close()
	defer b.Close()
	offset := int64(3)
	n, err := unix.Sendfile(int(b.Fd()), int(a.Fd()), &offset, 4)
	report(out, fmt.Sprint(n, offset), err)
	n, err = unix.Sendfile(int(b.Fd()), int(a.Fd()), nil, 100)
	report(out, fmt.Sprint(n), err)
	fmt.Fprintf(out, "%s\n", must(os.ReadFile("b")))
}

func spliceByHand(out io.Writer) {
	check(os.WriteFile("a", []byte("0123456789"), 0o644))
	a, b := must(os.Open("a")), must(os.Create("b"))
	defer a.Close()
	defer b.Close()
	r, w := must2(syscallPipe())
	n, err := unix.Splice(int(a.Fd()), nil, w, nil, 6, 0)
	report(out, fmt.Sprint(n), err)
	n, err = unix.Splice(r, nil, int(b.Fd()), nil, 100, 0)
	report(out, fmt.Sprint(n), err)
	_, err = unix.Splice(int(a.Fd()), nil, int(b.Fd()), nil, 6, 0)
	report(out, "without a pipe", err)
	fmt.Fprintf(out, "%s\n", must(os.ReadFile("b")))
	check(errors.Join(unix.Close(r), unix.Close(w)))
}

func appendedCopy(out io.Writer) {
	check(os.WriteFile("a", []byte("new"), 0o644))
	check(os.WriteFile("log", []byte("old "), 0o644))
	a, log := must(os.Open("a")), must(os.OpenFile("log", os.O_APPEND|os.O_WRONLY, 0))
	defer a.Close()
	defer log.Close()
	n, err := io.Copy(log, a)
	report(out, fmt.Sprint(n), err)
	fmt.Fprintf(out, "%s\n", must(os.ReadFile("log")))
}

func copyToClosed(out io.Writer) {
	check(os.WriteFile("f", []byte("x"), 0o644))
	f := must(os.Open("f"))
	c, s := connect()
	defer s.Close()
	check(c.Close())
	n, err := io.Copy(c, f)
	report(out, fmt.Sprint(n), err)
	check(f.Close())
	_, err = io.Copy(s, f)
	report(out, "from a closed file", err)
	_, err = io.Copy(net.Conn(c), s)
	fmt.Fprintln(out, errors.Is(err, net.ErrClosed) || err == nil)
}

func fileToPipe(out io.Writer) {
	check(os.WriteFile("f", bigData(), 0o644))
	f := must(os.Open("f"))
	defer f.Close()
	r, w := must2(os.Pipe())
	sum := received(r)
	n, err := io.Copy(w, f)
	report(out, fmt.Sprint(n), err)
	check(w.Close())
	fmt.Fprintln(out, <-sum)
}
