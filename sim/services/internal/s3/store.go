package s3

import (
	"encoding/xml"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/serial/state"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/sim"
)

// A store reads the objects of the fake, from its own node. Each bucket is a table.
type store struct {
	client http.Client
	port   string
}

func storage(port string) control.Storage {
	return control.Storage{Open: func(node any, _ bool) control.Store {
		transport := &http.Transport{DialContext: node.(*sim.Node).Net().DialContext, DisableKeepAlives: true}
		return &store{http.Client{Transport: transport, Timeout: 10 * time.Second}, port}
	}}
}

// A listing is the result of ListBuckets or of ListObjectsV2.
type listing struct {
	Buckets               []string `xml:"Buckets>Bucket>Name"`
	Keys                  []string `xml:"Contents>Key"`
	NextContinuationToken string
}

func (s *store) Read() (all state.State, _ error) {
	root, err := s.list("", nil)
	if err != nil {
		return nil, err
	}
	for _, bucket := range root.Buckets {
		rows, err := s.objects(bucket)
		if err != nil {
			return nil, err
		}
		all = append(all, &state.Table{Name: "bucket " + bucket, Key: []string{"key"}, Rows: rows})
	}
	return all, nil
}

func (s *store) objects(bucket string) (rows []state.Row, _ error) {
	for query := (url.Values{"list-type": {"2"}}); ; {
		page, err := s.list(bucket, query)
		if err != nil {
			return nil, err
		}
		for _, key := range page.Keys {
			data, header, err := s.get(bucket+"/"+key, nil)
			if err != nil {
				return nil, err
			}
			rows = append(rows, withMetadata(state.Row{}.With("key", key).With("body", string(data)), header))
		}
		if page.NextContinuationToken == "" {
			return rows, nil
		}
		query.Set("continuation-token", page.NextContinuationToken)
	}
}

// contentHeaders are the metadata that HTTP itself defines.
var contentHeaders = []string{
	"Cache-Control", "Content-Disposition", "Content-Encoding", "Content-Language", "Content-Type", "Expires",
}

// withMetadata adds a column for each header that the writer of an object has given it.
func withMetadata(row state.Row, header http.Header) state.Row {
	for _, name := range slices.Sorted(maps.Keys(header)) {
		switch value := strings.Join(header[name], ","); {
		case name == "Content-Type" && value == "binary/octet-stream": // the server has chosen that
		case strings.HasPrefix(name, "X-Amz-Meta-"), slices.Contains(contentHeaders, name):
			row = row.With(strings.ToLower(name), value)
		}
	}
	return row
}

func (s *store) list(bucket string, query url.Values) (l listing, _ error) {
	data, _, err := s.get(bucket, query)
	if err == nil {
		err = xml.Unmarshal(data, &l)
	}
	return l, err
}

func (s *store) get(path string, query url.Values) ([]byte, http.Header, error) {
	const largest = 5 << 30
	u := url.URL{Scheme: "http", Host: "127.0.0.1:" + s.port, Path: "/" + path, RawQuery: query.Encode()}
	response, err := s.client.Get(u.String())
	if err != nil {
		return nil, nil, err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return nil, nil, fmt.Errorf("GET /%s: %s", path, response.Status)
	}
	data, err := outside.ReadAll(response.Body, largest)
	return data, response.Header, err
}
