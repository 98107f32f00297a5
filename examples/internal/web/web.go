// Package web makes the HTTP requests of the examples' clients.
package web

import (
	"context"
	"errors"
	"io"
	"net/http"
	"strings"
	"time"
)

// Ask makes a request with a time-out, and returns the body of the response. A status other than
// 200 is an error.
func Ask(ctx context.Context, timeout time.Duration, method, url, body string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	r, err := http.NewRequestWithContext(ctx, method, url, strings.NewReader(body))
	if err != nil {
		return "", err
	}
	resp, err := http.DefaultClient.Do(r)
	if err != nil {
		return "", err
	}
	defer resp.Body.Close()
	answer, err := io.ReadAll(resp.Body)
	if err == nil && resp.StatusCode != http.StatusOK {
		err = errors.New(resp.Status)
	}
	return string(answer), err
}
