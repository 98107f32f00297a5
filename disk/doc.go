// Package disk is an interface for files, [FS], with two implementations: a directory of the
// machine ([Dir]) for production, and a simulated disk ([Disk]) for tests, which loses data, fails
// and lies like real ones.
//
//	d := disk.New(disk.Options{Seed: 1})
//	run(d)        // writes, syncs
//	d = d.Crash() // the power fails and returns
//	check(d)      // what was acknowledged must be there
//
// A Disk works in any test. In a world of package sim each node has one.
//
// # Terms
//
// A write goes to the page cache, in blocks of 4096 bytes, where every reader sees it. A sync of a
// file or directory makes it durable: it writes the file's part of the cache to the medium. The
// kernel may also write back anything earlier, in any order. The medium writes sectors, of 512
// bytes unless [Options] say otherwise. A sector is either old or new, but a write of several
// sectors may be torn between them.
//
// When a process crashes, its open files and locks are gone, and the page cache stays
// ([Disk.CrashProcess]). When the power fails, the cache is gone as well ([Disk.Crash]), and a part
// of what was not durable is left. [Disk.CrashStates] enumerates what may be left, and Crash picks
// one of these states. Each file may be kept completely, not at all, almost completely, or by a
// coin toss for each piece, as most bugs are found at these extremes.
//
// # Promises of all file systems
//
// After a sync of a file, its contents, size and permission bits are durable. After a sync of a
// directory, its entries are: which names there are, and to which files they lead. On a node,
// fdatasync(2), O_DSYNC and msync(2) leave out the metadata that is not needed to read the data.
// A write with O_SYNC or O_DSYNC, and msync, sync only their own blocks, unless the size of the file
// has changed. Without a sync, a crash may leave
//
//   - for each written sector, any of the contents that it had since the last sync, independently
//     of other sectors;
//   - any size that the file had since then, and, where a write made it longer, any size on the
//     way;
//   - a part of the changes of directories, which depends on the file system.
//
// # File systems
//
// [Strict] promises hardly more than POSIX. There, fsync says nothing of the entry that leads to a file.
//
//   - Changes of one entry of a directory are kept in their order. Changes of different entries are
//     independent. Create, link and remove change one entry.
//   - A rename is kept as a whole or not at all, and is durable when either directory is synced. POSIX does
//     not say so, but file systems in use see to it, and programs rely on it: they write to the same
//     temporary name again, and move files from one folder of a queue to the next.
//   - Sizes, permission bits and contents are independent of each other. A new block of a file may
//     show zeros or stale data (here random bytes without ASCII) if its contents were not written.
//
// The others keep metadata in a journal. Changes of directories, truncations and permission bits
// become durable in the order in which they were made, a rename as a whole. A sync of a file or
// directory makes all changes up to its own last one durable. That is why most programs that forget
// to sync a directory get away with it. A file grows, and a hole is filled, when its blocks are
// written back. That may be long after later changes, and may end at any block. It is never before
// the changes that were made before the write.
//
//   - [Ext4Ordered]: new blocks are written before the size that covers them. In a block that the
//     file already had, the size may come first; the bytes are zeros then. A rename that replaces a
//     file makes the contents of the new one durable first (auto_da_alloc). A rename that replaces
//     nothing does not. A file that was truncated to nothing, written and closed is durable before
//     any later change (auto_da_alloc too).
//   - [Ext4Writeback]: sizes may come without data, and new blocks may show stale data.
//   - [XFS]: the last block of the file has been written if the size says so. Blocks before it may
//     be zeros, never stale data. A rename makes no contents durable.
//
// On Ext4Ordered and XFS, a block that fills a hole is there as a whole or not at all. What a
// truncation has cut off a block does not come back.
//
// On ext4, fdatasync waits only for the last change that made the file or changed its size or its
// blocks. So a crash may undo a later rename. On XFS it waits for the file's renames and links too.
//
// With [ProtectedCache] instead of [VolatileCache], blocks of 4096 bytes are never torn.
//
// On a node, a write with O_DIRECT has reached the drive when it returns. So it is durable at once
// with ProtectedCache, and otherwise after the next sync of any file. This holds only while the
// size and the blocks of the file are durable, and not on Strict.
//
// # Directories
//
// [Disk.ReadDir] sorts by name. ReadDir of an open directory does not, as with [os.File]: the order
// follows from the names and the disk's seed, like the hash order of ext4.
//
// # Faults
//
// [Disk.Inject] makes operations fail, or lie. After a sync that fails, pages count as clean
// although not all were written: reads still show the contents of the cache, later syncs succeed,
// and a crash (or [Disk.DropCaches]) brings the old contents back. So a program that just tries
// such a sync again loses data. It has to write again, or stop.
//
// Of a sync that fails to write a file's contents, each [File] that has this file open is told
// once, as on Linux since 4.13: the one whose sync it was at once, others by their next sync. A
// write with O_SYNC is a write and a sync, with the faults and the latency of both. Close does not
// tell, and a file that is opened later knows of nothing.
//
// To simulate a power failure in the middle of an operation, inject a fault with the effect
// [Vanish] and the number of operations to Skip. Call Crash when the program has given up.
//
// # Limits
//
// All changes since the last sync may be lost, however long ago they were made. Modification times,
// and the room that fallocate(2) has reserved, are not a part of crash states. Ext4Ordered keeps the
// order that ext4 documents; the mount options dioread_nolock and fast_commit are not modelled. Reads
// do not change access times. There are no owners or mandatory locks.
//
// # Sources
//
// POSIX.1-2024, fsync and rename. Linux: Documentation/admin-guide/ext4.rst (data=ordered,
// data=writeback, delalloc, auto_da_alloc), ext4_sync_file in fs/ext4/fsync.c, xfs_file_fsync in
// fs/xfs/xfs_file.c, fsync(2), flock(2), openat2(2).
// Pillai and others, "All File
// Systems Are Not Created Equal" (OSDI 2014), on which operations file systems keep whole and in
// order. Mohan and others, "Finding Crash-Consistency Bugs with Bounded Black-Box Crash Testing"
// (OSDI 2018), to whom a rename that a crash splits is a bug of the file system. Bornholt and
// others, "Specifying and Checking File System Crash-Consistency Models" (ASPLOS 2016), on ext4.
// Rebello and others, "Can Applications Recover from fsync Failures?" (ATC 2020), on failed syncs.
// Zheng and others, "Understanding the Robustness of SSDs under Power Fault" (FAST 2013), on shorn
// and unserializable writes. Bairavasundaram and others, "An Analysis of Data Corruption in the
// Storage Stack" (FAST 2008), on latent errors, bit rot and misdirected writes.
//
// # What the package does not do
//
// It does not intercept package os by itself. On Linux, a node of package sim does that, and anywhere
// else a program has to take an FS.
//
// It does not run the code of any kernel, so a bug of ext4 itself is not found. It does not count
// the cost of seeks, and the blocks of directories need no room.
package disk

// How the package is built
//
// A Disk models what a file system promises about crashes, not how it is implemented. It holds the
// state that programs see now, together with a record of what is not durable yet. The file history.go
// keeps that record for the contents of each file, and journal.go for names and other metadata. A
// sync (sync.go) shortens the record. So a crash costs as much as was left unsynced, however large
// the disk is.
//
// A power failure has two steps. It first chooses which changes of metadata survive, within the order
// that the file system guarantees. For each file, versions.go then works out which sizes and which
// contents of each sector are still possible. The file crash.go draws one of these outcomes, and
// states.go lists all of them. Faults such as a failing sync are in inject.go, and writes that bypass
// the page cache in direct.go.
//
// Put a new rule of a file system into journal.go or versions.go, which drawing and listing share,
// and add it with its source to the comment above. Take care in both directions, because a state that
// the real file system can't produce is a false alarm, and a missing state hides bugs. The tests in
// planted_test.go check that faulty write-ahead logs are caught, and that a correct one passes.
//
// On a node that runs a container's image, the image is the first state of the disk, with no layer
// above it. Each of its files only names its origin in the cache until a program opens it for writing
// (roots.go), and real processes map programs straight from there. Only on such a disk do files have
// owners, and each call is then checked against the caller's credentials (owners.go). The tests in
// test/conform/programs compare those rules with the real kernel's.
//
// Nodes that share a volume have views of one disk (views.go). Each has a root directory and mounts of
// its own (mounts.go), and all have the same inodes, journal and faults.
