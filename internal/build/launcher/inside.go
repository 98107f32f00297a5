package launcher

import (
	"io"
	"os"
	"path/filepath"
	"strconv"
	"sync"
)

// Inside reports whether this process belongs to a job, and so runs in the container.
func Inside() bool { return os.Getenv(jobVariable) != "" }

// Notices returns where the first process of a job can write past its output, or nil.
var Notices = sync.OnceValue(func() io.Writer {
	if os.Getenv(noticesVariable) != strconv.Itoa(os.Getpid()) {
		return nil
	}
	return os.NewFile(noticesFD, "notices")
})

// ReportReady is called by a job when its preparations are over. The launcher then calls the job's function Ready.
func ReportReady() error {
	return os.WriteFile(filepath.Join(os.TempDir(), os.Getenv(jobVariable)+"."+readyLine), nil, 0o644)
}
