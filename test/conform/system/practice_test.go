//go:build linux

package system

import (
	"archive/tar"
	"archive/zip"
	"bufio"
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"encoding/binary"
	"encoding/gob"
	"encoding/json"
	"errors"
	"expvar"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
	"log/syslog"
	"net"
	"net/http/httptest"
	"net/rpc"
	"net/smtp"
	"net/textproto"
	"os"
	"path/filepath"
	"strings"
	"text/template"
	"time"

	"golang.org/x/sys/unix"
)

// These programs do what well-known libraries and services do with files and sockets.
var practice = []program{
	writeAheadLog, segments, snapshots, rotatedLog, jsonConfig, tarball, zipFile, gobFile, checksums,
	templates, remoteCalls, gossip, redisPipeline, postgresStart, mailServer, systemLog,
	inheritedListener, expiredLease, journalMode, connectionPool, expvarPage, watchdogFile,
}

// writeAheadLog appends records with checksums, and reads them until the first that is torn.
func writeAheadLog(out io.Writer) {
	f := must(os.OpenFile("wal", os.O_CREATE|os.O_RDWR|os.O_APPEND, 0o600))
	for i := range 5 {
		record := fmt.Appendf(nil, "record %d", i)
		header := binary.LittleEndian.AppendUint32(nil, uint32(len(record)))
		header = binary.LittleEndian.AppendUint32(header, crc32.ChecksumIEEE(record))
		must(f.Write(append(header, record...)))
		check(f.Sync())
	}
	check(f.Truncate(must(f.Stat()).Size() - 3))
	check(f.Close())
	r := bufio.NewReader(must(os.Open("wal")))
	for {
		var header [8]byte
		if _, err := io.ReadFull(r, header[:]); err != nil {
			report(out, "header", err)
			return
		}
		record := make([]byte, binary.LittleEndian.Uint32(header[:]))
		n, err := io.ReadFull(r, record)
		if err != nil {
			report(out, fmt.Sprintf("torn after %d bytes", n), err)
			return
		}
		sum := binary.LittleEndian.Uint32(header[4:])
		fmt.Fprintln(out, string(record), crc32.ChecksumIEEE(record) == sum)
	}
}

// segments prepares a file ahead of time and renames it when it is needed, as etcd does.
func segments(out io.Writer) {
	check(os.MkdirAll("member/wal", 0o700))
	dir := must(os.Open("member/wal"))
	defer dir.Close()
	for i := range 3 {
		f := must(os.OpenFile("member/wal/0.tmp", os.O_WRONLY|os.O_CREATE, 0o600))
		check(unix.Flock(int(f.Fd()), unix.LOCK_EX|unix.LOCK_NB))
		check(unix.Fallocate(int(f.Fd()), 0, 0, 1<<20))
		must(f.Seek(0, io.SeekStart))
		must(fmt.Fprintf(f, "segment %d", i))
		name := fmt.Sprintf("member/wal/%016x-%016x.wal", i, i*10)
		report(out, name, os.Rename(f.Name(), name))
		check(dir.Sync())
		check(unix.Fdatasync(int(f.Fd())))
		check(f.Close())
	}
	for _, e := range must(os.ReadDir("member/wal")) {
		fmt.Fprintln(out, e.Name(), must(e.Info()).Size())
	}
}

// snapshots writes each into a temporary folder that is renamed, and keeps the newest two.
func snapshots(out io.Writer) {
	for i := range 4 {
		name := fmt.Sprintf("snapshots/%d-%d", i, i*100)
		check(os.MkdirAll(name+".tmp", 0o755))
		f := must(os.Create(name + ".tmp/state.bin"))
		w := bufio.NewWriter(f)
		must(fmt.Fprintf(w, "state %d", i))
		check(errors.Join(w.Flush(), f.Sync(), f.Close()))
		check(os.WriteFile(name+".tmp/meta.json", []byte("{}"), 0o600))
		check(os.Rename(name+".tmp", name))
		parent := must(os.Open("snapshots"))
		check(errors.Join(parent.Sync(), parent.Close()))
		entries := must(os.ReadDir("snapshots"))
		for _, old := range entries[:max(0, len(entries)-2)] {
			report(out, "remove "+old.Name(), os.RemoveAll(filepath.Join("snapshots", old.Name())))
		}
	}
	fmt.Fprintln(out, must(filepath.Glob("snapshots/*/*")))
}

func rotatedLog(out io.Writer) {
	const most = 100
	f := must(os.OpenFile("app.log", os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600))
	for i := range 20 {
		if must(f.Stat()).Size()+20 > most {
			check(f.Close())
			for n := 3; n > 0; n-- {
				os.Rename(fmt.Sprintf("app.log.%d", n), fmt.Sprintf("app.log.%d", n+1))
			}
			check(os.Rename("app.log", "app.log.1"))
			os.Remove("app.log.4")
			f = must(os.OpenFile("app.log", os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600))
		}
		must(fmt.Fprintf(f, "this is line no. %02d\n", i))
	}
	check(f.Close())
	for _, e := range must(os.ReadDir(".")) {
		data := must(os.ReadFile(e.Name()))
		fmt.Fprintln(out, e.Name(), len(data), string(data[:19]))
	}
}

func jsonConfig(out io.Writer) {
	type config struct {
		Name  string
		Peers []string
	}
	check(os.WriteFile("config.json", []byte(`{"Name": "a", "Peers": ["b", "c"], "Typo": 1}`), 0o644))
	f := must(os.Open("config.json"))
	defer f.Close()
	var c config
	d := json.NewDecoder(f)
	d.DisallowUnknownFields()
	report(out, "strict", d.Decode(&c))
	must(f.Seek(0, io.SeekStart))
	report(out, "not strict", json.NewDecoder(f).Decode(&c))
	fmt.Fprintf(out, "%+v\n", c)
}

func tarball(out io.Writer) {
	tree()
	f := must(os.Create("t.tar.gz"))
	z := gzip.NewWriter(f)
	w := tar.NewWriter(z)
	check(os.Remove("t/link"))
	report(out, "add", w.AddFS(os.DirFS("t")))
	check(errors.Join(w.Close(), z.Close(), f.Close()))
	r := tar.NewReader(must(gzip.NewReader(must(os.Open("t.tar.gz")))))
	for {
		h, err := r.Next()
		if err != nil {
			report(out, "end", err)
			return
		}
		n, err := io.Copy(io.Discard, r)
		fmt.Fprintln(out, h.Name, h.FileInfo().Mode(), h.Size, n, err)
	}
}

func zipFile(out io.Writer) {
	f := must(os.Create("a.zip"))
	w := zip.NewWriter(f)
	must(must(w.Create("dir/a.txt")).Write(bytes.Repeat([]byte("text "), 1000)))
	check(errors.Join(w.Close(), f.Close()))
	r, err := zip.OpenReader("a.zip")
	report(out, "open", err)
	defer r.Close()
	data, err := fs.ReadFile(r, "dir/a.txt")
	report(out, fmt.Sprint(len(data)), err)
	check(os.Truncate("a.zip", 50))
	_, err = zip.OpenReader("a.zip")
	report(out, "open half of it", err)
}

func gobFile(out io.Writer) {
	f := must(os.Create("state.gob"))
	e := gob.NewEncoder(f)
	for i := range 3 {
		check(e.Encode(map[string]int{"term": i}))
	}
	must(f.Seek(0, io.SeekStart))
	d := gob.NewDecoder(f)
	for {
		var m map[string]int
		if err := d.Decode(&m); err != nil {
			report(out, "end", err)
			return
		}
		fmt.Fprintln(out, m)
	}
}

func checksums(out io.Writer) {
	tree()
	check(filepath.WalkDir("t", func(path string, d fs.DirEntry, err error) error {
		if !d.Type().IsRegular() {
			return err
		}
		f := must(os.Open(path))
		defer f.Close()
		h := sha256.New()
		must(io.Copy(h, f))
		fmt.Fprintf(out, "%x %s\n", h.Sum(nil)[:4], path)
		return nil
	}))
}

func templates(out io.Writer) {
	check(os.WriteFile("a.tmpl", []byte(`{{define "a"}}hello {{.}}{{end}}`), 0o644))
	check(os.WriteFile("b.tmpl", []byte(`{{template "a" .}}!`), 0o644))
	t, err := template.ParseGlob("*.tmpl")
	report(out, "parse", err)
	report(out, "execute", t.ExecuteTemplate(out, "b.tmpl", "you"))
	_, err = template.ParseFiles("missing.tmpl")
	report(out, "missing", err)
}

// Store is what remoteCalls offers.
type Store map[string]string

// Put sets a value, and answers with the one before.
func (s Store) Put(pair [2]string, before *string) error {
	if pair[0] == "" {
		return errors.New("no key")
	}
	*before, s[pair[0]] = s[pair[0]], pair[1]
	return nil
}

func remoteCalls(out io.Writer) {
	server := rpc.NewServer()
	check(server.RegisterName("Store", Store{}))
	l := must(net.Listen("tcp", "127.0.0.1:0"))
	go func() { server.ServeConn(must(l.Accept())) }()
	c, err := rpc.Dial("tcp", l.Addr().String())
	report(out, "dial", err)
	var before string
	for _, pair := range [][2]string{{"a", "1"}, {"a", "2"}, {"", ""}} {
		err := c.Call("Store.Put", pair, &before)
		report(out, before, err)
	}
	report(out, "unknown", c.Call("Store.Get", "a", &before))
	report(out, "close", c.Close())
	report(out, "closed", c.Call("Store.Put", [2]string{"a", "3"}, &before))
}

// gossip binds TCP and UDP at one port, sends packets, and compares all by a connection.
func gossip(out io.Writer) {
	l := must(net.ListenTCP("tcp", &net.TCPAddr{IP: net.ParseIP("127.0.0.1")}))
	defer l.Close()
	where := l.Addr().(*net.TCPAddr)
	u := must(net.ListenUDP("udp", &net.UDPAddr{IP: where.IP, Port: where.Port}))
	defer u.Close()
	for size := 2 << 20; ; size /= 2 {
		if err := u.SetReadBuffer(size); err == nil {
			break
		}
	}
	go func() {
		b := make([]byte, 65536)
		n, from := must2(u.ReadFrom(b))
		must(u.WriteTo(append([]byte("ack "), b[:n]...), from))
	}()
	go func() {
		c := must(l.AcceptTCP())
		defer c.Close()
		check(c.SetDeadline(time.Now().Add(time.Minute)))
		must(fmt.Fprintf(c, "members: %s", must(bufio.NewReader(c).ReadString('\n'))))
	}()
	me := packetConn()
	defer me.Close()
	must(me.WriteTo([]byte("ping"), &net.UDPAddr{IP: where.IP, Port: where.Port}))
	b := make([]byte, 100)
	n, _ := must2(me.ReadFrom(b))
	fmt.Fprintln(out, string(b[:n]))
	c := must(net.DialTimeout("tcp", where.String(), time.Minute))
	defer c.Close()
	must(fmt.Fprintln(c, "a b c"))
	fmt.Fprint(out, string(must(io.ReadAll(c))))
}

func redisPipeline(out io.Writer) {
	c, s := connect()
	defer c.Close()
	go func() {
		defer s.Close()
		r := textproto.NewReader(bufio.NewReader(s))
		data := make(map[string]string)
		for {
			line, err := r.ReadLine()
			if err != nil {
				return
			}
			switch words := strings.Fields(line); words[0] {
			case "SET":
				data[words[1]] = words[2]
				must(s.Write([]byte("+OK\r\n")))
			case "GET":
				must(fmt.Fprintf(s, "$%d\r\n%s\r\n", len(data[words[1]]), data[words[1]]))
			}
		}
	}()
	must(c.Write([]byte("SET a 1\r\nSET b two\r\nGET b\r\n")))
	r := bufio.NewReader(c)
	for range 4 {
		fmt.Fprintf(out, "%q\n", must(r.ReadString('\n')))
	}
}

// postgresStart asks for TLS, is refused, and sends its name and password in the clear.
func postgresStart(out io.Writer) {
	c, s := connect()
	go func() {
		var request [8]byte
		must(io.ReadFull(s, request[:]))
		must(s.Write([]byte("N")))
		var size uint32
		check(binary.Read(s, binary.BigEndian, &size))
		rest := make([]byte, size-4)
		must(io.ReadFull(s, rest))
		must(fmt.Fprintf(s, "E%q", rest[4:]))
		check(s.Close())
	}()
	must(c.Write([]byte{0, 0, 0, 8, 4, 210, 22, 47}))
	var answer [1]byte
	must(io.ReadFull(c, answer[:]))
	start := append([]byte{0, 3, 0, 0}, "user\x00me\x00\x00"...)
	must(c.Write(append(binary.BigEndian.AppendUint32(nil, uint32(len(start)+4)), start...)))
	data, err := io.ReadAll(c)
	report(out, fmt.Sprintf("%s %s", answer, data), err)
	check(c.Close())
}

func mailServer(out io.Writer) {
	l := must(net.Listen("tcp", "127.0.0.1:0"))
	defer l.Close()
	received := make(chan string, 1)
	go func() {
		c := textproto.NewConn(must(l.Accept()))
		defer c.Close()
		check(c.PrintfLine("220 here"))
		for {
			line := must(c.ReadLine())
			switch line[:4] {
			case "DATA":
				check(c.PrintfLine("354 go on"))
				received <- string(must(c.ReadDotBytes()))
				check(c.PrintfLine("250 kept"))
			case "QUIT":
				check(c.PrintfLine("221 bye"))
				return
			default:
				check(c.PrintfLine("250 ok"))
			}
		}
	}()
	err := smtp.SendMail(l.Addr().String(), nil, "a@a.test", []string{"b@b.test"},
		[]byte("hello\r\n.dot\r\n"))
	report(out, "send", err)
	fmt.Fprintf(out, "%q\n", <-received)
}

func systemLog(out io.Writer) {
	s := must(net.ListenPacket("unixgram", "log.sock"))
	defer s.Close()
	w, err := syslog.Dial("unixgram", "log.sock", syslog.LOG_INFO|syslog.LOG_DAEMON, "service")
	report(out, "dial", err)
	report(out, "log", w.Err("something is wrong"))
	b := make([]byte, 1000)
	n, _ := must2(s.ReadFrom(b))
	text := string(b[:n])
	fmt.Fprintln(out, strings.HasPrefix(text, "<27>"), strings.HasSuffix(text,
		": something is wrong\n"))
	check(w.Close())
	_, err = syslog.Dial("unixgram", "none.sock", syslog.LOG_INFO, "service")
	report(out, "nobody listens", err)
}

// inheritedListener takes a listener by its number, as after a restart without a gap.
func inheritedListener(out io.Writer) {
	old := must(net.Listen("tcp", "127.0.0.1:0"))
	f := must(old.(*net.TCPListener).File())
	check(old.Close())
	check(os.Setenv("LISTEN_FD", fmt.Sprint(f.Fd())))
	var fd uintptr
	must(fmt.Sscan(os.Getenv("LISTEN_FD"), &fd))
	l, err := net.FileListener(os.NewFile(fd, "listener"))
	report(out, fmt.Sprint(l.Addr().String() == old.Addr().String()), err)
	c, err := net.Dial("tcp", old.Addr().String())
	report(out, "dial", err)
	check(errors.Join(c.Close(), l.Close()))
	_ = f.Name()
}

// expiredLease takes over a lock file whose owner has not touched it for long.
func expiredLease(out io.Writer) {
	check(os.WriteFile("lease", []byte("owner 1"), 0o644))
	old := time.Now().Add(-time.Hour)
	check(os.Chtimes("lease", old, old))
	age := time.Since(must(os.Stat("lease")).ModTime())
	fmt.Fprintln(out, age > 59*time.Minute, age < 2*time.Hour)
	check(os.WriteFile("lease.2", []byte("owner 2"), 0o644))
	report(out, "take over", os.Rename("lease.2", "lease"))
	fmt.Fprintln(out, time.Since(must(os.Stat("lease")).ModTime()) < 10*time.Minute)
}

// journalMode writes pages as SQLite does with a rollback journal.
func journalMode(out io.Writer) {
	db := must(os.OpenFile("db", os.O_RDWR|os.O_CREATE, 0o644))
	defer db.Close()
	for i := range 4 {
		must(unix.Pwrite(int(db.Fd()), bytes.Repeat([]byte{byte('a' + i)}, page), int64(i*page)))
	}
	journal := must(os.OpenFile("db-journal", os.O_RDWR|os.O_CREATE|os.O_EXCL, 0o644))
	before := make([]byte, page)
	must(db.ReadAt(before, 2*page))
	must(journal.Write(before))
	check(journal.Sync())
	must(db.WriteAt(bytes.Repeat([]byte("X"), page), 2*page))
	check(db.Sync())
	// The process dies here, and the next one finds the journal.
	saved := must(os.ReadFile("db-journal"))
	must(db.WriteAt(saved, 2*page))
	check(errors.Join(db.Sync(), journal.Close(), os.Remove("db-journal")))
	data := must(os.ReadFile("db"))
	fmt.Fprintf(out, "%d %c%c%c%c\n", len(data), data[0], data[page], data[2*page], data[3*page])
	_, err := os.Stat("db-journal")
	fmt.Fprintln(out, errors.Is(err, fs.ErrNotExist))
}

func connectionPool(out io.Writer) {
	l := must(net.Listen("tcp", "127.0.0.1:0"))
	go func() {
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			go io.Copy(c, c)
		}
	}()
	pool := make(chan net.Conn, 3)
	for range cap(pool) {
		pool <- must(net.Dial("tcp", l.Addr().String()))
	}
	answers := make(chan string)
	for i := range 12 {
		go func() {
			c := <-pool
			must(fmt.Fprintf(c, "%02d", i))
			b := make([]byte, 2)
			must(io.ReadFull(c, b))
			pool <- c
			answers <- string(b)
		}()
	}
	var sum int
	for range 12 {
		a := <-answers
		sum += int(a[0]-'0')*10 + int(a[1]-'0')
	}
	fmt.Fprintln(out, sum, len(pool))
	check(l.Close())
}

func expvarPage(out io.Writer) {
	if expvar.Get("requests") == nil { // the registry may be that of an earlier run
		expvar.NewInt("requests")
	}
	expvar.Get("requests").(*expvar.Int).Set(7)
	s := httptest.NewServer(expvar.Handler())
	defer s.Close()
	var page map[string]any
	response := must(s.Client().Get(s.URL))
	report(out, "decode", json.NewDecoder(response.Body).Decode(&page))
	_, ok := page["memstats"]
	fmt.Fprintln(out, page["requests"], ok)
}

func watchdogFile(out io.Writer) {
	stop := make(chan bool)
	done := make(chan bool)
	go func() {
		defer close(done)
		for i := 0; ; i++ {
			select {
			case <-stop:
				return
			case <-time.After(time.Millisecond):
				check(os.WriteFile("alive.tmp", fmt.Append(nil, i), 0o644))
				check(os.Rename("alive.tmp", "alive"))
			}
		}
	}()
	for {
		if data, err := os.ReadFile("alive"); err == nil && len(data) > 0 && data[0] >= '3' {
			break
		}
		time.Sleep(time.Millisecond)
	}
	close(stop)
	<-done
	fmt.Fprintln(out, must(os.ReadDir(".")))
}
