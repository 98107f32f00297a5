package faults

import (
	"strconv"
	"strings"
	"time"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/base/prng"
)

var diskKinds = []Kind{
	{Name: "fsync-error", Victims: Nodes, Params: diskParams, Harm: Damages, Storm: once,
		Example: "fsync-error a at 4s for 1s",
		Does:    "syncs fail, and what they should have written may be lost",
		Begins:  "syncs to disk fail on %s", Ends: "syncs succeed again on %s",
		Apply: failDisk(disk.Fault{Effect: disk.Fail, Ops: disk.OpSync})},
	{Name: "io-error", Victims: Nodes, Params: diskParams, Weaker: "slow-disk", Storm: once,
		Example: "io-error a at 4s for 1s", Does: "opening and reading files fail",
		Begins: "opening and reading files fails on %s", Ends: "%s can read files again",
		Apply: failDisk(disk.Fault{Effect: disk.Fail, Ops: disk.OpOpen | disk.OpRead})},
	{Name: "disk-full", Victims: Nodes, Params: diskParams, Storm: once,
		Example: "disk-full a at 4s for 1s", Does: "writes that need more space fail",
		Begins: "the {disk|disks} of %s {is|are} full", Ends: "%s {has|have} free disk space again",
		Apply: failDisk(disk.Fault{Effect: disk.Full})},
	{Name: "short-write", Victims: Nodes, Params: diskParams,
		Storm:   Usage{OnRequest: true, Params: once.Params},
		Example: "short-write a at 4s for 1s", Does: "writes fail half-way",
		Begins: "writes to disk fail halfway on %s", Ends: "writes succeed again on %s",
		Apply: failDisk(disk.Fault{Effect: disk.ShortWrite})},
	{Name: "read-only", Victims: Nodes, Storm: Usage{OnRequest: true},
		Example: "read-only a at 4s for 1s", Does: "the file system refuses changes",
		Begins: "the {disk|disks} of %s {becomes|become} read-only", Ends: "%s can write files again",
		Apply: failDisk(disk.Fault{Effect: disk.ReadOnly})},
	{Name: "disk-gone", Victims: Nodes, Storm: Usage{OnRequest: true},
		Example: "disk-gone a at 4s for 1s", Does: "every operation fails",
		Begins: "the {disk|disks} of %s {disappears|disappear}", Ends: "the {disk|disks} of %s {is|are} back",
		Apply: failDisk(disk.Fault{Effect: disk.Vanish})},
	{Name: "slow-disk", Victims: Nodes,
		Amount: Amount{Span, 0, year, 0.001, 0.5}, Params: diskParams,
		Example: "slow-disk a 20ms at 4s for 1s", Does: "every operation takes 20 ms",
		Begins: "each disk operation on %s takes %a", Ends: "disk operations on %s return to normal speed",
		Apply: failDisk(disk.Fault{Effect: disk.Stall})},
	{Name: "latent-error", Victims: Nodes, Params: diskParams, Harm: Damages, Storm: rarely,
		Example: "latent-error a chance=1/10 at 4s for 1s", Does: "sectors become unreadable",
		Begins: "disk sectors become unreadable on %s", Ends: "sectors stop failing on %s",
		Apply: failDisk(disk.Fault{Effect: disk.LatentError})},
	{Name: "bit-rot", Victims: Nodes, Params: diskParams, Harm: Damages, Storm: rarely,
		Example: "bit-rot a chance=1/10 at 4s for 1s", Does: "bits of stored data flip",
		Begins: "bits flip on the {disk|disks} of %s", Ends: "bits stop flipping on %s",
		Apply: failDisk(disk.Fault{Effect: disk.BitRot})},
	{Name: "phantom-write", Victims: Nodes, Params: diskParams, Harm: Damages, Storm: rarely,
		Example: "phantom-write a at 4s for 1s", Does: "writes succeed, but never reach the disk",
		Begins: "writes to disk are silently lost on %s", Ends: "writes reach the disk again on %s",
		Apply: failDisk(disk.Fault{Effect: disk.PhantomWrite})},
	{Name: "misdirected-write", Victims: Nodes, Params: diskParams, Harm: Damages, Storm: rarely,
		Example: "misdirected-write a at 4s for 1s", Does: "writes land in the wrong place",
		Begins: "writes land in the wrong place on the {disk|disks} of %s",
		Ends:   "writes land in the right place again on %s",
		Apply:  failDisk(disk.Fault{Effect: disk.MisdirectedWrite})},
	{Name: "lost-sync", Victims: Nodes, Params: diskParams, Harm: Damages, Storm: rarely,
		Example: "lost-sync a at 4s for 1s", Does: "syncs succeed, but do nothing",
		Begins: "syncs on %s report success without saving anything", Ends: "syncs work again on %s",
		Apply: failDisk(disk.Fault{Effect: disk.LostSync})},
	{Name: model, Victims: Nodes, Instant: true, Setting: true,
		Params:  []string{"fs", "drive", "sync", "io"},
		Example: "disk-model a fs=xfs drive=protected-cache sync=5ms io=200µs",
		Does: "sets, for the whole world, the disk's file system " +
			"(`ext4-ordered`, `xfs`, `ext4-writeback`, `strict`), its drive (`protected-cache`, " +
			"`volatile-cache`), and how long a sync and any other operation take",
		Begins: "%s {has|have} a different kind of disk than the default"},
}

// diskParams limit a fault to some files, to a number of operations, and to a part of these.
var diskParams = []string{"path", "times", "chance"}

// once has half of a storm's faults strike one operation only.
var once = Usage{Params: func(r *prng.Stream) []Param {
	if r.Chance(1, 2) {
		return []Param{{"times", "1"}}
	}
	return nil
}}

// rarely has a storm's fault strike a part of the operations.
var rarely = Usage{Params: func(r *prng.Stream) []Param {
	return []Param{{"chance", []string{"1/100", "1/10", "1/2"}[r.IntN(3)]}}
}}

func failDisk(what disk.Fault) effect {
	return each(func(c Cluster, a *Active, machine string) (func(), error) {
		f := what
		if f.Effect == disk.Stall {
			f.Delay = time.Duration(a.Fault.Amount)
		}
		f.Name = strconv.FormatUint(uint64(a.key), 16)
		f.Path = a.Fault.Param("path")
		f.Times, _ = strconv.Atoi(a.Fault.Param("times"))
		if num, den, ok := strings.Cut(a.Fault.Param("chance"), "/"); ok {
			f.Chance.Num, _ = strconv.ParseUint(num, 10, 64)
			f.Chance.Den, _ = strconv.ParseUint(den, 10, 64)
		}
		return c.FailDisk(machine, f)
	})
}
