package main

import (
	"net"
	"slices"
	"sync"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// A pipe is the connection to kfake.
type pipe struct {
	to   pipes
	conn net.Conn // nil before the first request, and after kfake has closed it
}

// exchange sends a frame, and returns the answer.
func (p *pipe) exchange(frame []byte) (answer []byte, err error) {
	if p.conn == nil {
		var far net.Conn
		p.conn, far = net.Pipe()
		p.to.conns <- far
	}
	if _, err = p.conn.Write(frame); err == nil {
		answer, err = readFrame(p.conn)
	}
	if err != nil {
		p.conn.Close()
		p.conn = nil
	}
	return answer, err
}

// pipes is the listener of kfake.
type pipes struct {
	conns chan net.Conn
	once  sync.Once
}

func (p *pipes) Accept() (net.Conn, error) {
	if conn, ok := <-p.conns; ok {
		return conn, nil
	}
	return nil, net.ErrClosed
}

func (p *pipes) Close() error {
	p.once.Do(func() { close(p.conns) })
	return nil
}

func (p *pipes) Addr() net.Addr { return &net.TCPAddr{} }

// ask returns kfake's response to a request. It is not for ApiVersions, whose header is another.
//
// Each kind of response has its errors in other places. So kfake also writes those that the server has decided on.
func (s *server) ask(request kmsg.Request, refusals ...kfake.Fault) (kmsg.Response, error) {
	if refusals != nil {
		defer s.fake.Fault(refusals...).Remove()
	}
	restore := asOnlyBroker(request)
	frame, err := s.pipe.exchange(encodeRequest(header{}, request))
	if err != nil {
		return nil, err
	}
	response, fields := request.ResponseKind(), frame[8:]
	if response.IsFlexible() {
		fields = fields[1:]
	}
	err = response.ReadFrom(fields)
	restore(response)
	return response, err
}

// refuseAll returns the refusal of all parts of a request.
func refuseAll(err *kerr.Error) kfake.Fault { return kfake.Fault{Err: err, Count: -1} }

// asOnlyBroker has a request about the settings of a broker name kfake's only one, so all brokers share their settings.
// It returns a function that puts the client's name back, in the request and in the response.
func asOnlyBroker(request kmsg.Request) (restore func(kmsg.Response)) {
	names, asked := brokerNames(request), ""
	for _, name := range names {
		asked, *name = *name, "0"
	}
	return func(response kmsg.Response) {
		for _, name := range slices.Concat(names, brokerNames(response)) {
			*name = asked
		}
	}
}

// brokerNames returns the places where a request or a response about settings names a broker.
func brokerNames(message any) (names []*string) {
	add := func(kind kmsg.ConfigResourceType, name *string) {
		if kind == kmsg.ConfigResourceTypeBroker && *name != "" {
			names = append(names, name)
		}
	}
	switch m := message.(type) {
	case *kmsg.DescribeConfigsRequest:
		for i, r := range m.Resources {
			add(r.ResourceType, &m.Resources[i].ResourceName)
		}
	case *kmsg.DescribeConfigsResponse:
		for i, r := range m.Resources {
			add(r.ResourceType, &m.Resources[i].ResourceName)
		}
	case *kmsg.AlterConfigsRequest:
		for i, r := range m.Resources {
			add(r.ResourceType, &m.Resources[i].ResourceName)
		}
	case *kmsg.AlterConfigsResponse:
		for i, r := range m.Resources {
			add(r.ResourceType, &m.Resources[i].ResourceName)
		}
	case *kmsg.IncrementalAlterConfigsRequest:
		for i, r := range m.Resources {
			add(r.ResourceType, &m.Resources[i].ResourceName)
		}
	case *kmsg.IncrementalAlterConfigsResponse:
		for i, r := range m.Resources {
			add(r.ResourceType, &m.Resources[i].ResourceName)
		}
	}
	return names
}
